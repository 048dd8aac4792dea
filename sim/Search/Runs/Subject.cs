namespace Hyperscale.Det.Sim.Search.Runs;

/// <summary>Tells whether seeds have tested what their profile exists for.</summary>
internal static class Subject
{
    /// <summary>Fewer fresh seeds can miss a part of the subject by chance.</summary>
    public const int SeedsMin = 50;

    /// <summary>Null if all of the subject has happened.</summary>
    /// <param name="counts">Faults and situations of one or more sets of seeds.</param>
    public static string? DescribeMissed(IProfile profile, IEnumerable<KeyValuePair<string, long>> counts)
    {
        // The results of another build may not count a name at all.
        var never = counts.GroupBy(one => one.Key).Where(same => same.All(one => one.Value == 0));
        return profile.Subject.Intersect(never.Select(same => same.Key)).ToList() is [_, ..] missed
            ? $"{profile.Name}: no seed met {string.Join(" or ", missed)}, which this profile must test"
            : null;
    }
}

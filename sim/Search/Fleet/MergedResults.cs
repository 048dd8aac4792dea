using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Search.Fleet;

/// <summary>The results of many processes together.</summary>
/// <param name="expected">Seeds that each profile must have, besides those that the files planned.</param>
public sealed class MergedResults(IReadOnlyList<(string Name, ResultFile File)> files, SeedRange? expected)
{
    /// <summary>By profile and first seed.</summary>
    public IReadOnlyList<(string Name, BatchResult Batch)> Batches { get; } =
    [
        .. files.SelectMany(one => one.File.Batches.Select(batch => (one.Name, Batch: batch)))
            .OrderBy(one => one.Batch.Profile, StringComparer.Ordinal).ThenBy(one => one.Batch.Seeds.First),
    ];

    public IReadOnlyList<string> Builds => [.. files.Select(one => one.File.Build).Distinct()];

    public IReadOnlyList<FailedSeed> Failures =>
        [.. Batches.SelectMany(one => one.Batch.Failures).Distinct()];

    public SortedDictionary<string, Int128> Faults => Sum(batch => batch.Faults);

    /// <summary>A line for each profile whose seeds have never met its subject.</summary>
    public IReadOnlyList<string> MissedSubjects =>
    [
        .. from batches in Batches.Select(one => one.Batch).GroupBy(batch => batch.Profile)
           let profile = AllProfiles.Named(batches.Key)
           where profile is not null && batches.Sum(batch => (decimal)batch.Seeds.Size()) >= Subject.SeedsMin
           let counts = batches.SelectMany(batch => batch.Faults.Concat(batch.Situations))
           let missed = Subject.DescribeMissed(profile, counts)
           where missed is not null
           select missed,
    ];

    public bool HasFailed => Failures.Count > 0 || MissedSubjects.Count > 0;

    /// <summary>Why the files are not one whole run. Empty if they are.</summary>
    public IEnumerable<string> Problems()
    {
        if (Builds.Count > 1)
        {
            var builds = files.DistinctBy(one => one.File.Build)
                .Select(one => $"{one.Name} is from {one.File.Build}");
            yield return $"the builds differ: {string.Join("; ", builds)}; run all seeds at one commit";
        }

        foreach (var profile in Batches.GroupBy(one => one.Batch.Profile))
            foreach (var problem in ProblemsOf(profile)) yield return $"{profile.Key}: {problem}";
    }

    private IEnumerable<string> ProblemsOf(IGrouping<string, (string Name, BatchResult Batch)> profile)
    {
        var planned = profile.Select(one => one.Batch.Planned).Append(expected).OfType<SeedRange>().ToList();
        Int128 next = Math.Min(planned.Min(range => range.First), profile.First().Batch.Seeds.First);
        var furthest = "";
        foreach (var (name, batch) in profile)
        {
            var seeds = batch.Seeds;
            if (seeds.First > next) yield return Missing(profile.Key, new((ulong)next, seeds.First - 1));
            if (seeds.First < next)
            {
                var twice = seeds with { Last = Math.Min(seeds.Last, (ulong)(next - 1)) };
                yield return $"seeds {twice} are in both {furthest} and {name}";
            }

            if (seeds.Last >= next) (next, furthest) = ((Int128)seeds.Last + 1, name);
        }

        var last = planned.Max(range => range.Last);
        if (last >= next) yield return Missing(profile.Key, new((ulong)next, last));
    }

    private static string Missing(string profile, SeedRange seeds) =>
        $"seeds {seeds} are missing; add them with: "
        + $"hyperscale-sim run --profile {profile} --from {seeds.First} --seeds {seeds.Size()} "
        + $"--results {profile}-{seeds.First}.json";

    private SortedDictionary<string, Int128> Sum(Func<BatchResult, IReadOnlyDictionary<string, long>> counts)
    {
        var sums = new SortedDictionary<string, Int128>(StringComparer.Ordinal);
        foreach (var (name, count) in Batches.SelectMany(one => counts(one.Batch)))
            sums[name] = sums.GetValueOrDefault(name) + count;
        return sums;
    }
}

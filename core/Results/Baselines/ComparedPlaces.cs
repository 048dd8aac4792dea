using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Results.Baselines;

/// <summary>Decides in which datacenters two runs can be compared. Each has its own way to the target.
/// </summary>
internal sealed class ComparedPlaces
{
    private const decimal SlackMs = 2;
    private const decimal SlackShare = 0.1m;

    public ComparedPlaces(ReportJson a, ReportJson b)
    {
        var inA = List(a);
        var inB = List(b);
        Shared = [.. inA.Intersect(inB)];
        if (Shared.Count == Math.Max(inA.Count, inB.Count) || AreAlike(a, b)) return;
        Note = $"job {a.Id} ran in {string.Join(", ", inA)} and job {b.Id} in {string.Join(", ", inB)}, so "
            + (Shared.Count > 0
                ? $"only the totals of {string.Join(", ", Shared)} are compared"
                : "their difference says nothing about the target")
            + "; set datacenters.only to run both in the same datacenters";
    }

    public IReadOnlyList<string> Shared { get; }

    /// <summary>Null if the whole runs can be compared.</summary>
    public string? Note { get; }

    /// <summary>Whether only the shared datacenters can be compared. All other rows mix in the others.
    /// </summary>
    public bool IsPartial => Note is not null && Shared.Count > 0;

    public bool IsNone => Note is not null && Shared.Count == 0;

    private static List<string> List(ReportJson run) =>
        [.. run.Datacenters.Select(part => part.Name).Except(run.Coverage.Missing)];

    // Gates spread jobs over datacenters that are alike. A proxy can hide a shorter way from the time to
    // connect, so a run that is faster elsewhere is not trusted.
    private static bool AreAlike(ReportJson a, ReportJson b)
    {
        var all = a.Datacenters.Concat(b.Datacenters).Select(part => part.Numbers).ToList();
        var distances = all.Select(numbers => numbers.Phases?.Connecting?.MinMs);
        if (distances.Contains(null)) distances = all.Select(numbers => numbers.MinMs);
        return !IsFarAbove(distances.Max(), distances.Min()) && !IsFarAbove(a.Totals.P50Ms, b.Totals.P50Ms);
    }

    private static bool IsFarAbove(decimal? high, decimal? low) => high > (low * (1 + SlackShare)) + SlackMs;
}

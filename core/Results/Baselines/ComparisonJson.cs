using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Results.Baselines;

/// <summary>Two results side by side.</summary>
/// <param name="Differences">Of the whole job, and of its datacenters.</param>
public sealed record ComparisonJson(RunJson A, RunJson B, IReadOnlyList<DifferenceJson> Differences)
{
    /// <summary>A shorter run has too few intervals to show its noise.</summary>
    public const int SecondsMin = BaselineNoise.IntervalsMin + (2 * ComparedTimeline.CutOff);

    /// <summary>Of workflows, their steps and their stages.</summary>
    public IReadOnlyList<DifferenceJson> Parts { get; init; } = [];

    /// <summary>Of the metric that did worst.</summary>
    /// <remarks>A target that got less load has it easier, so such a run is never better.</remarks>
    public ChangeVerdict Verdict => SharesNoDatacenter ? ChangeVerdict.Unknown
        : BaselineChange.Worst(Differences.Concat(Parts).Select(one => one.Change)) is var worst
            && worst == ChangeVerdict.Better && LacksLoad ? ChangeVerdict.WithinNoise : worst;

    /// <summary>Whether the runs had other ways to the target, so that their differences prove nothing about
    /// it.</summary>
    internal bool SharesNoDatacenter { get; private init; }

    private bool LacksLoad { get; init; }

    /// <summary>What could not be compared, in sentences.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <param name="tolerance">By which share of A's values B may be worse.</param>
    public static ComparisonJson Of(ReportJson a, ReportJson b, decimal tolerance = 0)
    {
        var places = new ComparedPlaces(a, b);
        var overlaps = places.IsPartial;
        var pairs = ComparedPart.In(a, overlaps)
            .Where(part => part.Place.Datacenter is { } name ? places.Shared.Contains(name) : !overlaps)
            .Join(ComparedPart.In(b, overlaps), one => one.Place, one => one.Place, (was, now) => (was, now))
            .ToList();
        var workflows = (overlaps ? [] : a.Workflows).Join(
            b.Workflows, one => one.Name, one => one.Name, (was, now) => (was, now)).ToList();
        var comparisons =
            (pairs.Count * ComparedPart.MetricsMax) + (workflows.Count * ComparedIterations.MetricsMax);
        var change = pairs[0].now.Timeline.ChangeSince(pairs[0].was.Timeline, tolerance, comparisons);
        var all = pairs.SelectMany(pair => pair.now.Against(pair.was, tolerance, comparisons))
            .Concat(workflows.SelectMany(pair =>
                change is null ? [] : ComparedIterations.Of(pair.was, pair.now, change)))
            .ToLookup(one => one.Workflow is null);
        return new ComparisonJson(RunJson.Of(a), RunJson.Of(b), [.. all[true]])
        {
            Parts = [.. all[false]],
            LacksLoad = b.State != JobState.Completed || b.Untolerated().Any(),
            SharesNoDatacenter = places.IsNone,
            Notes =
            [
                .. OtherLoads(a, b), .. places.Note is { } note ? [note] : (string[])[],
                .. OnlyIn(a, b), .. OnlyIn(b, a), .. Lacks(a), .. Lacks(b),
            ],
        };
    }

    /// <summary>Whether a run has enough intervals to be compared.</summary>
    public static bool IsLongEnough(ReportJson run) => run.Timeline?.Intervals.Count >= SecondsMin;

    private static IEnumerable<string> OtherLoads(ReportJson a, ReportJson b) =>
        a.Load?.DifferenceTo(b.Load) is var (was, now)
            ? [$"the loads differ: job {a.Id} had {was}, job {b.Id} had {now}"]
            : [];

    private static IEnumerable<string> Lacks(ReportJson run) =>
        run.Untolerated().Select(missing => $"in job {run.Id}, {missing.Text}");

    private static IEnumerable<string> OnlyIn(ReportJson run, ReportJson other) =>
    [
        .. run.Workflows.ExceptBy(other.Workflows.Select(part => part.Name), part => part.Name)
            .Select(part => $"only job {run.Id} has workflow '{part.Name}'; its requests are in the totals"),
        .. from part in run.Workflows
           join same in other.Workflows on part.Name equals same.Name
           from step in (part.Steps ?? []).Concat(part.Groups ?? [])
           where (same.Steps ?? []).Concat(same.Groups ?? []).All(one => one.Name != step.Name)
           select $"only job {run.Id} has step '{step.Name}' of workflow '{part.Name}'; it is not compared",
        .. from part in run.Workflows
           join same in other.Workflows on part.Name equals same.Name
           where part.Stages is not null && same.Stages is null
           select $"only job {run.Id} has numbers for the stages of workflow '{part.Name}', so they are not "
               + "compared one by one",
    ];
}

public sealed record RunJson(JobId Id, string Name, WallTime Submitted)
{
    internal static RunJson Of(ReportJson report) => new(report.Id, report.Name, report.Submitted);
}

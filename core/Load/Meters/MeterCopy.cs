using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Load.Meters;

/// <summary>The counts of a meter at one instant.</summary>
public sealed class MeterCopy
{
    private readonly AttemptStats _counts;
    private readonly IReadOnlyList<StepMeter> _steps;
    private readonly HistogramRecorder _lag;

    /// <param name="counts">All that belongs to no step.</param>
    internal MeterCopy(AttemptStats counts, IReadOnlyList<StepMeter> steps, HistogramRecorder lag) =>
        (_counts, _steps, _lag) = (counts, steps, lag);

    internal IReadOnlyList<(StepRole Role, List<ErrorCount> Kinds)> KindsApart { get; init; } = [];

    internal IReadOnlyList<StepMeter> Groups { get; init; } = [];

    internal StageMeter? Stages { get; init; }

    internal TrafficMeter? Runs { get; init; }

    /// <summary>The numbers of the load are the sums of its steps.</summary>
    public AttemptStats ToStats()
    {
        List<StepMeter> load = [.. _steps.Where(step => step.IsLoad)];
        var steps = StatsOf(load);
        return _counts with
        {
            Requests = steps.Sum(step => step.Requests),
            Errors = steps.Sum(step => step.Errors),
            BytesReceived = steps.Sum(step => step.BytesReceived),
            Succeeded = steps.Aggregate(LatencyHistogram.Empty, (all, step) => all.Merge(step.Succeeded)),
            Failed = steps.Aggregate(LatencyHistogram.Empty, (all, step) => all.Merge(step.Failed)),
            Lag = _lag.ToHistogram(),
            Steps = steps,
            Checks = ChecksOf(load),
            Traffic = steps.Select(step => step.Traffic).Aggregate(Runs?.ToStats(0), TrafficStats.Merge),
            Groups = [.. Groups.Select(group => group.ToStats() with { Traffic = null })],
            Stages = [.. Stages?.ToCounts() ?? []],
            Apart =
            [
                .. from apart in KindsApart
                   let rows = _steps.Where(step => step.Role == apart.Role).ToList()
                   where rows.Count > 0
                   select new NonLoadStats(apart.Role, StatsOf(rows), ChecksOf(rows), apart.Kinds),
            ],
        };
    }

    private static List<StepStats> StatsOf(List<StepMeter> steps) =>
        [.. steps.Select(step => step.ToStats())];

    private static List<CheckCount> ChecksOf(List<StepMeter> steps) =>
        [.. steps.SelectMany(step => step.ToChecks())];
}

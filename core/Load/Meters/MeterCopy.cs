using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Load.Meters;

/// <summary>The counts of a meter at one instant.</summary>
public sealed class MeterCopy
{
    private readonly AttemptStats _counts;
    private readonly IReadOnlyList<StepMeter> _steps;
    private readonly IReadOnlyList<ErrorCount> _setupKinds;
    private readonly HistogramRecorder _lag;

    /// <param name="counts">All that belongs to no step.</param>
    internal MeterCopy(
        AttemptStats counts, IReadOnlyList<StepMeter> steps, IReadOnlyList<ErrorCount> setupKinds,
        HistogramRecorder lag) =>
        (_counts, _steps, _setupKinds, _lag) = (counts, steps, setupKinds, lag);

    internal TrafficMeter? Runs { get; init; }

    /// <summary>The numbers of the load are the sums of its steps.</summary>
    public AttemptStats ToStats()
    {
        List<StepMeter> setup = [.. _steps.Where(step => step.IsSetup)];
        List<StepMeter> load = [.. _steps.Where(step => !step.IsSetup)];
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
            Apart = setup.Count == 0
                ? []
                : [new(StepRole.Setup, StatsOf(setup), ChecksOf(setup), _setupKinds)],
        };
    }

    private static List<StepStats> StatsOf(List<StepMeter> steps) =>
        [.. steps.Select(step => step.ToStats())];

    private static List<CheckCount> ChecksOf(List<StepMeter> steps) =>
        [.. steps.SelectMany(step => step.ToChecks())];
}

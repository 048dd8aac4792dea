using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>What a threshold measures in some attempts, and whether it holds.</summary>
internal sealed class ThresholdModel
{
    private readonly JobSpec _job;
    private readonly Threshold _threshold;
    private readonly List<CountedAttempt> _attempts;

    /// <param name="after">The numbers of the job's <c>after</c> steps, whose checks a threshold can name.
    /// </param>
    public ThresholdModel(
        JobSpec job, Threshold threshold, List<CountedAttempt> attempts, AttemptStats? after = null)
    {
        _job = job;
        _threshold = threshold;
        _attempts = attempts.FindAll(one => (threshold.Workflow ?? one.Workflow.Name) == one.Workflow.Name);
        var ofAfter = threshold is { Check: not null, Workflow: null } && !job.Workflows.Any(HasCheck);
        var checks = All.Append(ofAfter ? after : null).SelectMany(stats => stats?.Checks ?? []);
        Value = threshold.OwnMetric is null
            ? Measure(checks)
            : new Interval(double.MinValue, double.MaxValue);
    }

    /// <summary>Null if nothing was measured.</summary>
    public Interval? Value { get; }

    /// <summary>Null if its value is too near the limit to tell.</summary>
    public bool? Holds => Value is not { } value ? false
        : IsWithinLimit(value.Least) == IsWithinLimit(value.Most) ? IsWithinLimit(value.Least)
        : null;

    private double Limit => _threshold.LimitMillionths / 1e6;

    private IEnumerable<AttemptStats> All => _attempts.Select(attempt => attempt.Stats);

    private IEnumerable<RequestCounts> Scope => All.SelectMany(ListInScope);

    public static bool WantsLess(Threshold threshold) =>
        threshold.Operator is ThresholdOperator.Below or ThresholdOperator.AtMost;

    public static bool IsOnTime(Threshold threshold) =>
        threshold.Text.Contains("Ms", StringComparison.Ordinal);

    public bool IsWithinLimit(double value) => _threshold.Operator switch
    {
        ThresholdOperator.Below => value < Limit,
        ThresholdOperator.AtMost => value <= Limit,
        ThresholdOperator.Above => value > Limit,
        ThresholdOperator.AtLeast => value >= Limit,
    };

    private static Interval? Divide(double part, double all) => all == 0 ? (Interval?)null : part / all;

    private IEnumerable<RequestCounts> ListInScope(AttemptStats stats) =>
        _threshold.Step is null ? [stats] : stats.Steps.Where(step => step.Name == _threshold.Step);

    private bool HasCheck(WorkflowSpec workflow) => (workflow.Scenario?.Steps ?? []).Any(step =>
        !step.IsSetup && (_threshold.Step ?? step.Name) == step.Name
        && step.Checks.Any(check => check.Name == _threshold.Check));

    private Interval? Measure(IEnumerable<CheckCount> checks)
    {
        var requests = Scope.Sum(one => one.Requests);
        var dropped = _threshold.Step is null ? All.Sum(one => one.Dropped) : 0;
        checks = checks.Where(check => (_threshold.Step ?? check.Step) == check.Step
            && (_threshold.Check ?? check.Name) == check.Name);
        return _threshold.Metric switch
        {
            ThresholdMetric.Requests => requests,
            ThresholdMetric.Dropped => dropped,
            ThresholdMetric.DropRate => MeasureDropRate(dropped),
            ThresholdMetric.ErrorRate => Divide(Scope.Sum(one => one.Errors), requests),
            ThresholdMetric.CheckRate =>
                Divide(checks.Sum(one => one.Passed), checks.Sum(one => one.Passed + one.Failed)),
            ThresholdMetric.IterationErrorRate => MeasureIterationErrorRate(),
            ThresholdMetric.Rate =>
                NumbersModel.ComputeRate(_job, _attempts, one => ListInScope(one).Sum(own => own.Requests))
                    is { } rate ? ((Interval)rate).Widen(1e-4) : (Interval?)null,
            _ => MeasureTime(),
        };
    }

    // A rate drops iterations of its plan. Users drop single requests.
    private Interval? MeasureDropRate(long dropped)
    {
        var due = default(Interval);
        foreach (var same in _attempts.GroupBy(attempt => attempt.Workflow.Name))
        {
            var own = same.Sum(one => one.Stats.Dropped);
            due += same.First().Workflow is { Kind: WorkflowKind.Http, Rate: not null }
                ? Interval.Larger(CountPlannedRuns([.. same]), own)
                : same.Sum(one => ListInScope(one.Stats).Sum(counts => counts.Requests)) + own;
        }

        return due.Most == 0
            ? (Interval?)null
            : new Interval(dropped / due.Most, Interval.Share(dropped, Math.Max(1, due.Least)));
    }

    // Each worker rounds its share, and with few users a datacenter's share follows theirs.
    private Interval CountPlannedRuns(List<CountedAttempt> attempts)
    {
        var workflow = attempts[0].Workflow;
        var isTotal = _job.Datacenters.IsTotal;
        var copies = attempts.DistinctBy(attempt => (attempt.Part, attempt.Index))
            .Sum(attempt => isTotal ? NumbersModel.WeighPart(_job, attempt.Slot) : 1) / workflow.Part.Count;
        var planned = new LoadPlanned(workflow).All;
        var rounding = attempts.DistinctBy(attempt => (attempt.Slot.Slot, attempt.Index)).Count()
            * (workflow.WarmUp is null ? 1 : 2);
        var byUsers = isTotal && workflow.Vus is { } users ? rounding * planned / users : 0;
        return Interval.Larger(0, ((Interval)(planned * copies)).Widen(rounding + byUsers));
    }

    private Interval? MeasureIterationErrorRate()
    {
        if (All.Any(one => one is { Iterations: null, Requests: > 0 })) return null;
        var failed = All.Sum(one => one.Iterations?.Failed ?? 0);
        var ended = failed + All.Sum(one => one.Iterations?.Completed ?? 0);
        // Sessions can be longer than the load.
        return failed == 0 && All.Any(one => one.Requests > 0) ? 0 : Divide(failed, ended);
    }

    private Interval? MeasureTime()
    {
        if (_threshold.Phase is not null && Scope.Any(one => one is { Traffic: null, Requests: > 0 }))
            return null;
        List<LatencyHistogram?> ended = _threshold.Phase is { } phase
            ? [.. Scope.Select(one => one.Traffic?.Of(phase))]
            : [.. Scope.SelectMany(one => new[] { one.Succeeded, one.Failed })];
        var open = All.SelectMany(one => one.Waits).Where(_ => WantsLess(_threshold))
            .Where(waits => waits.Phase == _threshold.Phase && (_threshold.Step ?? waits.Step) == waits.Step)
            .Select(waits => waits.Open).ToList();
        var times = new Latencies([.. ended, .. open.Select(ages => Latencies.KeepAbove(ages, Limit))]);
        if (times.Count == 0) times = new Latencies(open);
        if (times.Count == 0) return null;
        return _threshold.Metric switch
        {
            ThresholdMetric.MinMs => times.MinMs,
            ThresholdMetric.MaxMs => times.MaxMs,
            ThresholdMetric.AvgMs => times.MeanMs,
            ThresholdMetric.P50Ms => times.FindPercentileMs(0.5m),
            ThresholdMetric.P95Ms => times.FindPercentileMs(0.95m),
            ThresholdMetric.P99Ms => times.FindPercentileMs(0.99m),
            _ => times.FindPercentileMs(_threshold.PerMillion / 1e6m),
        };
    }
}

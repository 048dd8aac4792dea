using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;

namespace Hyperscale.Det.Sim.Load.Verdicts;

/// <summary>Finds the load of a workflow that its job describes and that a whole log lacks.</summary>
internal sealed class LoggedGaps(JobSpec job, LoggedWorkflow workflow)
{
    // Of their time, users may spend this much in setups.
    private const decimal SetupShare = 0.25m;

    // What the manual allows.
    private const decimal DefaultErrorRate = 0.01m;
    private const int TimesLimitInStep = 5;
    private const int ErrorsByChance = 2;

    private readonly WorkflowSpec _spec = workflow.Spec;

    private int Generators => job.Datacenters.Count * _spec.Part.Count;

    /// <summary>Those that can accept missing load. One that holds only thanks to other workflows
    /// cannot.</summary>
    private IEnumerable<Threshold> Thresholds =>
        from threshold in job.Thresholds
        where (threshold.Workflow ?? _spec.Name) == _spec.Name
        let own = LoggedMetrics.BestOf(threshold, [workflow], isLossless: true)
        where own is null || LoggedMetrics.Holds(threshold, own.Value)
        select threshold;

    /// <summary>Each share is the least that is missing, without what a threshold accepts.</summary>
    public IEnumerable<decimal> All() =>
        [.. StepsThatNeverRan(), .. RunsThatNeverBegan(), .. TimeWithoutSession(), .. StepsAfterFailures()];

    private static bool IsSameList(StepSpec one, StepSpec other) =>
        (one.Branch?.Choice, one.Branch?.List) == (other.Branch?.Choice, other.Branch?.List);

    private static bool HasLine(StepSpec step) =>
        step is { IsOptional: false, Always: false, WebSocket: null };

    private IEnumerable<decimal> StepsThatNeverRan()
    {
        var counted = workflow.Load.Where(line => line.At >= (_spec.WarmUp ?? Duration.Zero));
        List<StepSpec> ran = [.. counted.Select(line => line.Step).OfType<StepSpec>().Distinct()];
        // The log cannot tell whether a list was begun in the warm-up.
        bool IsBegun(StepSpec step) => _spec.WarmUp is null && ran.Exists(other => IsSameList(step, other));
        return workflow.Steps.Where(step => HasLine(step) && (step.Branch is null || IsBegun(step)))
            .Select(step => ran.Contains(step) ? 0m : 1m);
    }

    private IEnumerable<decimal> RunsThatNeverBegan()
    {
        // Otherwise a run can be without a line.
        if (workflow.Steps is [var first, ..] && (!HasLine(first) || first.Branch is not null)) yield break;
        var planned = Math.Min(_spec.Iterations ?? decimal.MaxValue, DueRuns() ?? decimal.MaxValue);
        if (planned is decimal.MaxValue or 0) yield break;
        planned *= job.Datacenters.Count;
        var begun = workflow.Load.Where(line => line.At >= (_spec.WarmUp ?? Duration.Zero))
            .Select((line, index) => (line.User, line.Line.Request.Header(JobHeaders.Run) ?? $"{index}"))
            .Distinct().Count();
        // Each generator rounds its share. With a rate, a run may still wait for its setup at the end.
        yield return ((planned - begun - Generators) / planned) - DropsAccepted(planned)
            - (_spec.Rate is not null && workflow.Setups.Count > 0 ? SetupShare : 0);
    }

    /// <summary>In one datacenter, after the warm-up; null without a rate.</summary>
    private decimal? DueRuns()
    {
        if (_spec.Rate is not { } rate) return null;
        var stages = _spec.Stages.Count > 0
            ? _spec.Stages
            : [new(Duration.Zero, rate.Thousandths), new(_spec.Duration, rate.Thousandths)];
        var (runs, level, warmUp) = (0m, 0m, (decimal)(_spec.WarmUp?.Nanoseconds ?? 0));
        foreach (var stage in stages)
        {
            var length = stage.Duration.Nanoseconds;
            var skipped = Math.Min(warmUp, length);
            var from = length == 0 ? level : level + ((stage.Level - level) * skipped / length);
            runs += (from + stage.Level) / 2 * (length - skipped) / 1e12m;
            (level, warmUp) = (stage.Level, warmUp - skipped);
        }

        return runs;
    }

    // Of several such thresholds, all hold.
    private decimal DropsAccepted(decimal planned) => Thresholds
        .Where(threshold => threshold.Metric is ThresholdMetric.Dropped or ThresholdMetric.DropRate)
        .Select(one => one.LimitMillionths / 1e6m / (one.Metric == ThresholdMetric.Dropped ? planned : 1))
        .DefaultIfEmpty().Min();

    private IEnumerable<decimal> TimeWithoutSession()
    {
        if (_spec is not { Vus: { } users, Iterations: null, Stages.Count: 0, WarmUp: null }) yield break;
        var loaded = workflow.Load.Select(line => line.User).ToHashSet();
        List<Duration> failedAt =
        [
            .. workflow.Setups.GroupBy(line => line.User)
                .Where(user => !loaded.Contains(user.Key) && user.Last().HasFailed)
                .Select(user => user.First(line => line.HasFailed).At),
        ];
        yield return failedAt.Sum(at => ShareOf(at, _spec.Duration));
        var inSetups = workflow.Setups.Sum(line => ShareOf(line.At, line.LatencyMin));
        yield return inSetups - SetupShare;

        // Of the time of all users. What comes after the duration is no part of it.
        decimal ShareOf(Duration from, Duration length) =>
            Math.Max(0m, Duration.Shorter(length, _spec.Duration - from).Nanoseconds)
            / _spec.Duration.Nanoseconds / users / job.Datacenters.Count;
    }

    // An iteration ends at its first failure. The limits on errors accept some in each step.
    private IEnumerable<decimal> StepsAfterFailures()
    {
        if (!workflow.IsLineByLine || workflow.Load.Count == 0) yield break;
        var runs = workflow.Load.GroupBy(line => (line.User, Run: line.Line.Request.Header(JobHeaders.Run)))
            .ToList();
        if (runs.Exists(run => run.Key.Run is null)) yield break;

        var failed = runs.Select(run => run.FirstOrDefault(line => line.HasFailed)?.Step).OfType<StepSpec>();
        var unaccepted = failed.GroupBy(step => step.Name)
            .Sum(same => Math.Max(0, same.Count() - CountAccepted(same.First(), runs.Count)));
        var ofIterations = Thresholds.Where(one => one.Metric == ThresholdMetric.IterationErrorRate)
            .Sum(one => one.LimitMillionths / 1e6m);
        yield return (unaccepted / runs.Count) - ofIterations;
    }

    private decimal CountAccepted(StepSpec step, int iterations)
    {
        var limits = job.Thresholds
            .Where(one => one.Metric == ThresholdMetric.ErrorRate)
            .Where(one => (one.Workflow ?? _spec.Name) == _spec.Name)
            .ToLookup(one => one.Step ?? "", one => one.LimitMillionths / 1e6m);
        var requests = workflow.Load.Count(line => line.Step == step);
        if (limits.Contains(step.Name)) return limits[step.Name].Min() * requests;
        if (step.Loops.Any(loop => loop.Name is { } group && limits.Contains(group))) return requests;

        // A polling loop is one request.
        if (step is { Poll: not null, Loops.Count: 1 }) requests = iterations;
        var limit = limits[""].DefaultIfEmpty(DefaultErrorRate).Max();
        return (TimesLimitInStep * limit * requests) + ErrorsByChance;
    }
}

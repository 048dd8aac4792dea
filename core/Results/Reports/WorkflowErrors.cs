using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Finds the limit on errors for each step of a workflow. The narrowest threshold counts.</summary>
internal sealed class WorkflowErrors
{
    private readonly List<Threshold> _limits;
    private readonly List<Threshold> _ofStages;

    /// <param name="runs">Of the workflow with this index, and of its further parts.</param>
    public WorkflowErrors(JobStatus job, int index, List<SlotWorkflow> runs)
    {
        (Workflow, Runs) = (job.Spec.Workflows[index], runs);
        var own = job.Spec.Thresholds
            .Where(threshold => threshold.WantsLess && (threshold.Workflow ?? Workflow.Name) == Workflow.Name)
            .ToLookup(threshold => threshold.Metric);
        var limits = own[ThresholdMetric.ErrorRate].Concat(own[ThresholdMetric.Errors]).ToList();
        _limits = limits.FindAll(threshold => threshold.Stage is null);
        _ofStages = limits.FindAll(threshold => threshold.Stage is not null);
        JudgesIterations = own[ThresholdMetric.IterationErrorRate]
            .Any(threshold => !ThresholdVerdict.Of(threshold, job, runs).IsCrossed);

        var stated = _limits.Where(
            threshold => threshold is { Step: null, Metric: ThresholdMetric.ErrorRate })
            .OrderBy(threshold => threshold.Workflow is null ? 1 : 0)
            .ThenBy(threshold => threshold.LimitMillionths)
            .FirstOrDefault();
        HasOwnLimit = stated is not null;
        Limit = stated?.LimitMillionths ?? job.Spec.DefaultErrorRate;
    }

    public WorkflowSpec Workflow { get; }

    public List<SlotWorkflow> Runs { get; }

    /// <summary>For its steps together, in millionths; null if the job has none.</summary>
    public long? Limit { get; }

    /// <summary>Whether <see cref="Limit"/> is that of a threshold, and not the default.</summary>
    public bool HasOwnLimit { get; }

    /// <summary>Whether a threshold on its iterations holds, also without the other workflows.</summary>
    public bool JudgesIterations { get; }

    /// <summary>Whether each of its iterations has failed.</summary>
    public bool HasOnlyFailed => Begun > 0 && Runs.Sum(run => run.Stats.Iterations?.Failed ?? 0) >= Begun;

    /// <summary>The errors of each step that has no limit of its own, outside of the stages that have one.
    /// </summary>
    public IEnumerable<StepErrors> ListErrors() => Count(counts => counts.Errors)
        .Where(step => !HasOwnThreshold(step.Step))
        .Select(WithoutLimitedStages);

    /// <summary>The steps that always fail, and whose only limit is a number for many steps. Whoever allows
    /// fifty errors does not mean that nobody can pay.</summary>
    public IEnumerable<StepErrors> ListBroken() => Count(counts => counts.Errors).Where(step =>
        step.Failed >= step.Requests && HasCountLimit && !HasOwnRate(step.Step));

    /// <summary>Whether a threshold on a stage takes its errors out of <see cref="ListErrors"/>.</summary>
    public bool HasStageLimit => _ofStages.Count > 0;

    public IEnumerable<StepErrors> ListRedirects() =>
        Count(counts => counts.Traffic?.UnexpectedRedirects ?? (counts as StepStats)?.ScriptRedirects ?? 0);

    /// <summary>For each page whose assets have no limit of their own.</summary>
    public IEnumerable<StepErrors> ListAssets() => Runs
        .SelectMany(run => run.Stats.Apart).Where(apart => apart.Role == StepRole.Assets)
        .SelectMany(apart => apart.Steps)
        .GroupBy(page => page.Name, StringComparer.Ordinal)
        .Where(same => !_limits.Exists(limit => limit.Step is { } name && name == FindPageName(same.Key)))
        .Select(same => new StepErrors(
            same.Key, same.Sum(page => page.Requests), same.Sum(page => page.BrokenAssets)));

    /// <summary>The same step with each of its polling loops as one request, so that polls dilute nothing.
    /// </summary>
    public StepErrors CountLoopsOnce(StepErrors step)
    {
        if (FindStep(step.Step)?.Poll is null) return step;
        var counted = Runs.SelectMany(run => run.Stats.Steps).Where(stats => stats.Name == step.Step);
        var ended = counted.Sum(stats => stats.Held ?? stats.Requests) + step.Failed;
        return step with { Requests = Math.Min(step.Requests, Math.Max(ended, Begun)) };
    }

    /// <summary>Estimates the numbers of these steps in the highest stages, from the share of all requests
    /// and of all errors that these stages have.</summary>
    public IEnumerable<StepErrors> EstimateAtPeak(IEnumerable<StepErrors> steps)
    {
        if (_ofStages.Exists(limit => Workflow.IsPeak(limit.Stage))) return [];

        var peak = ProvenLoad.ListPeakIntervals(Workflow, Runs);
        var ofRequests = LoadGap.Share(peak.Sum(one => one.Requests), Runs.Sum(run => run.Stats.Requests));
        var ofErrors = LoadGap.Share(peak.Sum(one => one.Errors), Runs.Sum(run => run.Stats.Errors));
        return
            from step in steps
            let requests = Scale(step.Requests, ofRequests)
            select new StepErrors(step.Step, requests, Math.Min(requests, Scale(step.Failed, ofErrors)));

        static long Scale(long count, int share) => (long)((Int128)count * share / LoadGap.Whole);
    }

    /// <summary>Whether a limit is about the errors of this step.</summary>
    public bool HasLimit(string? step) => Limit is not null || HasOwnThreshold(step);

    /// <summary>The errors that a limit is about.</summary>
    public long CountLimitedErrors() =>
        Count(counts => counts.Errors).Where(step => HasLimit(step.Step)).Sum(step => step.Failed);

    /// <summary>How many failed iterations these errors explain. Polls must not dilute them, and any step of
    /// a script may poll.</summary>
    public long CountLimitedIterations()
    {
        if (Limit is not { } limit) return CountLimitedErrors();

        var steps = Count(counts => counts.Errors).Select(CountLoopsOnce).ToList();
        var inScript = StepErrors.CountAllowed(Begun, StepErrors.Widen(limit));
        var inLoop = StepErrors.CountAllowed(steps.Sum(step => step.Requests), limit);
        return steps.Sum(step =>
            HasOwnThreshold(step.Step) ? step.Failed
            : Workflow.Tool is not null ? Math.Min(step.Failed, inScript)
            : FindStep(step.Step)?.Poll is not null ? Math.Min(step.Failed, inLoop)
            : step.Failed);
    }

    private long Begun => Runs.Sum(run => run.Stats.Iterations?.Begun ?? 0);

    private IEnumerable<StepErrors> Count(Func<RequestCounts, long> countFailed)
    {
        var steps = Runs.SelectMany(run => run.Stats.Steps).ToList();
        var requests = Runs.Sum(run => run.Stats.Requests);
        // A large result loses its steps, and some tools have none.
        if (steps.Sum(step => step.Requests) < requests)
            return [new StepErrors(null, requests, Runs.Sum(run => countFailed(run.Stats)))];

        return steps.GroupBy(step => step.Name, StringComparer.Ordinal)
            .Select(same => new StepErrors(same.Key, same.Sum(step => step.Requests), same.Sum(countFailed)));
    }

    private StepErrors WithoutLimitedStages(StepErrors step)
    {
        var limited = (
            from stage in Runs.SelectMany(run => run.Stats.Stages)
            from row in stage.Steps
            where (step.Step ?? row.Name) == row.Name
            where _ofStages.Exists(limit => limit.Stage == stage.Name && (limit.Step ?? row.Name) == row.Name)
            select row).ToList();
        return step with
        {
            Requests = Math.Max(0, step.Requests - limited.Sum(row => row.Requests)),
            Failed = Math.Max(0, step.Failed - limited.Sum(row => row.Errors)),
        };
    }

    private bool HasCountLimit =>
        _limits.Exists(limit => limit is { Step: null, Metric: ThresholdMetric.Errors });

    // No other step can dilute a number of errors.
    private bool HasOwnThreshold(string? name) => HasCountLimit || HasOwnRate(name);

    private bool HasOwnRate(string? name)
    {
        // An error ends an iteration of a job file, but a script goes on.
        if (JudgesIterations && Workflow.Tool is null) return true;
        if (_limits.Exists(limit => limit is { IsForEachStep: true, Metric: ThresholdMetric.ErrorRate }))
            return true;
        var groups = FindStep(name)?.Loops.Select(loop => loop.Name) ?? [];
        return _limits.Exists(limit => limit.Step is { } step && (step == name || groups.Contains(step)));
    }

    private string? FindPageName(string step) => FindStep(step)?.PageName;

    private StepSpec? FindStep(string? name) =>
        Workflow.Scenario?.Steps.FirstOrDefault(step => step.Name == name);
}

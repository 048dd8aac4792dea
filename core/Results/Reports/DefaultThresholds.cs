using System.Globalization;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Judges what a job's own thresholds leave out or dilute.</summary>
/// <remarks>Errors and assets each have a limit, and no step may fail far more often than that. The limits
/// for single steps are listed only if they are crossed.</remarks>
internal static class DefaultThresholds
{
    public const string Redirects = "unexpected redirects";
    public const string Assets = "errorRate of assets";

    private const string Errors = "errorRate";
    private const string ErrorsElsewhere = "errorRate of other stages";
    private const string ErrorsAtPeak = "errorRate at peak load";

    /// <param name="own">The verdicts on the job's thresholds.</param>
    public static List<ThresholdVerdict> Judge(
        JobStatus job, List<SlotWorkflow> runs, IReadOnlyList<ThresholdVerdict> own)
    {
        var workflows = runs.Where(run => job.Spec.Workflows[run.Index].MakesLoad)
            .GroupBy(run => run.Index - run.Part.Index)
            .Select(same => new WorkflowErrors(job, same.Key, [.. same]))
            .ToList();
        var verdicts = new List<ThresholdVerdict>();
        if (job.Spec.DefaultErrorRate is { } limit)
        {
            var unlimited = workflows.Where(errors => !errors.HasOwnLimit);
            var metric = unlimited.Any(errors => errors.HasStageLimit) ? ErrorsElsewhere : Errors;
            verdicts.AddRange(JudgeSum(metric, limit, unlimited.SelectMany(errors => errors.ListErrors())));
            verdicts.AddRange(JudgeEnd(job));
        }

        // If the sum is crossed, its steps say nothing new.
        var isSumCrossed = own.Concat(verdicts).Any(verdict =>
            verdict is { IsCrossed: true, Threshold.Step: null }
            && verdict.Threshold.Metric is ThresholdMetric.ErrorRate or ThresholdMetric.Errors);
        foreach (var errors in workflows)
        {
            var name = workflows.Count > 1 ? errors.Workflow.Name : null;
            verdicts.AddRange(JudgeWorkflow(errors, isSumCrossed)
                .Select(verdict => verdict with { Threshold = verdict.Threshold with { Workflow = name } }));
        }

        return [.. verdicts.OrderByDescending(Weigh).Take(Verdict.DefaultsMax)];
    }

    /// <summary>The share that has failed. A verdict that holds weighs least.</summary>
    private static Int128 Weigh(ThresholdVerdict verdict) =>
        !verdict.IsCrossed ? -1
        : verdict.Threshold.WantsLess ? verdict.MeasuredMillionths ?? 0
        : LoadGap.Whole;

    private static IEnumerable<ThresholdVerdict> JudgeWorkflow(WorkflowErrors errors, bool isSumCrossed)
    {
        if (errors.Limit is not { } limit) return [];

        var steps = isSumCrossed ? [] : errors.ListErrors().Select(errors.CountLoopsOnce).ToList();
        var alwaysMin = errors.HasOnlyFailed ? 1 : StepErrors.CountBeyondChance(limit);
        // A long test must not hide its spike.
        var atPeak = errors.EstimateAtPeak(steps.Where(step => !step.Exceeds(limit, alwaysMin)));
        var pages = errors.ListAssets().ToList();
        var assets = JudgeSum(Assets, limit, pages);
        if (assets is [{ IsCrossed: true }]) pages.Clear();
        return
        [
            .. JudgeEach(Errors, limit, steps, alwaysMin),
            .. JudgeEach(Errors, limit, isSumCrossed ? [] : errors.ListBroken(), alwaysMin),
            .. JudgeEach(ErrorsAtPeak, limit, atPeak, alwaysMin: int.MaxValue),
            .. JudgeEach(Redirects, limit, errors.ListRedirects(), alwaysMin: 1),
            .. assets,
            .. JudgeEach(Assets, limit, pages, alwaysMin),
        ];
    }

    private static List<ThresholdVerdict> JudgeSum(string metric, long limit, IEnumerable<StepErrors> steps)
    {
        var all = steps.ToList();
        var sum = new StepErrors(null, all.Sum(step => step.Requests), all.Sum(step => step.Failed));
        if (sum.Requests == 0) return [];

        var reachesLimit = (Int128)sum.Failed * LoadGap.Whole >= (Int128)limit * sum.Requests;
        return [CreateVerdict(metric, limit, sum, reachesLimit && sum.Failed > 0 && limit < LoadGap.Whole)];
    }

    private static IEnumerable<ThresholdVerdict> JudgeEach(
        string metric, long limit, IEnumerable<StepErrors> steps, int alwaysMin) => steps
        .Where(step => step.Exceeds(limit, alwaysMin))
        .Select(step => CreateVerdict(metric, StepErrors.Widen(limit), step, isCrossed: true));

    /// <summary>What has failed although the job has completed.</summary>
    private static IEnumerable<ThresholdVerdict> JudgeEnd(JobStatus job)
    {
        if (job.State != JobState.Completed) yield break;

        // Best effort forgives a datacenter that is lost or late, and no work that ran there and failed.
        var failed = job.Slots.SelectMany(slot => slot.Outcome?.Workflows ?? [])
            .Where(result => result.Outcome is { State: AttemptState.Failed, ExitCode: { } code }
                && !ToolRules.IsOfSignal(code))
            .Select(result => job.Spec.Workflows[result.Workflow].Name);
        foreach (var name in failed.Distinct())
            yield return CreateFailure("commands must succeed", workflow: name, check: null);

        if (job.After is not { } after) yield break;
        var check = after.Stats?.Checks.FirstOrDefault(counted => counted.Failed > 0
            && !job.Spec.Thresholds.Any(threshold => threshold.Check == counted.Name));
        if (check is not null || after.State != BeforeAfterState.Completed)
            yield return CreateFailure("the after steps must succeed", workflow: null, check?.Name);
    }

    private static ThresholdVerdict CreateVerdict(string metric, long limit, StepErrors step, bool isCrossed)
    {
        var text = string.Create(CultureInfo.InvariantCulture, $"{metric} < {limit / 1e6m:0.######}");
        var kind = metric is Redirects or Assets ? ThresholdMetric.Requests : ThresholdMetric.ErrorRate;
        var threshold = new Threshold(kind, ThresholdOperator.Below, limit, text) { Step = step.Step };
        var share = (Int128)step.Failed * LoadGap.Whole / Math.Max(1, step.Requests);
        return new ThresholdVerdict(threshold, share, isCrossed) { IsDefault = true };
    }

    private static ThresholdVerdict CreateFailure(string text, string? workflow, string? check)
    {
        var threshold = ThresholdVerdict.NoSuccess.Threshold with
        {
            Text = text,
            Workflow = workflow,
            Check = check,
        };
        return ThresholdVerdict.NoSuccess with { Threshold = threshold };
    }
}

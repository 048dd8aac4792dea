using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using static Hyperscale.Det.Results.Reports.LoadGap;

namespace Hyperscale.Det.Results.Reports;

/// <content>The rules of older releases. They must not change.</content>
internal sealed partial class FailedIterations
{
    private const string AnyStep = "iterations ended early when a step failed";

    /// <summary>Before <see cref="VerdictRules.Scopes"/>, a threshold also allowed errors that it did not
    /// count. With a step that always failed, every loop was one request.</summary>
    public IEnumerable<LoadGap> FindUnscoped(IterationStats? iterations)
    {
        var hasDeadStep = steps?.All.Exists(one => one.Errors > 0 && one.Errors == one.Requests) == true;
        var isAllowed = workflow.Tool is null || SharedLimits.Exists(AllowsErrors);
        return AddFailedRequests(
            [.. FindFailedIterations(iterations, CountAllErrors, hasDeadStep ? null : steps)],
            isAllowed ? 0 : runs.Sum(run => run.Stats.Errors));
    }

    /// <summary>Before <see cref="VerdictRules.Counts"/>, a failure of the last step was no missing load, and
    /// every loop was one request.</summary>
    public IEnumerable<LoadGap> FindEndedEarly(IterationStats? iterations)
    {
        if (iterations is null) return steps is null ? [] : FindSkippedRequests(steps, DescribeEarlyEnd);
        var isOneRequest = workflow is { Tool: null, Scenario: null or { Steps: [{ IsOneRequest: true }] } };
        if (iterations.Failed == 0 || isOneRequest) return [];
        var begun = iterations.Begun - iterations.Empty;
        if (steps is not null)
        {
            var early = steps.All.FindAll(step => steps.HasRest(step.Spec));
            var (failed, excused, worst) = ExcuseSteps(steps, early, OncePerIteration, CountAllErrors);
            return Split(iterations, failed, excused, worst is null ? AnyStep : DescribeEarlyEnd(worst));
        }

        var text = workflow.Tool is null ? AnyStep : ScriptFailed;
        return Split(iterations, iterations.Failed, SumAllowances(OncePerIteration), text);

        long OncePerIteration(string step, long requests) => Math.Min(requests, Math.Max(begun, 0));
    }

    private static long CountAllErrors(Threshold limit, StepCount step) => step.Errors;

    private static string DescribeEarlyEnd(StepSpec step) =>
        $"iterations ended early when step '{step.Name}' failed";

    // Before data format 14, iterations were not counted, and the unit was the request.
    private IEnumerable<LoadGap> FindSkippedRequests(StepCounts counts, Func<StepSpec, string> describe)
    {
        var skipped = counts.SkippedAfterErrors().ToList();
        var all = counts.Requests + skipped.Aggregate(Int128.Zero, (sum, one) => sum + one.Requests);
        return
            from same in skipped.GroupBy(one => limits.Exists(limit => IsOn(limit, one.Step)))
            let requests = same.Aggregate(Int128.Zero, (sum, one) => sum + one.Requests)
            let text = describe(same.MaxBy(one => one.Requests).Step)
            select new LoadGap(Share(requests, all), MissingCause.FailedRuns, text) { IsJudged = same.Key };
    }
}

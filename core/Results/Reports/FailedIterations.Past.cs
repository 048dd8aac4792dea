using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using static Hyperscale.Det.Results.Reports.LoadGap;

namespace Hyperscale.Det.Results.Reports;

/// <content>The rules of older releases. They must not change.</content>
internal sealed partial class FailedIterations
{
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
            var (failed, excused, worst) = ExcuseSteps(steps, early, OncePerIteration);
            return Split(iterations, failed, excused, worst is null ? "" : DescribeEarlyEnd(worst));
        }

        var text = workflow.Tool is null ? "iterations ended early when a step failed" : ScriptFailed;
        return Split(iterations, iterations.Failed, SumAllowances(OncePerIteration), text);

        long OncePerIteration(string step, long requests) => Math.Min(requests, Math.Max(begun, 0));
    }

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

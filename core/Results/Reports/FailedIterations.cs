using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using static Hyperscale.Det.Results.Reports.LoadGap;

namespace Hyperscale.Det.Results.Reports;

/// <summary>The load that a workflow lacks because iterations failed before their last step.</summary>
/// <remarks>A threshold on errors or checks excuses only as many failures as it could if each step were sent
/// once. So polls cannot dilute them.</remarks>
/// <param name="steps">Null for a script, and if the result was too large to keep them.</param>
/// <param name="limits">The thresholds that hold for the workflow by itself.</param>
internal sealed class FailedIterations(
    WorkflowSpec workflow, List<SlotWorkflow> runs, StepCounts? steps, List<Threshold> limits)
{
    /// <param name="iterations">Null if they were not counted.</param>
    public IEnumerable<LoadGap> Gaps(IterationStats? iterations)
    {
        if (iterations is null) return steps is null ? [] : OfRequests(steps);
        var isOneRequest = workflow is { Tool: null, Scenario: null or { Steps: [{ IsOneRequest: true }] } };
        if (iterations.Failed == 0 || isOneRequest) return [];

        var begun = iterations.Begun - iterations.Empty;
        var (failed, excused, text) = steps is null ? OfAll(iterations, begun) : BySteps(steps, begun);
        // A large scenario must not hide that a small one fails.
        var share = iterations.Scenarios.Select(one => Share(one.Failed, one.Ended))
            .Append(Share(Math.Min(failed, iterations.Failed), begun)).Max();
        var isJudged =
            limits.Exists(one => one.Metric == ThresholdMetric.IterationErrorRate && one.WantsLess);
        var open = isJudged ? 0 : (int)((long)share * ShareOf(failed - excused, failed) / Whole);
        return
        [
            new(open, MissingCause.FailedRuns, text),
            new(share - open, MissingCause.FailedRuns, text) { IsJudged = true },
        ];
    }

    private static string EndedAt(StepSpec step) => $"iterations ended early when step '{step.Name}' failed";

    private static bool IsOnFailures(Threshold limit) =>
        limit is { Metric: ThresholdMetric.ErrorRate, WantsLess: true }
            or { Metric: ThresholdMetric.CheckRate, WantsLess: false, Check: null };

    private static bool IsOn(Threshold limit, StepSpec step) => IsOnFailures(limit)
        && (limit.Step ?? step.Name) == step.Name
        && (limit.Metric == ThresholdMetric.ErrorRate || step.Checks.Count > 0);

    private (long Failed, decimal Excused, string Text) BySteps(StepCounts counts, long begun)
    {
        List<(Threshold Limit, decimal Share)> shares =
        [
            .. from limit in limits.Where(IsOnFailures)
               let allowed = Allowance(limit, begun)
               select (limit, Math.Min(1, allowed.Excused / Math.Max(1, allowed.Errors))),
        ];
        var early = counts.All.FindAll(step => step.Errors > 0 && counts.HasRest(step.Spec));
        return (
            early.Sum(step => step.Errors), early.Sum(ExcusedOf),
            early.MaxBy(step => step.Errors - ExcusedOf(step)) is { } most ? EndedAt(most.Spec) : "");

        decimal ExcusedOf(StepCount step) => step.Errors
            * shares.Where(one => IsOn(one.Limit, step.Spec)).Select(one => one.Share).DefaultIfEmpty().Max();
    }

    // Nobody knows where they failed. An exception often follows a request that failed.
    private (long Failed, decimal Excused, string Text) OfAll(IterationStats iterations, long begun)
    {
        var excused = limits.Where(IsOnFailures).GroupBy(limit => limit.Step, StringComparer.Ordinal)
            .Sum(same => same.Max(limit => Allowance(limit, begun).Excused));
        var text = workflow.Tool is null ? "iterations ended early when a step failed"
            : "iterations of the script ended with an error";
        return (iterations.Failed, excused, text);
    }

    /// <summary>How many errors the threshold is about, and how many failures it excuses.</summary>
    private (long Errors, decimal Excused) Allowance(Threshold limit, long begun)
    {
        var scope = ThresholdScope.Of(limit, runs).Select(run => run.Stats).ToList();
        var (errors, share) = (scope.Sum(one => one.Errors), limit.LimitMillionths / (decimal)Whole);
        if (limit.Metric == ThresholdMetric.CheckRate)
        {
            var checks = scope.Select(one => one.Checks).Aggregate(CheckCount.Merge);
            var made = checks.Sum(check => Math.Min(check.Passed + check.Failed, begun));
            return (errors, Math.Min(checks.Sum(check => check.Failed), (1 - share) * made));
        }

        var named = runs.SelectMany(run => run.Stats.Steps)
            .Where(step => (limit.Step ?? step.Name) == step.Name)
            .GroupBy(step => step.Name, step => step.Requests, StringComparer.Ordinal).ToList();
        var sent = named is []
            ? scope.Sum(one => one.Requests)
            : named.Sum(same => Math.Min(same.Sum(), begun));
        return (errors, Math.Min(errors, share * sent));
    }

    // Before data format 14, iterations were not counted, and the unit was the request.
    private IEnumerable<LoadGap> OfRequests(StepCounts counts)
    {
        var skipped = counts.SkippedAfterErrors().ToList();
        var all = counts.Requests + skipped.Aggregate(Int128.Zero, (sum, one) => sum + one.Requests);
        return
            from same in skipped.GroupBy(one => limits.Exists(limit => IsOn(limit, one.Step)))
            let requests = same.Aggregate(Int128.Zero, (sum, one) => sum + one.Requests)
            let text = EndedAt(same.MaxBy(one => one.Requests).Step)
            select new LoadGap(Share(requests, all), MissingCause.FailedRuns, text) { IsJudged = same.Key };
    }
}

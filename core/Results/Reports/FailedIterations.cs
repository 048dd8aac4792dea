using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using static Hyperscale.Det.Results.Reports.LoadGap;

namespace Hyperscale.Det.Results.Reports;

/// <summary>The load that a workflow lacks because iterations failed.</summary>
/// <remarks>A threshold on errors or checks excuses as many failures as it allows. For that, a polling loop
/// is one request, so polls cannot dilute them.</remarks>
/// <param name="steps">Null for a script, and if the result was too large to keep them.</param>
/// <param name="limits">The thresholds that hold for the workflow by itself.</param>
/// <param name="inAnyStep">False before data format 16. Then a failure of the last step was no missing load,
/// and every loop was one request.</param>
internal sealed class FailedIterations(
    WorkflowSpec workflow, List<SlotWorkflow> runs, StepCounts? steps, List<Threshold> limits, bool inAnyStep)
{
    /// <summary>The thresholds on this workflow that hold, perhaps only thanks to other workflows. They allow
    /// failures that cost no further request.</summary>
    public List<Threshold> SharedLimits { private get; init; } = [];

    /// <param name="iterations">Null if they were not counted.</param>
    public IEnumerable<LoadGap> Gaps(IterationStats? iterations)
    {
        var gaps = FindFailedIterations(iterations).ToList();
        if (!inAnyStep || workflow.Tool is null || SharedLimits.Exists(AllowsErrors)) return gaps;
        // A tool goes on after a request that failed, so only that request is missing.
        var share = Share(runs.Sum(run => run.Stats.Errors), runs.Sum(run => run.Stats.Requests));
        var more = share - gaps.Sum(gap => gap.Millionths);
        return more > 0 ? [.. gaps, new(more, MissingCause.FailedRuns, "requests failed")] : gaps;
    }

    // A threshold on the steps or checks of another workflow says nothing about this one.
    private bool AllowsErrors(Threshold limit) => limit.Metric == ThresholdMetric.IterationErrorRate
        || (IsOnFailures(limit) && ThresholdScope.Of(limit, runs).Any(run =>
            limit.Metric == ThresholdMetric.CheckRate ? run.Stats.Checks.Count > 0 : run.Stats.Errors > 0));

    private IEnumerable<LoadGap> FindFailedIterations(IterationStats? iterations)
    {
        if (iterations is null) return steps is null ? [] : OfRequests(steps);
        var isOneRequest = workflow is { Tool: null, Scenario: null or { Steps: [{ IsOneRequest: true }] } };
        if (iterations.Failed == 0 || (isOneRequest && !inAnyStep)) return [];
        var begun = iterations.Begun - iterations.Empty;
        var (failed, excused, text) = steps is null ? OfAll(iterations, begun) : BySteps(steps, begun);
        if (inAnyStep && steps is not null)
        {
            if (iterations.Disconnected > failed - excused)
                text = "the server broke WebSockets that users held";
            failed += iterations.Disconnected;
        }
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

    private string EndedAt(StepSpec step) => inAnyStep
        ? $"iterations failed in step '{step.Name}'"
        : $"iterations ended early when step '{step.Name}' failed";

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
        var early = counts.All.FindAll(step => step.Errors > 0 && (inAnyStep || counts.HasRest(step.Spec)));
        return (
            early.Sum(step => step.Errors), early.Sum(ExcusedOf),
            early.MaxBy(step => step.Errors - ExcusedOf(step)) is { } most ? EndedAt(most.Spec) : "");

        bool IsAllowed(StepSpec step) => SharedLimits.Exists(limit => IsOn(limit, step))
            && !counts.HasRest(step) && !counts.HasLoops;

        decimal ExcusedOf(StepCount step) => IsAllowed(step.Spec) ? step.Errors : step.Errors
            * shares.Where(one => IsOn(one.Limit, step.Spec)).Select(one => one.Share).DefaultIfEmpty().Max();
    }

    // Nobody knows where they failed. An exception often follows a request that failed.
    private (long Failed, decimal Excused, string Text) OfAll(IterationStats iterations, long begun)
    {
        var excused = limits.Where(IsOnFailures).GroupBy(limit => limit.Step, StringComparer.Ordinal)
            .Sum(same => same.Max(limit => Allowance(limit, begun).Excused));
        if (workflow is { Tool: null, Scenario: null } && SharedLimits.Exists(AllowsErrors))
            excused = iterations.Failed;
        var text = workflow.Tool is not null ? "iterations of the script ended with an error"
            : inAnyStep ? "requests failed"
            : "iterations ended early when a step failed";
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
            var made = checks.Sum(check => CountWithoutPolls(check.Step, check.Passed + check.Failed, begun));
            return (errors, Math.Min(checks.Sum(check => check.Failed), (1 - share) * made));
        }

        var named = runs.SelectMany(run => run.Stats.Steps)
            .Where(step => (limit.Step ?? step.Name) == step.Name)
            .GroupBy(step => step.Name, step => step.Requests, StringComparer.Ordinal).ToList();
        var sent = named is []
            ? scope.Sum(one => one.Requests)
            : named.Sum(same => CountWithoutPolls(same.Key, same.Sum(), begun));
        return (errors, Math.Min(errors, share * sent));
    }

    // Any loop of a script may poll.
    private long CountWithoutPolls(string name, long requests, long begun)
    {
        // No loop makes up for a step that never worked.
        var hasDeadStep = steps?.All.Exists(one => one.Errors > 0 && one.Errors == one.Requests) == true;
        var step = inAnyStep && !hasDeadStep ? steps?.All.Find(one => one.Spec.Name == name) : null;
        if (step is { Spec.Poll: null }) return requests;
        return Math.Min(requests, Math.Max(begun, (step?.Held + step?.Errors) ?? 0));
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

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using static Hyperscale.Det.Results.Reports.LoadGap;

namespace Hyperscale.Det.Results.Reports;

/// <summary>What a conclusion or a note must tell, although it changes no exit code.</summary>
internal static class Caveats
{
    // Fewer failures say nothing about a share.
    private const int FailuresMin = 5;
    private const int TimesRequests = 3;

    /// <summary>A short phrase for each.</summary>
    public static IEnumerable<string> Find(JobStatus job, IReadOnlyList<SlotWorkflow> runs)
    {
        if (FindRedirected(job, runs) is [var first, .. var rest])
            yield return $"{first.Name}{(rest.Count > 0 ? $" and {rest.Count} more" : "")} got "
                + (first.IsAll && rest.TrueForAll(one => one.IsAll) ? "only redirects" : "mostly redirects");
        var assets = runs.SelectMany(run => run.Stats.Apart)
            .Where(one => one.Role == StepRole.Assets).SelectMany(one => one.Steps).ToList();
        if (assets.Sum(one => one.Errors) is > 0 and var failed)
            yield return $"{failed} of {assets.Sum(one => one.Requests)} assets failed";
        if (job.After?.Stats?.Checks.FirstOrDefault(one => one.Failed > 0) is { } check)
            yield return $"check '{check.Name}' of the after steps failed";
        else if (job.After?.State == BeforeAfterState.Failed) yield return "the after steps failed";
        else if (job is { State: JobState.Completed, After.State: BeforeAfterState.Skipped })
            yield return "the after steps did not run";
        if (job.SharedWith.Count > 0) yield return "another job loaded the same target";
    }

    public static IEnumerable<string> WriteNotes(JobStatus job, IReadOnlyList<SlotWorkflow> runs)
    {
        foreach (var same in FindRedirected(job, runs).GroupBy(one => one.IsAll))
            yield return (same.Key ? "only" : "mostly") + " redirects came for "
                + string.Join(", ", same.Select(one => one.IsAll ? one.Name : $"{one.Name} ({one.Percent})"))
                + ". Set redirects to follow them, or expect to say which status is right";
        if (job.SharedWith.Count > 0)
            yield return $"{OtherJob.Describe(job.SharedWith)} loaded the same target at the same time. That "
                + "can change these numbers";
    }

    /// <summary>Notes on numbers that look better than they are, for workflows that have their load.
    /// </summary>
    public static IEnumerable<string> WriteDoubts(
        JobStatus job, IReadOnlyList<SlotWorkflow> runs, IReadOnlyList<ThresholdVerdict> thresholds,
        IReadOnlyList<MissingLoad> missing) =>
        from run in runs
        where job.State == JobState.Completed
        group run by run.Index - run.Part.Index into same
        let workflow = job.Spec.Workflows[same.Key]
        where missing.All(one => one.Workflow != workflow.Name || one.IsTolerated)
        let held = thresholds.Where(one => !one.IsCrossed).Select(one => one.Threshold)
            .Where(one => (one.Workflow ?? workflow.Name) == workflow.Name).ToList()
        from doubt in (string?[])
        [
            DescribeFailedIterations([.. same], runs, held) ?? DescribeDeadSteps([.. same]),
            workflow.Rate is null ? DescribeSlowTime([.. same], held) : null,
        ]
        where doubt is not null
        select $"workflow '{workflow.Name}': {doubt}";

    private static string? DescribeFailedIterations(
        List<SlotWorkflow> own, IReadOnlyList<SlotWorkflow> all, List<Threshold> held)
    {
        if (held.Exists(one => one.Metric == ThresholdMetric.IterationErrorRate)) return null;
        var failed = own.Sum(run => run.Stats.Iterations?.Failed ?? 0);
        var begun = own.Sum(run => run.Stats.Iterations is { } one ? one.Begun - one.Empty : 0);
        var share = Share(failed, begun);
        var ofRequests = Share(all.Sum(run => run.Stats.Errors), all.Sum(run => run.Stats.Requests));
        return failed >= FailuresMin && share > JobDefaults.MaxMissingLoadMillionths
            && ofRequests > 0 && share > ofRequests * TimesRequests
            ? $"{Percent(share)} of the iterations failed, although only {Percent(ofRequests)} of the "
                + "job's requests did. A threshold on iterationErrorRate would judge that"
            : null;
    }

    // The step can be rare, or a script goes on after it. Then the iterations do not show it.
    private static string? DescribeDeadSteps(List<SlotWorkflow> runs)
    {
        // A large result can have lost its steps.
        if (runs.Exists(run => run.Stats.Steps.Sum(step => step.Requests) < run.Stats.Requests)) return null;
        List<(string Name, long Errors)> dead =
        [
            .. from step in runs.SelectMany(run => run.Stats.Steps)
               group step by step.Name into same
               let errors = same.Sum(one => one.Errors)
               where errors >= FailuresMin && errors == same.Sum(one => one.Requests)
               orderby errors descending
               select (same.Key, errors),
        ];
        return dead is not [var worst, .. var rest] ? null
            : $"all {worst.Errors} requests of step '{worst.Name}' failed"
                + (rest is [] ? "" : $", and so did all of {rest.Count} more");
    }

    // Users who wait send few requests, so a percentile can hold although they mostly waited for longer.
    private static string? DescribeSlowTime(List<SlotWorkflow> runs, List<Threshold> held)
    {
        var onRequests = held.FindAll(one =>
            one is { Phase: null, OwnMetric: null } && ThresholdVerdict.FindTimeLimit(one) is not null);
        // A job that limits its tail expects that to be slower than the median.
        var onTail = onRequests.FindAll(one =>
            one.Metric is not (ThresholdMetric.P50Ms or ThresholdMetric.AvgMs or ThresholdMetric.MinMs));
        var userTime = runs.Sum(run => run.Stats.Unsent?.UserTime ?? 0);
        foreach (var threshold in (onTail is [] ? onRequests : onTail).OrderBy(one => -one.LimitMillionths))
        {
            var limit = ThresholdVerdict.FindTimeLimit(threshold)!.Value;
            var slow = ThresholdScope.Of(threshold, runs)
                .Sum(run => run.Stats.Latency.MillisecondsAbove(limit));
            if (Share(slow, userTime) <= Whole / 2) continue;
            var steps = runs.SelectMany(run => run.Stats.Steps).ToLookup(
                step => step.Name, step => step.Latency.MillisecondsAbove(limit), StringComparer.Ordinal);
            var worst = steps.FirstOrDefault(same => 2 * same.Sum() > slow);
            var place = worst is null || steps.Count == 1 || threshold.Step is not null
                ? ""
                : $", mostly in step '{worst.Key}'";
            return $"{threshold.Described} holds, but users spent {Percent(Share(slow, userTime))} of their "
                + $"time in requests slower than that{place}. Users who wait send few requests; a rate would "
                + "show it";
        }
        return null;
    }

    private static List<Redirected> FindRedirected(JobStatus job, IReadOnlyList<SlotWorkflow> runs) =>
    [
        .. from run in runs
           where job.IsTerminal
           group run.Stats by run.Index - run.Part.Index into parts
           let workflow = job.Spec.Workflows[parts.Key]
           where workflow.Kind == WorkflowKind.Http
           from step in workflow.ToScenario().Steps
           where !step.IsSetup && !step.NamesItsStatus
           let isPlain = workflow.Scenario is null
           let share = ComputeRedirectShare(isPlain ? parts : parts.SelectMany(one => FindCounts(one, step)))
           // A step that follows redirects can need several for each page.
           where share == Whole || (share > Whole / 2 && step.Request.Redirects == 0)
           select new Redirected(isPlain ? $"workflow '{workflow.Name}'" : $"step '{step.Name}'", share),
    ];

    private static IEnumerable<RequestCounts> FindCounts(AttemptStats stats, StepSpec step) =>
        stats.Steps.Where(one => one.Name == step.Name);

    // Errors tell of themselves.
    private static int ComputeRedirectShare(IEnumerable<RequestCounts> parts)
    {
        var good = parts.SelectMany(part => part.Traffic?.Statuses ?? []).Where(one => one.Status < 400)
            .ToLookup(one => StatusCount.IsRedirect(one.Status), one => one.Count);
        var (redirects, others) = (good[true].Sum(), good[false].Sum());
        return redirects == 0 ? 0 : Whole - Share(others, redirects + others);
    }

    private sealed record Redirected(string Name, int Millionths)
    {
        public bool IsAll => Millionths == Whole;

        public string Percent => LoadGap.Percent(Millionths);
    }
}

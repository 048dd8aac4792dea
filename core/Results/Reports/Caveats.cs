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
        where run.Counts && job.State == JobState.Completed
        group run by run.Index - run.Part.Index into same
        let workflow = job.Spec.Workflows[same.Key]
        where missing.All(one => one.Workflow != workflow.Name || one.IsTolerated)
        from doubt in (string?[])
        [
            DescribeFailedIterations([.. same]) ?? DescribeDeadStep(workflow, [.. same]),
            DescribeSlowTime(workflow, [.. same], thresholds),
        ]
        where doubt is not null
        select $"workflow '{workflow.Name}': {doubt}";

    private static string? DescribeFailedIterations(List<SlotWorkflow> runs)
    {
        var failed = runs.Sum(run => run.Stats.Iterations?.Failed ?? 0);
        var share = Share(failed, failed + runs.Sum(run => run.Stats.Iterations?.Completed ?? 0));
        var ofRequests = Share(runs.Sum(run => run.Stats.Errors), runs.Sum(run => run.Stats.Requests));
        return failed >= FailuresMin && share > JobDefaults.MaxMissingLoadMillionths
            && ofRequests > 0 && share > ofRequests * TimesRequests
            ? $"{Percent(share)} of the iterations failed, although only {Percent(ofRequests)} of the "
                + "requests did. A threshold on iterationErrorRate would judge that"
            : null;
    }

    // A script goes on after an error, so its iterations do not show that.
    private static string? DescribeDeadStep(WorkflowSpec workflow, List<SlotWorkflow> runs) => (
        from step in runs.SelectMany(run => run.Stats.Steps)
        where workflow.Tool is not null
        group step by step.Name into same
        let errors = same.Sum(one => one.Errors)
        where errors >= FailuresMin && errors == same.Sum(one => one.Requests)
        orderby errors descending
        select $"all {errors} requests of step '{same.Key}' failed").FirstOrDefault();

    // Users who wait send few requests, so a percentile can hold although they mostly waited for longer.
    private static string? DescribeSlowTime(
        WorkflowSpec workflow, List<SlotWorkflow> runs, IEnumerable<ThresholdVerdict> thresholds) => (
        from verdict in thresholds
        let threshold = verdict.Threshold
        where workflow.Rate is null && !verdict.IsCrossed && threshold is { Phase: null, OwnMetric: null }
        let limit = ThresholdVerdict.FindTimeLimit(threshold)
        where limit is not null
        let slow = ThresholdScope.Of(threshold, runs)
            .Sum(run => run.Stats.Latency.MillisecondsAbove(limit.Value))
        let share = Share(slow, runs.Sum(run => run.Stats.Unsent?.UserTime ?? 0))
        where share > Whole / 2
        orderby limit descending
        select $"{threshold.Described} holds, but users spent {Percent(share)} of their time in requests "
            + "slower than that. Users who wait send few requests; a rate would show it").FirstOrDefault();

    private static List<Redirected> FindRedirected(JobStatus job, IReadOnlyList<SlotWorkflow> runs) =>
    [
        .. from run in runs
           where run.Counts && job.IsTerminal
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

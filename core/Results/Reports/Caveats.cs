using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Results.Reports;

/// <summary>What a conclusion must tell, although it changes no exit code.</summary>
internal static class Caveats
{
    private const int NotModified = 304;

    /// <summary>A short phrase for each.</summary>
    public static IEnumerable<string> Find(JobStatus job, IReadOnlyList<SlotWorkflow> runs)
    {
        if (FindRedirected(job, runs) is [var first, .. var rest])
            yield return $"{first}{(rest.Count > 0 ? $" and {rest.Count} more" : "")} got only redirects";
        if (job.After?.Stats?.Checks.FirstOrDefault(one => one.Failed > 0) is { } check)
            yield return $"check '{check.Name}' of the after steps failed";
        else if (job.After?.State == BeforeAfterState.Failed) yield return "the after steps failed";
        else if (job is { State: JobState.Completed, After.State: BeforeAfterState.Skipped })
            yield return "the after steps did not run";
        if (job.SharedWith.Count > 0) yield return "another job loaded the same target";
    }

    public static IEnumerable<string> WriteNotes(JobStatus job, IReadOnlyList<SlotWorkflow> runs)
    {
        if (FindRedirected(job, runs) is [_, ..] names)
            yield return $"only redirects came for {string.Join(", ", names)}. Set redirects to follow them, "
                + "or expect to say which status is right";
        if (job.SharedWith.Count > 0)
            yield return $"{OtherJob.Describe(job.SharedWith)} loaded the same target at the same time. That "
                + "can change these numbers";
    }

    private static List<string> FindRedirected(JobStatus job, IReadOnlyList<SlotWorkflow> runs) =>
    [
        .. from run in runs
           where run.Counts && job.IsTerminal
           group run.Stats by run.Index - run.Part.Index into parts
           let workflow = job.Spec.Workflows[parts.Key]
           where workflow.Kind == WorkflowKind.Http
           from step in workflow.ToScenario().Steps
           let isPlain = workflow.Scenario is null
           where !step.IsSetup && !NamesItsStatus(step)
               && HasOnlyRedirects(isPlain ? parts : parts.SelectMany(part => FindCounts(part, step)))
           select isPlain ? $"workflow '{workflow.Name}'" : $"step '{step.Name}'",
    ];

    private static IEnumerable<RequestCounts> FindCounts(AttemptStats stats, StepSpec step) =>
        stats.Steps.Where(one => one.Name == step.Name);

    private static bool NamesItsStatus(StepSpec step) => step.Request.Expect.Count > 0
        || step.Checks.Any(check => check.Test is ResponseTest.Status { IsNegated: false });

    // Errors tell of themselves.
    private static bool HasOnlyRedirects(IEnumerable<RequestCounts> parts)
    {
        var good = parts.SelectMany(part => part.Traffic?.Statuses ?? []).Where(one => one.Status < 400);
        return good.Any() && good.All(one => one.Status is >= 300 and not NotModified);
    }
}

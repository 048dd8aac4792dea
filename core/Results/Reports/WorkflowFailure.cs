using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Reports;

/// <summary>A sample of a failed request, and the workflow that made it.</summary>
public sealed record WorkflowFailure(string Workflow, FailureSample Sample)
{
    /// <summary>The samples of a job so far, merged over its datacenters and attempts. Workflows and steps
    /// are in the order of the job file.</summary>
    public static IReadOnlyList<WorkflowFailure> In(JobStatus status) => BeforeAfterReport.Around(
        In(status.Spec, status.Slots.SelectMany(slot => SlotWorkflows.Of(status, slot))), status);

    internal static IReadOnlyList<WorkflowFailure> In(JobSpec spec, IEnumerable<SlotWorkflow> runs) =>
    [
        .. from run in runs
           where run.Stats.Failures.Count > 0
           group run.Stats.Failures by run.Index - run.Part.Index into parts
           orderby parts.Key
           let workflow = spec.Workflows[parts.Key]
           from sample in parts.Aggregate(FailureSample.Merge).OrderBy(one => PlaceOf(one.Step, workflow))
           select new WorkflowFailure(workflow.Name, sample),
    ];

    private static int PlaceOf(string step, WorkflowSpec workflow) =>
        workflow.Scenario?.Steps.TakeWhile(known => known.Name != step).Count() ?? 0;
}

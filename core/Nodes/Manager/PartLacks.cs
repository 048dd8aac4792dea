using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Collects the facts from which <see cref="RetryOrMove"/> finds what a started part lacks here.
/// </summary>
internal sealed class PartLacks(
    DispatchContext context, ProposedStarts starts, CorePlacement placement, AttemptLives lives,
    Pauses pauses)
{
    /// <summary>Whether a worker that takes work is large enough for the workflow's next attempt.</summary>
    public bool HasWorkerFor(SlotRecord slot, int workflow) =>
        placement.Plan.Idle.Fits(NeedOf(slot, workflow));

    /// <summary>Only a part that may move lacks anything. Null while a new leader may still find workers for
    /// it.</summary>
    public PartLack? Of(SlotRecord slot)
    {
        if (slot is not { MayMove: true, IsStarted: true }) return PartLack.None;
        List<LocalWorkflow> workflows = [.. slot.Workflows.Select((_, i) => Describe(slot, i))];
        return context.IsGathering
            ? RetryOrMove.FindSureLack(workflows, context.IsLeaving)
            : RetryOrMove.FindLack(workflows, context.IsLeaving);
    }

    private LocalWorkflow Describe(SlotRecord slot, int index)
    {
        var workflow = slot.Workflows[index];
        var next = new AttemptKey(slot.Key, index, workflow.Attempts + 1);
        if (workflow.Outcome is not null) return new LocalWorkflow.Ended(workflow.Outcome.End);
        if (workflow.State == WorkflowState.Running || starts.Placings.ContainsKey(next))
            return new LocalWorkflow.Running();
        if (workflow.State is not (WorkflowState.Ready or WorkflowState.Retrying) || pauses.IsPaused(next))
            return new LocalWorkflow.Resting();
        return new LocalWorkflow.Due(
            HasWorkerFor(slot, index),
            HasCores: placement.Plan.HasRoomFor(slot.Key, NeedOf(slot, index), context.Now),
            NeedsRetry: workflow.State == WorkflowState.Retrying,
            WasLost: workflow.Failure?.State == AttemptState.Lost,
            WasUnheard: lives.IsUnheard(next with { Attempt = workflow.Attempts }));
    }

    private CoreNeed[] NeedOf(SlotRecord slot, int workflow) => [starts.NeedOf(slot, workflow)];
}

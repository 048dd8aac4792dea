using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Tells the gates what keeps the load of a started slot from running here. They decide what follows
/// (<see cref="RetryBudgetGate"/>).</summary>
internal sealed class PartLacks(
    DispatchContext context, ProposedStarts starts, CorePlacement placement, AttemptTracks tracks,
    Pauses pauses)
{
    /// <summary>Whether a worker that takes work is large enough for the workflow's next attempt.</summary>
    public bool HasWorkerFor(SlotRecord slot, int workflow) =>
        placement.Left.Idle().Fits(NeedOf(slot, workflow));

    /// <summary>Only a part that may move lacks anything. It stays where a workflow has failed.</summary>
    public PartLack Of(SlotRecord slot)
    {
        if (slot is not { MayMove: true, IsStarted: true } || context.IsGathering) return PartLack.None;
        if (slot.Workflows.Any(
            one => one.Outcome?.State is not (null or AttemptState.Completed or AttemptState.Lost)))
            return PartLack.None;

        var isIdle = slot.Workflows.All(one => one.State != WorkflowState.Running)
            && !starts.Placings.Keys.Any(placing => placing.Slot == slot.Key);
        return Enumerable.Range(0, slot.Workflows.Count).Select(index => Of(slot, index, isIdle))
            .Append(context.IsLeaving ? PartLack.Cores : PartLack.None).Max();
    }

    /// <param name="isIdle">Whether nothing of the slot runs, so that its stop costs no load.</param>
    private PartLack Of(SlotRecord slot, int index, bool isIdle)
    {
        var workflow = slot.Workflows[index];
        if (workflow.Outcome?.State == AttemptState.Lost) return PartLack.Everything;
        if (workflow.State is not (WorkflowState.Ready or WorkflowState.Retrying)) return PartLack.None;

        var next = new AttemptKey(slot.Key, index, workflow.Attempts + 1);
        if (starts.Placings.ContainsKey(next) || pauses.IsPaused(next)) return PartLack.None;
        if (!HasWorkerFor(slot, index)) return isIdle ? PartLack.Everything : PartLack.Cores;
        if (workflow.Failure?.State != AttemptState.Lost) return PartLack.None;

        // The gates know how far its load had come, and this manager does not.
        if (isIdle && tracks.Unheard.Contains(next with { Attempt = workflow.Attempts }))
            return PartLack.Everything;
        if (!placement.Left.Fits(NeedOf(slot, index))) return PartLack.Cores;
        return workflow.State == WorkflowState.Retrying ? PartLack.Retry : PartLack.None;
    }

    private CoreNeed[] NeedOf(SlotRecord slot, int workflow) =>
        [starts.NeedOf(new AttemptKey(slot.Key, workflow, slot.Workflows[workflow].Attempts + 1))];
}

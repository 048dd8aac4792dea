using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Reads from the ledger what a slot runs and what it will run, as a <see cref="CorePlan"/> needs
/// it.</summary>
internal sealed class SlotWorks(
    DispatchContext context, ProposedStarts starts, Pauses pauses, AttemptLives lives)
{
    /// <summary>Its attempts that run or are proposed, and the workflows whose cores are held.</summary>
    public IEnumerable<RunningWork> ListRunning(SlotRecord slot, IReadOnlyList<Seat> held)
    {
        var now = context.Now;
        foreach (var (workflow, seat) in Seat.NumberParts(held)) yield return Of(workflow, seat.Worker, now);
        foreach (var (index, workflow) in slot.Workflows.Index())
        {
            var attempt = new AttemptKey(slot.Key, index, workflow.Attempts);
            if (starts.Placings.TryGetValue(
                attempt with { Attempt = workflow.Attempts + 1 }, out var placing))
                yield return Of(index, placing.Worker, now);
            if (workflow.State != WorkflowState.Running) continue;
            var since = now - (context.Stamp() - workflow.StartedAt);
            yield return Of(index, workflow.Worker, since, lives.GetExpectedDuration(attempt));
        }

        RunningWork Of(int workflow, NodeId worker, Instant since, Duration? expected = null)
        {
            var need = slot.Needs.All[workflow];
            var work =
                new ActiveDispatch(since, expected ?? need.Length, slot.Spec.Workflows[workflow].Overtime);
            return new RunningWork(workflow, worker, new CoreUse(need.Cores, work.ExpectEnd(now)));
        }
    }

    /// <summary>Its other workflows that may still run. All parts of one start together, but a part that is
    /// tried again goes on alone.</summary>
    /// <param name="isWanted">Whether a gate has lately confirmed the slot.</param>
    public IEnumerable<LaterWork> ListLater(SlotRecord slot, IReadOnlyList<Seat> held, bool isWanted)
    {
        if (slot.CancelReason is not null) yield break;
        foreach (var need in slot.Needs.InOrder)
        {
            var workflow = slot.Workflows[need.Workflow];
            var next = new AttemptKey(slot.Key, need.Workflow, workflow.Attempts + 1);
            if (workflow.State is not (WorkflowState.Waiting or WorkflowState.Ready or WorkflowState.Retrying)
                || (next.Attempt == 1 && slot.Needs.GetFirstPart(need.Workflow) != need.Workflow)
                || starts.Placings.ContainsKey(next) || held.Any(seat => seat.Need.Workflow == need.Workflow))
                continue;
            var notBefore = workflow.State == WorkflowState.Retrying
                ? context.Now + Duration.Longer(workflow.RetryAt - context.Stamp(), Duration.Zero)
                : pauses.FindEnd(next);
            var isReady = isWanted && workflow.State == WorkflowState.Ready && notBefore is null;
            yield return new LaterWork(
                [next.Attempt == 1 ? need : need with { Workers = 1 }], notBefore ?? default, isReady);
        }
    }
}

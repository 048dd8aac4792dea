using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Ready workflows that pause after the workflows that they depend on.</summary>
/// <remarks>A pause counts from the entry that made the workflow ready, so a new primary continues it. Its
/// end is set once, so that a jump of the wall clock does not move it.</remarks>
[Fingerprinted]
internal sealed partial class Pauses(DispatchContext context)
{
    private readonly DeadlineQueue<AttemptKey> _endsAt = new();

    // Ready workflows with a pause, whether it is over or not.
    private readonly SortedKeys<AttemptKey> _known = [];

    public Instant NextDeadline => _endsAt.NextDeadline;

    public int Count => _endsAt.Count;

    public bool IsPaused(AttemptKey attempt) => _endsAt.TryGet(attempt, out _);

    /// <summary>Null unless it pauses now.</summary>
    public Instant? FindEnd(AttemptKey attempt) => _endsAt.TryGet(attempt, out var end) ? end : null;

    /// <summary>When the workflow may start, if it pauses first; else when it became ready.</summary>
    public static WallTime EndOf(SlotRecord slot, int workflow)
    {
        var record = slot.Workflows[workflow];
        return record.Attempts > 0 || slot.Spec.Workflows[workflow].Pause is not { } pause
            ? record.WaitingSince
            : record.WaitingSince + pause;
    }

    /// <summary>The ready workflows of the slot may have changed.</summary>
    public void Follow(SlotRecord slot)
    {
        for (var i = 0; i < slot.Workflows.Count; i++)
        {
            if (slot.Spec.Workflows[i].Pause is not { } pause) continue;
            var (workflow, first) = (slot.Workflows[i], new AttemptKey(slot.Key, i, 1));
            if (workflow is not { State: WorkflowState.Ready, Attempts: 0 })
            {
                _endsAt.Remove(first);
                _known.Remove(first);
            }
            else if (_known.Add(first) && context.EndOf(workflow.WaitingSince, pause) is var end
                && end > context.Now)
            {
                _endsAt.Set(first, end);
            }
        }
    }

    /// <summary>Takes a slot with a workflow whose pause is over.</summary>
    public bool TryTakeEnded(out SlotKey slot)
    {
        var isOver = _endsAt.TryPop(context.Now, out var attempt);
        slot = attempt.Slot;
        return isOver;
    }

    public void CheckInvariants()
    {
        foreach (var paused in _known)
        {
            var workflow = context.Ledger[paused.Slot].Workflows[paused.Workflow];
            Invariant.Holds(workflow.State == WorkflowState.Ready);
        }
    }
}

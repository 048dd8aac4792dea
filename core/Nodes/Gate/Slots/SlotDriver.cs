using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Asks a <see cref="SlotLife"/> for its next action, and has the right part carry it out.</summary>
internal sealed class SlotDriver(
    JobLedger jobs, JobWorks works, SlotPlacer placer, SlotReservations reservations, SlotStarts starts,
    SlotSender sender, SlotLosses losses)
{
    /// <summary>Takes the next action for a slot, and sets when to look at it again.</summary>
    public void Drive(SlotId id, Turn turn)
    {
        works.Timers.Remove(id);
        if (!jobs.TryGet(id.Job, out var job)) return;

        var slot = works.GetSlot(job, id.Slot);
        reservations.EndWaitIfOver(job, turn.Now);
        losses.Watch(slot, turn.Now);
        var action = slot.Life.ChooseAction(job, turn.Now);
        switch (action)
        {
            case SlotAction.None: break;
            case SlotAction.Place: placer.Place(slot, turn); break;
            case SlotAction.Reserve: reservations.Reserve(slot, turn); break;
            case SlotAction.Wait: reservations.Wait(slot, turn); break;
            case SlotAction.ProposeStart:
                if (!starts.TryProposeStart(job, turn)) reservations.Wait(slot, turn);
                break;
            case SlotAction.Start: sender.Start(slot, turn); break;
            case SlotAction.Cancel: sender.Cancel(slot, turn); break;
            default: throw new UnreachableException($"unhandled {action}");
        }
    }

    /// <summary>The datacenter has said whether the reserved slot has its cores.</summary>
    public void OnReserved(LedSlot slot, Turn turn)
    {
        works.NoteChange(slot.Job.Id);
        WakeOthers(slot, turn);
        // A submission is not answered with a wait that a move is about to end.
        if (!reservations.TrySpill(slot, turn)) Drive(slot.Id, turn);
    }

    /// <summary>A datacenter offers its cores to a slot when it hears that the others are ready.</summary>
    public void WakeOthers(LedSlot slot, Turn turn)
    {
        foreach (var other in starts.ListAwaited(slot, turn.Now)) sender.TellOthers(other, turn.Now, turn);
    }

    /// <summary>Once all datacenters have answered, each hears how long the others wait. Until then, it plans
    /// as if they were ready.</summary>
    public void TellWaits(LedgerJob job, Turn turn)
    {
        if (job.Slots.Count == 1 || !works.GetSlots(job).All(slot => slot.Life.IsReserved)) return;
        foreach (var slot in works.GetSlots(job))
            if (starts.EstimateStart(slot, turn.Now) is var at && at > turn.Now)
                sender.TellOthers(slot, at, turn);
    }
}

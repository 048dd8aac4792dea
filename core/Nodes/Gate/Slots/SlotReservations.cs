using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Gets a slot its reservation, and keeps it until the slot starts or moves.</summary>
internal sealed class SlotReservations(
    JobLedger jobs, JobWorks works, JobWithdrawals withdrawals, SlotMoves moves, SlotSender sender,
    DatacenterRouting routing)
{
    /// <summary>How long a datacenter may take to answer if another one can take the slot.</summary>
    private static readonly Duration Patience = Duration.FromSeconds(2);

    public void Reserve(LedSlot slot, Turn turn)
    {
        var since = slot.Life.OnAsking(turn.Now);
        var waited = turn.Now - since;
        // Nothing was started there, so a datacenter that will not answer does not keep the slot.
        var isHopeless = waited >= Patience && !routing.MayAnswer(slot.Datacenter, since, turn.Now);
        if (isHopeless && moves.TryFallBack(slot, turn, forgetsRefusals: waited >= PlacementBackoff.Max))
            return;
        sender.Reserve(slot, turn);
    }

    /// <summary>The job has its place in a queue: whoever submitted it need not wait for its start.</summary>
    public void Wait(LedSlot slot, Turn turn)
    {
        works.Timers.Wait(slot.Id, slot.Life.HeardAt + SlotContact.SilentAfter);
        if (jobs.IsPending(slot.Job) && !withdrawals.IsWithdrawing(slot.Job.Id))
            works.Propose(slot, new JobCommand.SlotWaiting(slot.Key), turn);
    }

    /// <summary>Looks for free cores elsewhere if the slot has none. True if its job moves, or may after a
    /// short wait for bids.</summary>
    public bool TrySpill(LedSlot slot, Turn turn)
    {
        if (slot.Life.Phase is not LifePhase.Queued) return false;
        if (moves.OnQueued(slot.Job, turn) != SpillVerdict.Moving) return false;
        if (slot.Life.Proposed is null) works.Timers.Wait(slot.Id, turn.Now + (SlotSpillover.BidTime * 2));
        return true;
    }

    /// <summary>Stops looking for cores once no slot of the job can use them.</summary>
    public void EndWaitIfOver(LedgerJob job, Instant now)
    {
        if (job.IsEnded || job.IsCancelling || job.Slots.All(slot => slot.Stage != SlotStage.Assigned))
            moves.Forget(job.Id, now);
    }
}

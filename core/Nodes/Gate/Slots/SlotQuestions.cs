using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Calls;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Answers a manager that asks whether its slot is still wanted.</summary>
internal sealed class SlotQuestions(
    NodeReplicas replicas, SlotLookup lookup, JobDeadlines deadlines, JobRetries retries, SlotLosses losses,
    SlotStarts starts, SlotDriver driver, SealKeys keys)
{
    public NodeVerdict OnSlotHeld(NodeId from, Message.SlotHeld held, Turn turn)
    {
        // The manager may ask all gates of the group. Only the leader answers.
        if (!replicas.Leads(held.Slot.Job.Group)) return NodeVerdict.Misdirected;
        if (lookup.FindWantedOrReject(from, held, held.Slot, turn, out var slot) is { } rejection)
            return rejection;

        slot.Life.OnHeard(turn.Now);
        deadlines.Step(new DeadlineInput.SlotHeard(held.Slot, Activity: null), turn.Now);
        // Another gate may lead the group by now, and may have ended the job.
        if (!replicas.HasLease(slot.Group, turn.Now)) return NodeVerdict.Stale;
        if (retries.OnHeld(from, held.Lack, slot, turn) == BudgetVerdict.Moving) return NodeVerdict.Unready;
        if (!keys.TryGet(slot.Job, turn, out var key)) return NodeVerdict.Unready;
        if (!losses.TryConfirm(new SlotQuestion(from, held), slot, turn)) return NodeVerdict.Unready;

        var start = starts.EstimateStart(slot, turn.Now);
        var fence = replicas.FenceOf(slot.Group);
        turn.Send(from, new Message.SlotWanted(held.Slot, fence, held.Boot, held.Question)
        {
            IsStuck = start == Instant.Never,
            OthersIn = start == Instant.Never ? Duration.Zero : start - turn.Now,
            Key = key,
        });
        // The end of a wait has a message of its own.
        if (slot.Life.IsReserved && held.Cores is { Wait.Nanoseconds: > 0 } wait)
            UpdateWait(slot, wait, turn);
        return NodeVerdict.Accepted;
    }

    private void UpdateWait(LedSlot slot, CoreWait wait, Turn turn)
    {
        var before = slot.Life.Phase;
        slot.Life.OnReserved(wait, turn.Now);
        // Another manager leads the datacenter since, and has given the cores to others.
        if (before is LifePhase.Holding) driver.OnReserved(slot, turn);
        else if (before is LifePhase.Queued { HasRoom: false }) driver.WakeOthers(slot, turn);
    }
}

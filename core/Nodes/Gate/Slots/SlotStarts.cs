using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Starts the slots of a job together, because the load of all datacenters must hit the target at
/// the same time.</summary>
internal sealed class SlotStarts(GateConfig config, JobWorks works, DatacenterRouting routing)
{
    /// <summary>Starts the slots that hold their cores. False if they are too few.</summary>
    public bool StartTogether(LedgerJob job, Turn turn)
    {
        if (job.Slots.Count(slot => slot.Stage > SlotStage.Assigned || HasCores(slot)) < job.Terms.MinDcs)
            return false;
        foreach (var slot in job.Slots)
        {
            if (!HasCores(slot) || works.Of(job, slot).Proposed != SlotProposal.None) continue;
            var command = new JobCommand.SlotStarting(slot.KeyIn(job.Id));
            if (!works.Propose(SlotProposal.Start, job, slot, command, turn))
                works.Timers.Wait(new SlotPlace(job.Id, slot.Slot), turn.Now + config.ResendInterval);
        }

        return true;

        bool HasCores(LedgerSlot slot) => slot.Stage == SlotStage.Assigned
            && works.Of(job, slot) is
            { Phase: Phase.Holding, Proposed: not (SlotProposal.Move or SlotProposal.Release) } its
            && !its.IsSilent(turn.Now);
    }

    /// <summary>When enough other slots expect cores for this one to start. Never if they have no
    /// workers.</summary>
    public Instant OthersAt(LedgerJob job, LedgerSlot slot, Instant now) => job.Terms.MinDcs == 1
        ? now
        : job.Slots.Where(other => other != slot)
            .Select(other => Instant.Later(CoresAt(job, other, now), now))
            .Append(now).Order().ElementAt(job.Terms.MinDcs - 1);

    private Instant CoresAt(LedgerJob job, LedgerSlot slot, Instant now) => slot.Stage switch
    {
        > SlotStage.Assigned => now,
        SlotStage.Assigned when !routing.IsGone(slot.Datacenter, now) =>
            (works.Of(job, slot).Phase as Phase.Queued)?.CoresAt ?? now,
        _ => Instant.Never,
    };
}

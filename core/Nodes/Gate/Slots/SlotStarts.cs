using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Starts the slots of a job together, because the load of all datacenters must hit the target at
/// the same time.</summary>
internal sealed class SlotStarts(GateConfig config, JobWorks works, DatacenterRouting routing)
{
    /// <summary>Proposes to start the slots that hold their cores. False if they are too few.</summary>
    public bool TryProposeStart(LedgerJob job, Turn turn)
    {
        var ready = works.GetSlots(job).Where(slot => slot.Life.CanStart(turn.Now)).ToList();
        var started = job.Slots.Count(slot => slot.Stage > SlotStage.Assigned);
        if (ready.Count + started < job.Terms.MinDcs) return false;

        foreach (var slot in ready.Where(slot => slot.Life.Proposed is null))
            if (!works.Propose(slot, new JobCommand.SlotStarting(slot.Key), turn))
                works.Timers.Wait(slot.Id, turn.Now + config.ResendInterval);
        return true;
    }

    /// <summary>The other slots that wait for cores, and could start with this one if they had them.
    /// </summary>
    public IEnumerable<LedSlot> ListAwaited(LedSlot slot, Instant now) =>
        slot.Job.Slots.Count > 1 && slot.Life.Phase is LifePhase.Holding or LifePhase.Queued { HasRoom: true }
            ? works.GetSlots(slot.Job).Where(other => other.Id != slot.Id
                && other.Life is { Phase: LifePhase.Queued, Proposed: null }
                && EstimateStart(other, now) <= now)
            : [];

    /// <summary>When enough other slots expect cores for this one to start; never if they have no
    /// workers.</summary>
    public Instant EstimateStart(LedSlot slot, Instant now)
    {
        if (slot.Stored.Stage != SlotStage.Assigned || slot.Job.Terms.MinDcs == 1) return now;
        return works.GetSlots(slot.Job)
            .Select(one => one.Id == slot.Id ? now : Instant.Later(EstimateCores(one, now), now))
            .Order().ElementAt(slot.Job.Terms.MinDcs - 1);
    }

    private Instant EstimateCores(LedSlot slot, Instant now) => slot.Stored.Stage switch
    {
        > SlotStage.Assigned => now,
        SlotStage.Assigned when !routing.IsGone(slot.Datacenter, now) =>
            slot.Life.Phase is LifePhase.Queued { HasRoom: false } queued ? queued.CoresAt : now,
        _ => Instant.Never,
    };
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Finds the slot that a manager's message is about, or rejects the message.</summary>
/// <remarks>A rejection is <c>Duplicate</c> if the slot's result is known, and <c>Stale</c> if the slot has
/// moved on or is not wanted.</remarks>
internal sealed class SlotLookup(
    Topology topology, JobLedger jobs, NodeReplicas replicas, JobWorks works, LedJobs led)
{
    /// <summary>For a message that says that the manager goes on with the slot. If it must not, the manager
    /// is told so.</summary>
    /// <returns>The rejection; null if the slot is found.</returns>
    public NodeVerdict? FindWantedOrReject(
        NodeId from, Message message, SlotKey key, Turn turn, out LedSlot slot)
    {
        slot = default;
        var rejection = Check(from, message, key, turn);
        if (rejection is null && jobs[key.Job].Slots[key.Slot].Stage == SlotStage.Lost)
            rejection = NodeVerdict.Stale;
        if (rejection == NodeVerdict.Duplicate) Acknowledge(from, key, turn);
        if (rejection == NodeVerdict.Stale) Cancel(from, key, "the slot was placed again", turn);
        if (rejection is not null) return rejection;

        var job = jobs[key.Job];
        // A slot with a timer is being cancelled already.
        if (job.IsEnded && !works.Timers.Has(new SlotId(key.Job, key.Slot)))
            Cancel(from, key, SlotSender.DescribeCancellation(job), turn);
        if (job.IsEnded || job.IsCancelling) return NodeVerdict.Stale;

        // A disk must not keep load running that a user has cancelled.
        if (works.GetOrAdd(job).IsProposed(JobEntry.Cancel) && !replicas.HasSpace(key.Job.Group))
            Cancel(from, key, SlotSender.DescribeCancellation(job), turn);
        slot = works.GetSlot(job, key.Slot);
        return null;
    }

    /// <summary>For a message that also counts during a cancellation, after a loss and after the job's end.
    /// </summary>
    /// <returns>The rejection; null if the slot is found.</returns>
    public NodeVerdict? FindOrReject(NodeId from, Message message, SlotKey key, Turn turn, out LedSlot slot)
    {
        var rejection = Check(from, message, key, turn);
        slot = rejection is null ? works.GetSlot(jobs[key.Job], key.Slot) : default;
        return rejection;
    }

    /// <summary>Lets the manager forget the slot's result.</summary>
    public void Acknowledge(NodeId manager, SlotKey slot, Turn turn) =>
        turn.Send(manager, new Message.SlotResultCommitted(slot, replicas.FenceOf(slot.Job.Group)));

    private void Cancel(NodeId manager, SlotKey slot, string reason, Turn turn) =>
        turn.Send(manager, new Message.CancelSlot(slot, replicas.FenceOf(slot.Job.Group), reason));

    private NodeVerdict? Check(NodeId from, Message message, SlotKey key, Turn turn)
    {
        var group = key.Job.Group;
        // Only the group's leader knows the current state.
        if (!replicas.Leads(group)) return turn.Ignore(from, message, NodeVerdict.Misdirected);
        if (key.Job.Op < 1 || key.Job.Op > jobs.AppliedOp(group))
            return turn.Ignore(from, message, NodeVerdict.Unknown);
        if (!topology.Datacenters.Any(datacenter => datacenter.Managers.Contains(from)))
            return turn.Ignore(from, message, NodeVerdict.Unknown);
        if (!jobs.TryGet(key.Job, out var job)) return turn.Ignore(from, message, NodeVerdict.Stale);
        var slot = job.Slot(key.Slot);
        if (slot is null || key.Epoch > slot.Epoch) return turn.Ignore(from, message, NodeVerdict.Unknown);

        led.Adopt(job, turn.Now);
        if (key.Epoch < slot.Epoch || slot.Stage == SlotStage.Unassigned)
            return turn.Ignore(from, message, NodeVerdict.Stale);
        if (topology.Datacenter(slot.Datacenter)?.Managers.Contains(from) != true)
            return turn.Ignore(from, message, NodeVerdict.Refused);
        return slot.IsOpen || slot.Stage == SlotStage.Lost ? null : NodeVerdict.Duplicate;
    }
}

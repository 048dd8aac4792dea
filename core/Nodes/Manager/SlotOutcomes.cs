using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Sends the outcomes of ended slots until a gate confirms that they are committed.</summary>
[Fingerprinted]
internal sealed partial class SlotOutcomes(
    DispatchContext context, SlotContacts contacts, ProgressTimes progress, SlotLessons lessons)
{
    // When to send each outcome again.
    private readonly DeadlineQueue<SlotKey> _sendAt = new();
    private readonly ProposedFences _forgetting = new();

    public Instant NextDeadline => _sendAt.NextDeadline;

    /// <summary>Continues with the outcomes of the ledger.</summary>
    public void Start()
    {
        foreach (var slot in context.Ledger.Slots)
            if (slot.Outcome is not null) _sendAt.Set(slot.Key, context.Now);
    }

    /// <summary>The slot has just ended.</summary>
    public void End(SlotKey key, SlotOutcome outcome)
    {
        context.Tell(new TelemetryEvent.SlotEnded(key, context.Datacenter, outcome.State));
        progress.End(key);
        contacts.End(key);
        Send(key);
    }

    /// <summary>Sends a slot's outcome to the gate that last commanded the job.</summary>
    public void Send(SlotKey key) =>
        Send(key, [context.Ledger.GateOf(key.Job)], context.Config.ResendInterval);

    /// <summary>Sends the outcomes that are due to all gates of their groups, because the gate that commanded
    /// the job may no longer lead.</summary>
    // An outcome may be large, so it does not go to all of them often.
    public void SendDue()
    {
        while (_sendAt.TryPop(context.Now, out var key))
        {
            var gates = context.Topology.ReplicasOfGroup(key.Job.Group);
            JobScope.Run(key.Job, () => Send(key, gates, context.Config.ResendInterval * 4));
        }
    }

    /// <summary>A gate has the outcome on disk, so the ledger may forget the slot.</summary>
    public NodeVerdict OnResultCommitted(Message.SlotResultCommitted committed)
    {
        if (context.Ledger.Find(committed.Slot) is not { } slot) return NodeVerdict.Unknown;
        if (slot.Outcome is null) return NodeVerdict.Refused;
        if (_forgetting.Contains(committed.Slot)) return NodeVerdict.Duplicate;

        if (!context.Propose(new DispatchCommand.SlotForgotten(committed.Slot, committed.Fence)))
            return NodeVerdict.Overloaded;
        _forgetting.Add(committed.Slot, committed.Fence);
        return NodeVerdict.Accepted;
    }

    public void OnSlotForgotten(DispatchCommand.SlotForgotten forgotten)
    {
        _forgetting.Commit(forgotten.Slot, forgotten.Fence);
        if (context.Ledger.Find(forgotten.Slot) is null) _sendAt.Remove(forgotten.Slot);
    }

    public void CheckInvariants()
    {
        foreach (var slot in context.Ledger.Slots)
            if (slot.Outcome is not null) Invariant.Holds(_sendAt.TryGet(slot.Key, out _));
    }

    private void Send(SlotKey key, IReadOnlyList<NodeId> gates, Duration again)
    {
        if (context.Ledger.Find(key) is not { Outcome: { } outcome } slot) return;
        var message = new Message.SlotFinished(key, PooledParts.Of(slot.Spec, outcome))
        {
            Held = lessons.GetHeld(slot),
            Requests = lessons.ListRequests(slot, outcome),
        };
        foreach (var gate in gates) context.Send(gate, message);
        _sendAt.Set(key, context.Now + again);
    }
}

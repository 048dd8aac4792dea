using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Sends the outcomes of ended slots until a gate confirms that they are committed.</summary>
[Fingerprinted]
internal sealed partial class SlotOutcomes(
    DispatchContext context, SlotContacts contacts, ProgressTimes progress)
{
    // When to send each outcome again.
    private readonly DeadlineQueue<SlotKey> _sendAt = new();
    private readonly ProposedFences _forgetting = new();

    // For how long each slot has waited for this datacenter's ledger.
    private readonly SortedMap<SlotKey, Duration> _delays = [];

    public Instant NextDeadline => _sendAt.NextDeadline;

    /// <summary>Continues with the outcomes of the ledger.</summary>
    public void Start()
    {
        foreach (var slot in context.Ledger.Slots)
            if (slot.Outcome is not null) _sendAt.Set(slot.Key, context.Now);
    }

    /// <summary>Counts the time of the four commits that every slot waits for: its reservation, its start,
    /// its first attempt and its end. Gates learn that as the datacenter's delay (AD-45).</summary>
    /// <param name="proposed">The stamp of an entry that the ledger has accepted.</param>
    public void CountDelay(DispatchCommand command, WallTime proposed)
    {
        SlotKey? key = command switch
        {
            DispatchCommand.SlotReserved reserved => reserved.Slot,
            DispatchCommand.SlotStarted started => started.Slot,
            DispatchCommand.AttemptStarted { Attempt: var first } when IsFirst(first) => first.Slot,
            DispatchCommand.AttemptEnded { Attempt.Slot: var slot }
                when context.Ledger[slot].Outcome is not null => slot,
            _ => null,
        };
        if (key is not { } known) return;
        var before = command is DispatchCommand.SlotReserved ? default : _delays.GetValueOrDefault(known);
        _delays[known] = before + Duration.Longer(context.Stamp() - proposed, Duration.Zero);
        // Many entries can make the ledger drop a slot.
        if (_delays.Count <= 2 * context.Ledger.SlotCount) return;
        foreach (var gone in _delays.Keys.Where(one => context.Ledger.Find(one) is null).ToList())
            _delays.Remove(gone);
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

    // Its parts start with it.
    private bool IsFirst(AttemptKey attempt) => attempt.Attempt == 1
        && context.Ledger[attempt.Slot].Workflows.Count(workflow => workflow.Attempts > 0)
        <= context.Ledger.SpecOf(attempt).Part.Count;

    private void Send(SlotKey key, IReadOnlyList<NodeId> gates, Duration again)
    {
        if (context.Ledger.Find(key) is not { Outcome: { } outcome } slot) return;
        var age = context.Stamp() - slot.ReservedAt;
        var held = Duration.Longer(Duration.Zero, age - _delays.GetValueOrDefault(key));
        var message = new Message.SlotFinished(key, PooledParts.Of(slot.Spec, outcome)) { Held = held };
        foreach (var gate in gates) context.Send(gate, message);
        _sendAt.Set(key, context.Now + again);
    }
}

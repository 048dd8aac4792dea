using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <content>Stops the load of the datacenter when this manager's host asks for it.</content>
public sealed partial class ManagerNode
{
    // Until when this backup's ledger counts as current, after it last heard the primary.
    private Instant _followsUntil = Instant.Zero;

    private NodeId Leader => _replicas.Groups.Single().Primary;

    private NodeVerdict OnLoadStop(long requestId)
    {
        // Waiting slots go first, or they would get the cores. The after steps of a job are no load.
        var running = Ledger.Reserved.Reverse().Where(slot => !slot.Spec.Workflows[0].IsAfter)
            .Concat(Ledger.Slots.Where(slot => slot is { IsStarted: true, Outcome: null })).ToList();
        var reason = LoadStop.ReasonOn(Id);
        foreach (var slot in running.Where(slot => slot.CancelReason is null).Select(slot => slot.Key))
        {
            if (_primary is not null) _primary.Stop(slot, reason);
            else if (Leader != Id) _turn.Send(Leader, new Message.CancelSlot(slot, 0, reason));
        }

        var isCurrent = _primary?.Context.HasLease ?? _turn.Now < _followsUntil;
        var rest = isCurrent
            ? DrainRest.Of(running.Count, "job").Reason
            : $"it reaches no leader of {_datacenter}";
        if (rest != "" && _replicas.FindDiskTrouble(DispatchGroup) is { } trouble)
            rest = $"it cannot confirm the stop, because {trouble}";
        _turn.Outbox.Emit(LoadStop.Answer(requestId, Id, rest));
        return NodeVerdict.Accepted;
    }

    /// <summary>A backup passes on what its host has asked for.</summary>
    private NodeVerdict OnPeerStop(Message.CancelSlot cancel) =>
        _primary?.Stop(cancel.Slot, cancel.Reason) ?? NodeVerdict.Misdirected;

    private bool IsManager(NodeId node) => _managers.Contains(node);

    private void NoteHeard(NodeId manager)
    {
        if (manager == Leader) _followsUntil = _turn.Now + _config.ReplicaTimes.SuspectAfter;
    }
}

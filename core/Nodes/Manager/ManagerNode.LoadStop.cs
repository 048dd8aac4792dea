using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <content>Stops the load of the datacenter when a manager's host asks for it.</content>
public sealed partial class ManagerNode
{
    // A backup's ledger can lack jobs, so it repeats only what the leader has just answered.
    private (Instant AskedAt, string Left)? _leaderSaid;

    // When the running command first asked the leader. An answer to an earlier one proves nothing.
    private Instant? _asksSince;

    private NodeId Leader => _replicas.Groups.Single().Primary;

    private NodeVerdict OnLoadStop(NodeInput.ClientRequested asked)
    {
        var rest = _primary is null ? PassOnLoadStop(asked.Request) : StopLoad(_primary, Id);
        if (rest != "" && _replicas.FindDiskTrouble(DispatchGroup) is { } trouble)
            rest = $"it cannot confirm the stop, because {trouble}";
        _turn.Outbox.Emit(LoadStop.Answer(asked.RequestId, Id, rest));
        return NodeVerdict.Accepted;
    }

    /// <summary>Returns what may still run.</summary>
    /// <param name="host">The manager on whose host the command runs.</param>
    private string StopLoad(DispatchPrimary primary, NodeId host)
    {
        var running = ListLoads();
        foreach (var slot in running.Where(slot => slot.CancelReason is null))
            primary.Stop(slot.Key, LoadStop.ReasonOn(host));
        return primary.Context.HasLease ? DrainRest.Of(running.Count, "job").Reason : LoadStop.Unconfirmed;
    }

    private string PassOnLoadStop(ClientRequest request)
    {
        var rest = _leaderSaid is { } said && _turn.Now - said.AskedAt < _config.ReplicaTimes.SuspectAfter
            ? said.Left
            : LoadStop.Unconfirmed;
        if (rest == "") (_leaderSaid, _asksSince) = (null, null);
        if (rest == "" || Leader == Id) return rest;

        _asksSince ??= _turn.Now;
        _turn.Send(Leader, new Message.ClientCall(_turn.Now.Nanoseconds, Hops: 1, request));
        // A leader of release 0.9.0 or older understands only this, and confirms nothing.
        foreach (var slot in ListLoads().Where(slot => slot.CancelReason is null))
            _turn.Send(Leader, new Message.CancelSlot(slot.Key, 0, LoadStop.ReasonOn(Id)));
        return rest;
    }

    // Waiting slots go first, or they would get the cores. The after steps of a job are no load.
    private List<SlotRecord> ListLoads() =>
    [
        .. Ledger.Reserved.Reverse().Where(slot => !slot.Spec.Workflows[0].IsAfter),
        .. Ledger.Slots.Where(slot => slot is { IsStarted: true, Outcome: null }),
    ];

    private NodeVerdict OnPeerLoadStop(NodeId from, Message.ClientCall call)
    {
        if (_primary is null) return NodeVerdict.Misdirected;
        _turn.Send(from, new Message.ClientAnswer(call.CallId, LoadStop.Tell(Id, StopLoad(_primary, from))));
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnLeaderAnswered(Message.ClientAnswer answer)
    {
        var askedAt = new Instant(answer.CallId);
        var isNews = askedAt >= (_leaderSaid?.AskedAt ?? _asksSince) && askedAt <= _turn.Now;
        if (!isNews) return NodeVerdict.Duplicate;
        _leaderSaid = (askedAt, LoadStop.RestIn(answer.Response));
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnPeerStop(Message.CancelSlot cancel) =>
        _primary?.Stop(cancel.Slot, cancel.Reason) ?? NodeVerdict.Misdirected;

    private bool IsManager(NodeId node) => _managers.Contains(node);
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <content>Stops the load of the datacenter when a manager's host asks for it.</content>
public sealed partial class ManagerNode
{
    // A backup's ledger can lack jobs, so the leader answers each request. The time names the question.
    private (long RequestId, Instant At)? _askedLeader;

    private NodeId Leader => _replicas.Groups.Single().Primary;

    private Instant LeaderAnswersBy =>
        _askedLeader is { } asked ? asked.At + _config.ReplicaTimes.HeartbeatInterval * 2 : Instant.Never;

    private NodeVerdict OnLoadStop(NodeInput.ClientRequested asked)
    {
        if (_primary is not null) AnswerLoadStop(asked.RequestId, StopLoad(_primary, Id));
        else AskLeader(asked);
        return NodeVerdict.Accepted;
    }

    private void AnswerLoadStop(long requestId, string rest)
    {
        if (rest != "" && _replicas.FindDiskTrouble(DispatchGroup) is { } trouble)
            rest = $"it cannot confirm the stop, because {trouble}";
        _turn.Outbox.Emit(LoadStop.Answer(requestId, Id, rest));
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

    private void AskLeader(NodeInput.ClientRequested asked)
    {
        StopWaitingForLeader(LoadStop.Unconfirmed);
        _askedLeader = (asked.RequestId, _turn.Now);
        if (Leader == Id) return;
        _turn.Send(Leader, new Message.ClientCall(_turn.Now.Nanoseconds, Hops: 1, asked.Request));
    }

    private void StopWaitingForLeader(string rest)
    {
        if (_askedLeader is { } asked) AnswerLoadStop(asked.RequestId, rest);
        _askedLeader = null;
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
        if (answer.CallId != _askedLeader?.At.Nanoseconds) return NodeVerdict.Duplicate;
        StopWaitingForLeader(LoadStop.RestIn(answer.Response));
        return NodeVerdict.Accepted;
    }

    private bool IsManager(NodeId node) => _managers.Contains(node);
}

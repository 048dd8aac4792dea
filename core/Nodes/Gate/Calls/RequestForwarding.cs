using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Calls;

/// <summary>Forwards requests to the gate that leads the ledger group, or keeps them until there is
/// one.</summary>
[Fingerprinted]
internal sealed partial class RequestForwarding(
    NodeId self, Topology topology, GateConfig config, NodeReplicas replicas, GateLoad load)
{
    /// <summary>How many gates a request may pass. During a view change, two gates may each take the other
    /// for the leader.</summary>
    public const int HopsMax = 3;

    [NotInFingerprint("follows from the topology")]
    private readonly IReadOnlyList<NodeId>[] _members =
        [.. Enumerable.Range(0, topology.LedgerGroups).Select(topology.ReplicasOfGroup)];

    // Which member to ask first, for groups that this gate does not keep.
    private readonly int[] _guesses = new int[topology.LedgerGroups];
    private readonly ForwardedCalls _calls = new();
    private readonly PostponedRequests _postponed = new(config.ResendInterval);
    private long _nextCallId;

    /// <summary>Requests that wait for another gate.</summary>
    public int Count => _calls.Count + _postponed.Count;

    /// <summary>Submissions that another gate was asked to take.</summary>
    public int Submissions => _calls.Submissions;

    /// <summary>The other gates that keep ledger groups.</summary>
    public IReadOnlyList<NodeId> OtherMembers =>
        [.. _members.SelectMany(members => members).Where(gate => gate != self).Distinct().Order()];

    public Instant NextDeadline => Instant.Sooner(_calls.NextDeadline, _postponed.NextDeadline);

    private string WhyNobodyLed => string.Join(
        "; ", replicas.DiskAdvice.Prepend($"no gate led the ledger group for {config.ForwardDeadline}"));

    /// <summary>Call ids must be unique across restarts.</summary>
    public void Start(ulong seed, BootId boot) =>
        _nextCallId = (long)(Rng.Draw(seed, "call-ids", self.Name, boot.Value) >> 2);

    /// <summary>The leader of a group, as far as this gate knows.</summary>
    public NodeId LeaderOf(int group) =>
        replicas.LeaderOf(group) ?? _members[group][_guesses[group] % _members[group].Count];

    /// <summary>Forwards a request to the group's leader, or waits until there is one.</summary>
    public NodeVerdict Pass(Asked asked, int group, Turn turn)
    {
        var leader = LeaderOf(group);
        if (leader == self) return Postpone(asked, turn);
        if (asked.Hops >= HopsMax)
            return turn.TurnAway(asked, $"{asked.Hops} gates passed it on and none could answer");
        if (!load.HasRoomFor(asked.Request)) return turn.TurnAway(asked, Refusals.TooManyRequests);

        Call(asked, leader, null, turn);
        return NodeVerdict.Misdirected;
    }

    /// <summary>Waits until a gate is known that can answer.</summary>
    public NodeVerdict Postpone(Asked asked, Turn turn)
    {
        if (!load.HasRoomFor(asked.Request)) return turn.TurnAway(asked, Refusals.TooManyRequests);
        _postponed.Add(asked, turn.Now);
        return NodeVerdict.Accepted;
    }

    /// <summary>Asks other gates for their parts of an answer.</summary>
    public NodeVerdict Ask(IReadOnlyList<NodeId> others, ClientRequest part, Gather gather, Turn turn)
    {
        if (gather.IsComplete) Conclude(gather, turn);
        var asked = gather.Request with { Request = part };
        foreach (var gate in others) Call(asked, gate, gather, turn);
        return NodeVerdict.Accepted;
    }

    /// <summary>Whether waiting requests should be tried again.</summary>
    public bool TakeRetry(Instant now) => replicas.TakeLeadershipNews() || _postponed.IsRetryDue(now);

    /// <summary>Takes the requests that wait for a leader.</summary>
    public IReadOnlyList<Asked> TakePostponed() => _postponed.TakeAll();

    /// <summary>Takes the requests that were sent to a gate that no longer leads.</summary>
    public IReadOnlyList<Asked> TakeAstray() => _calls.TakeRepeatable(call =>
        GroupOf(call.Asked.Request) is { } group && LeaderOf(group) != call.To);

    /// <summary>Takes the answer of another gate. Returns the call, unless it was a part of an
    /// answer.</summary>
    public NodeVerdict Take(NodeId from, Message.ClientAnswer answer, Turn turn, out ForwardedCall? call)
    {
        call = null;
        if (!_calls.TryTake(answer.CallId, from, out var taken)) return NodeVerdict.Stale;
        if (taken.Gather is not { } gather)
        {
            call = taken;
            return NodeVerdict.Accepted;
        }

        if (gather.IsComplete) return NodeVerdict.Stale;
        gather.Take(from, answer.Response);
        if (gather.IsComplete) Conclude(gather, turn);
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnSendFailed(NodeInput.SendFailed failed, Turn turn)
    {
        if (failed.Message is not Message.ClientCall sent) return NodeVerdict.Unknown;
        if (!_calls.TryTake(sent.CallId, failed.Peer, out var call)) return NodeVerdict.Stale;
        if (GroupOf(call.Asked.Request) is { } group) Doubt(group, failed.Peer);
        if (call.Gather is not null) Abandon(call, $"{failed.Peer} cannot be reached", turn);
        else Postpone(call.Asked, turn);
        return NodeVerdict.Accepted;
    }

    /// <summary>Repeats only what is safe to repeat. Waits a moment, because a request sent at once may be
    /// lost again.</summary>
    public void OnPeerLost(NodeId peer, Turn turn)
    {
        foreach (var asked in _calls.TakeRepeatable(call => call.To == peer)) Postpone(asked, turn);
    }

    public void FireDue(Turn turn)
    {
        while (_calls.TryPop(turn.Now, out var call))
            Abandon(call, $"{call.To} did not answer within {config.ForwardDeadline}", turn);
        while (_postponed.TryPop(turn.Now, out var request)) turn.TurnAway(request, WhyNobodyLed);
    }

    /// <summary>This gate stops: answers everybody who waits for another gate.</summary>
    public void Stop(Turn turn)
    {
        while (_calls.TryPop(Instant.Never, out var call))
        {
            if (call.Gather is null) Abandon(call, Refusals.Stopping, turn);
            // A partial answer would blame the gates that had no time to answer.
            else if (call.Gather.Miss(call.To)) turn.TurnAway(call.Gather.Request, Refusals.Stopping);
        }

        while (_postponed.TryPop(Instant.Never, out var request)) turn.TurnAway(request, Refusals.Stopping);
    }

    public void CheckInvariants()
    {
        _calls.CheckInvariants();
        _postponed.CheckInvariants();
    }

    private void Call(Asked asked, NodeId to, Gather? gather, Turn turn)
    {
        var forwarded = CancelApproval.ChooseForwarded(asked.Request);
        var call = new Message.ClientCall(_nextCallId++, asked.Hops + 1, forwarded);
        var until = asked.Until + asked.Request switch
        {
            ClientRequest.WatchJob => config.WatchDeadline,
            ClientRequest.SubmitJob => config.Idempotency.PendingWaitTimeout,
            _ => Duration.Zero,
        };
        _calls.Add(new ForwardedCall(asked, to, call, gather), until);
        turn.Send(to, call);
    }

    /// <summary>Stops waiting for another gate and answers the request accordingly.</summary>
    private void Abandon(ForwardedCall call, string reason, Turn turn)
    {
        if (call.Gather is { } gather)
        {
            if (gather.Miss(call.To)) Conclude(gather, turn);
            return;
        }

        if (GroupOf(call.Asked.Request) is { } group) Doubt(group, call.To);
        ClientResponse response = call.Call.Request switch
        {
            ClientRequest.SubmitJob or ClientRequest.CancelJob => new ClientResponse.OutcomeUnknown(reason),
            ClientRequest.GetJob or ClientRequest.ExplainJob or ClientRequest.WatchJob
                or ClientRequest.ListJobs or ClientRequest.GetCluster or ClientRequest.PreviewRoute
                or ClientRequest.KeepFile or ClientRequest.FindFile =>
                new ClientResponse.Unavailable(reason, Refusals.RetryAfter),
            _ => throw new UnreachableException($"unhandled {call.Asked.Request}"),
        };
        turn.Answer(call.Asked.Caller, response);
    }

    /// <summary>Answers when all parts are there. Asks for a list again while a group changes its
    /// leader.</summary>
    private void Conclude(Gather gather, Turn turn)
    {
        if (gather.IsFinal) turn.Answer(gather.Request.Caller, gather.Result);
        else Postpone(gather.Request, turn);
    }

    /// <summary>If this gate does not keep the group, it asks another member next.</summary>
    private void Doubt(int group, NodeId silent)
    {
        if (LeaderOf(group) == silent) _guesses[group]++;
    }

    private int? GroupOf(ClientRequest request) => request is ClientRequest.SubmitJob { Key: { } key }
        ? topology.GroupOfKey(key)
        : Subjects.FindJob(request)?.Group;
}

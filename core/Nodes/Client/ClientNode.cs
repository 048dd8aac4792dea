using System.Diagnostics;
using Hyperscale.Det.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Client;

/// <summary>Asks gates for the clients of its process. It repeats a request only if that is safe.</summary>
/// <remarks>Reads, cancellations and submissions with a key can be repeated: they go to one gate after
/// another until the time is up. A submission without a key is repeated only if it was certainly not carried
/// out: it never left this host, or a gate said so. Otherwise the client is told that the outcome is
/// unknown.</remarks>
public sealed class ClientNode(NodeId id, Topology topology, ClientConfig config) : INode
{
    /// <summary>How often the backoff can double: up to a million times the shortest one.</summary>
    private const int DoublingsMax = 20;

    private readonly SortedMap<long, PendingRequest> _pending = [];
    [NotInFingerprint("follows from _pending")]
    private readonly SortedMap<long, long> _requestOfCall = [];
    private readonly DeadlineQueue<long> _deadlines = new();

    // The gate that has the first pieces of a file. No other gate can take the next one.
    private readonly SortedMap<FileId, int> _gateOfFile = [];
    private Rng _rng = new(0);
    private long _nextCallId;

    public NodeId Id { get; } = id;

    /// <inheritdoc/>
    public Instant NextDeadline => _deadlines.NextDeadline;

    /// <summary>Requests that have no answer so far.</summary>
    public int Pending => _pending.Count;

    /// <inheritdoc/>
    public NodeVerdict Step(NodeInput input, Instant now, Outbox<NodeEffect> outbox)
    {
        var turn = new Turn(now, outbox);
        var verdict = input switch
        {
            NodeInput.Started started => OnStarted(started),
            NodeInput.ClientRequested asked => OnClientRequested(asked, turn),
            NodeInput.Received { Message: Message.ClientAnswer answer } received =>
                OnClientAnswer(received.From, answer, turn),
            NodeInput.Received received =>
                turn.Ignore(received.From, received.Message, NodeVerdict.Misdirected),
            NodeInput.SendFailed failed => OnSendFailed(failed, turn),
            NodeInput.PeerLost lost => OnPeerLost(lost.Peer, turn),
            NodeInput.Tick => NodeVerdict.Accepted,
            NodeInput.Shutdown => OnShutdown(turn),
            NodeInput.Durable or NodeInput.SnapshotDurable or NodeInput.DiskSpaceChanged
                or NodeInput.StopAsked or NodeInput.FileUsed or NodeInput.WorkloadReported
                or NodeInput.WorkloadExited or NodeInput.ResourcesSampled => NodeVerdict.Misdirected,
            _ => throw new UnreachableException($"unhandled {input}"),
        };
        while (_deadlines.TryPop(now, out var requestId)) OnDue(_pending[requestId], turn);
        return verdict;
    }

    /// <inheritdoc/>
    public void CheckInvariants()
    {
        Invariant.Holds(_pending.Count <= config.PendingMax);
        Invariant.Holds(_gateOfFile.Count <= config.PendingMax);
        Invariant.Holds(_deadlines.Count == _pending.Count);
        Invariant.Holds(_requestOfCall.Count == _pending.Values.Count(request => request.Call is not null));
        foreach (var (requestId, request) in _pending)
        {
            Invariant.Holds(request.RequestId == requestId);
            Invariant.Holds(request.Call is null || _requestOfCall[request.Call.CallId] == requestId);
            Invariant.Holds(_deadlines.TryGet(requestId, out var due) && due <= request.GiveUpAt);
        }
    }

    /// <inheritdoc/>
    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(Id);
        foreach (var request in _pending.Values)
        {
            fingerprint.Add(request.RequestId);
            fingerprint.Add(request.Request.GetType().Name);
            fingerprint.Add(request.GiveUpAt);
            fingerprint.Add((long)request.Gate);
            fingerprint.Add((long)request.Tries);
            fingerprint.Add(request.Call?.CallId ?? -1);
            fingerprint.Add(request.MayBeDone);
            fingerprint.Add(request.LastFault?.Reason);
        }

        foreach (var (file, gate) in _gateOfFile)
        {
            file.AddTo(ref fingerprint);
            fingerprint.Add((long)gate);
        }

        _deadlines.AddTo(ref fingerprint, requestId => (ulong)requestId);
        _rng.AddTo(ref fingerprint);
        fingerprint.Add(_nextCallId);
    }

    private NodeVerdict OnStarted(NodeInput.Started started)
    {
        _rng = Rng.Stream(started.Seed, "client", Id.Name);
        // Call ids must be unique across restarts.
        _nextCallId = (long)(Rng.Draw(started.Seed, "call-ids", Id.Name, started.Boot.Value) >> 2);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnClientRequested(NodeInput.ClientRequested asked, Turn turn)
    {
        if (topology.Gates.Count == 0) return TurnAway(asked, "no gate is configured", turn);
        if (_pending.Count >= config.PendingMax)
            return TurnAway(asked, $"{config.PendingMax} requests are open, the maximum", turn);
        Invariant.Holds(!_pending.ContainsKey(asked.RequestId));

        var request = new PendingRequest(
            asked.RequestId, asked.Request, turn.Now + config.GiveUpOf(asked.Request))
        {
            Gate = asked.Request is ClientRequest.KeepFile keep && _gateOfFile.Remove(keep.File, out var gate)
                ? gate
                : (int)_rng.Below(topology.Gates.Count),
        };
        _pending.Add(asked.RequestId, request);
        Call(request, turn);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnClientAnswer(NodeId from, Message.ClientAnswer answer, Turn turn)
    {
        if (!_requestOfCall.TryGetValue(answer.CallId, out var requestId)) return NodeVerdict.Stale;
        var request = _pending[requestId];
        if (topology.Gates[request.Gate] != from) return turn.Ignore(from, answer, NodeVerdict.Unknown);

        EndCall(request);
        switch (answer.Response)
        {
            case ClientResponse.Unavailable unavailable:
                request.LastFault = unavailable;
                Retry(request, unavailable.RetryAfter, turn);
                break;
            case ClientResponse.Pending pending:
                request.MayBeDone = true;
                Retry(request, pending.RetryAfter, turn);
                break;
            case ClientResponse.OutcomeUnknown when IsRepeatable(request.Request):
                request.MayBeDone = true;
                Retry(request, Duration.Zero, turn);
                break;
            case ClientResponse.FileHeld { IsKept: false }
                when request.Request is ClientRequest.KeepFile keep:
                // Only abandoned uploads fill the table.
                if (_gateOfFile.Count == config.PendingMax) _gateOfFile.Clear();
                _gateOfFile[keep.File] = request.Gate;
                Finish(request, answer.Response, turn);
                break;
            default:
                Finish(request, answer.Response, turn);
                break;
        }

        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnSendFailed(NodeInput.SendFailed failed, Turn turn)
    {
        if (failed.Message is not Message.ClientCall call) return NodeVerdict.Unknown;
        if (!_requestOfCall.TryGetValue(call.CallId, out var requestId)) return NodeVerdict.Stale;

        var request = _pending[requestId];
        EndCall(request);
        request.LastFault = new ClientResponse.Unavailable($"{failed.Peer} cannot be reached", Duration.Zero);
        Retry(request, Duration.Zero, turn);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnPeerLost(NodeId peer, Turn turn)
    {
        // The answer to a submission without a key may still come over another connection: keep waiting for
        // it.
        var lost = _pending.Values
            .Where(request => request.Call is not null && topology.Gates[request.Gate] == peer)
            .Where(request => IsRepeatable(request.Request))
            .ToList();
        foreach (var request in lost) RetryUnanswered(request, turn);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnShutdown(Turn turn)
    {
        foreach (var request in _pending.Values.ToList()) GiveUp(request, turn);
        return NodeVerdict.Accepted;
    }

    /// <summary>A wait is over: for an answer, for the next try, or for the whole request.</summary>
    private void OnDue(PendingRequest request, Turn turn)
    {
        if (request.Call is null && turn.Now < request.GiveUpAt)
        {
            Call(request, turn);
            return;
        }

        if (request.Call is not null && IsRepeatable(request.Request)) RetryUnanswered(request, turn);
        else GiveUp(request, turn);
    }

    private void Call(PendingRequest request, Turn turn)
    {
        Invariant.Holds(request.Call is null);
        var call = new Message.ClientCall(_nextCallId++, 0, request.Request);
        request.Call = call;
        request.Tries++;
        _requestOfCall.Add(call.CallId, request.RequestId);
        _deadlines.Set(
            request.RequestId,
            Instant.Sooner(turn.Now + config.DeadlineOf(request.Request), request.GiveUpAt));
        turn.Send(topology.Gates[request.Gate], call);
    }

    private void RetryUnanswered(PendingRequest request, Turn turn)
    {
        request.MayBeDone = true;
        EndCall(request);
        Retry(request, Duration.Zero, turn);
    }

    /// <summary>Asks the next gate after a full-jitter backoff, and not before
    /// <paramref name="atLeast"/>.</summary>
    private void Retry(PendingRequest request, Duration atLeast, Turn turn)
    {
        var doublings = Math.Min(request.Tries - 1, DoublingsMax);
        var cap = config.BackoffMin.Nanoseconds > config.BackoffMax.Nanoseconds >> doublings
            ? config.BackoffMax
            : config.BackoffMin * (1L << doublings);
        var wait = Duration.Longer(_rng.Between(Duration.Zero, cap), atLeast);
        if (turn.Now + wait >= request.GiveUpAt)
        {
            GiveUp(request, turn);
            return;
        }

        request.Gate = (request.Gate + 1) % topology.Gates.Count;
        _deadlines.Set(request.RequestId, turn.Now + wait);
    }

    private void EndCall(PendingRequest request)
    {
        _requestOfCall.Remove(request.Call!.CallId);
        request.Call = null;
    }

    /// <summary>Ends a request. The outcome is unknown if a gate may have carried it out.</summary>
    private void GiveUp(PendingRequest request, Turn turn)
    {
        var mayBeDone = request.MayBeDone || request.Call is not null;
        var reason = $"{topology.Gates[request.Gate]} did not answer in time";
        if (request.Call is not null) EndCall(request);
        Finish(
            request,
            mayBeDone && ChangesSomething(request.Request)
                ? new ClientResponse.OutcomeUnknown(reason)
                : request.LastFault ?? new ClientResponse.Unavailable(reason, config.BackoffMax),
            turn);
    }

    private void Finish(PendingRequest request, ClientResponse response, Turn turn)
    {
        _pending.Remove(request.RequestId);
        _deadlines.Remove(request.RequestId);
        turn.Answer(Caller.Local(request.RequestId), response);
    }

    private NodeVerdict TurnAway(NodeInput.ClientRequested asked, string reason, Turn turn)
    {
        turn.Answer(
            Caller.Local(asked.RequestId), new ClientResponse.Unavailable(reason, config.BackoffMax));
        return NodeVerdict.Overloaded;
    }

    private static bool IsRepeatable(ClientRequest request) =>
        request is not ClientRequest.SubmitJob { Key: null };

    private static bool ChangesSomething(ClientRequest request) => request switch
    {
        ClientRequest.SubmitJob or ClientRequest.CancelJob => true,
        ClientRequest.GetJob or ClientRequest.ExplainJob or ClientRequest.WatchJob
            or ClientRequest.ListJobs or ClientRequest.GetCluster or ClientRequest.PreviewRoute
            or ClientRequest.KeepFile or ClientRequest.FindFile => false,
        _ => throw new UnreachableException($"unhandled {request}"),
    };

    private sealed class PendingRequest(long requestId, ClientRequest request, Instant giveUpAt)
    {
        public long RequestId { get; } = requestId;

        public ClientRequest Request { get; } = request;

        public Instant GiveUpAt { get; } = giveUpAt;

        /// <summary>Index of the gate that is asked now or next.</summary>
        public int Gate { get; set; }

        public int Tries { get; set; }

        /// <summary>The call that has no answer; null between two tries.</summary>
        public Message.ClientCall? Call { get; set; }

        /// <summary>Whether a gate may have carried it out: one of its calls was never answered.</summary>
        public bool MayBeDone { get; set; }

        /// <summary>The newest answer that said that nothing was done.</summary>
        public ClientResponse.Unavailable? LastFault { get; set; }
    }
}

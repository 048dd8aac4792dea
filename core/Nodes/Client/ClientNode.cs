using System.Diagnostics;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Client;

/// <summary>Asks gates for the clients of its process, as <see cref="GateTries"/> decides. Each request gets
/// one answer.</summary>
[Fingerprinted]
public sealed partial class ClientNode(NodeId id, Topology topology, ClientConfig config) : INode
{
    private readonly SortedMap<long, PendingRequest> _pending = [];
    [NotInFingerprint("follows from _pending")]
    private readonly SortedMap<long, long> _requestOfCall = [];
    private readonly DeadlineQueue<long> _deadlines = new();

    // The gate that has the first pieces of a file. No other gate can take the next one.
    private readonly SortedMap<FileId, int> _gateOfFile = [];
    private readonly DrawnKeys _drawnKeys = new();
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
            Invariant.Holds(request.Tries.IsAsking == request.Call is not null);
            Invariant.Holds(_deadlines.TryGet(requestId, out var due) && due != Instant.Never);
        }
    }

    private NodeVerdict OnStarted(NodeInput.Started started)
    {
        _rng = Rng.Stream(started.Seed, "client", Id.Name);
        _drawnKeys.Start(Id, started);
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

        var first = asked.Request is ClientRequest.KeepFile keep && _gateOfFile.Remove(keep.File, out var at)
            ? at
            : (int)_rng.Below(topology.Gates.Count);
        // Its gates are those of its own cluster, so they exist even if none can be reached now.
        var tries = new GateTries(
            EffectOf(asked.Request), LimitsOf(asked.Request), topology.Gates.Count, first, isPatient: true,
            turn.Now);
        var (caller, sent) = (Caller.Local(asked.RequestId), asked.Request);
        if (sent is ClientRequest.SubmitJob { Key: null } keyless)
        {
            sent = keyless with { Key = _drawnKeys.Draw(caller) };
            caller = caller with { IsKeyless = true };
        }

        var request = new PendingRequest(caller, sent, tries);
        _pending.Add(asked.RequestId, request);
        Call(request, turn);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnClientAnswer(NodeId from, Message.ClientAnswer answer, Turn turn)
    {
        if (!_requestOfCall.TryGetValue(answer.CallId, out var requestId)) return NodeVerdict.Stale;
        var request = _pending[requestId];
        if (GateOf(request) != from) return turn.Ignore(from, answer, NodeVerdict.Unknown);

        switch (answer.Response)
        {
            // No other gate has the beginning of a file, so its sender must start again.
            case ClientResponse.Unavailable unavailable
                when request.Request is not ClientRequest.KeepFile { Offset: > 0 }:
                request.LastFault = unavailable;
                Miss(request, TryFault.Busy, unavailable.RetryAfter, turn);
                break;
            case ClientResponse.Pending pending:
                Miss(request, TryFault.Unanswered, pending.RetryAfter, turn);
                break;
            case ClientResponse.OutcomeUnknown:
                Miss(request, TryFault.Unanswered, Duration.Zero, turn, answer.Response);
                break;
            case ClientResponse.Invalid:
                Miss(request, TryFault.Refused, Duration.Zero, turn, answer.Response);
                break;
            case ClientResponse.FileHeld { IsKept: false }
                when request.Request is ClientRequest.KeepFile keep:
                // Only abandoned uploads fill the table.
                if (_gateOfFile.Count == config.PendingMax) _gateOfFile.Clear();
                _gateOfFile[keep.File] = request.Tries.Gate;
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
        request.LastFault = new ClientResponse.Unavailable($"{failed.Peer} cannot be reached", Duration.Zero);
        Miss(request, TryFault.Unreached, Duration.Zero, turn);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnPeerLost(NodeId peer, Turn turn)
    {
        var lost = _pending.Values
            .Where(request => request.Tries.IsAsking && GateOf(request) == peer)
            .ToList();
        foreach (var request in lost) Miss(request, TryFault.Unanswered, Duration.Zero, turn);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnShutdown(Turn turn)
    {
        foreach (var request in _pending.Values.ToList()) GiveUp(request, GateOf(request), null, turn);
        return NodeVerdict.Accepted;
    }

    /// <summary>A wait is over: for an answer, or for the next try.</summary>
    private void OnDue(PendingRequest request, Turn turn)
    {
        if (request.Tries.IsAsking) Miss(request, TryFault.Unanswered, Duration.Zero, turn);
        else Call(request, turn);
    }

    private void Call(PendingRequest request, Turn turn)
    {
        request.Call = new Message.ClientCall(_nextCallId++, 0, request.Request);
        _requestOfCall.Add(request.Call.CallId, request.RequestId);
        _deadlines.Set(request.RequestId, turn.Now + request.Tries.Ask());
        turn.Send(GateOf(request), request.Call);
    }

    /// <param name="said">The gate's answer, if the caller gets it when this try is the last.</param>
    private void Miss(
        PendingRequest request, TryFault fault, Duration retryAfter, Turn turn, ClientResponse? said = null)
    {
        var gate = GateOf(request);
        EndCall(request);
        if (request.Tries.Miss(fault, retryAfter, turn.Now, _rng))
            _deadlines.Set(request.RequestId, request.Tries.AskAt);
        else GiveUp(request, gate, said, turn);
    }

    private void GiveUp(PendingRequest request, NodeId gate, ClientResponse? said, Turn turn)
    {
        var silence = $"{gate} did not answer in time";
        var response = (request.Tries.IsOutcomeUnknown, said) switch
        {
            (true, ClientResponse.OutcomeUnknown) or (false, ClientResponse.Invalid) => said,
            (true, ClientResponse.Invalid) =>
                new ClientResponse.OutcomeUnknown($"{gate} refused it after an earlier try got no answer"),
            (true, _) => new ClientResponse.OutcomeUnknown(silence),
            (false, _) => request.LastFault ?? new ClientResponse.Unavailable(silence, config.BackoffMax),
        };
        Finish(request, response, turn);
    }

    private void Finish(PendingRequest request, ClientResponse response, Turn turn)
    {
        EndCall(request);
        _pending.Remove(request.RequestId);
        _deadlines.Remove(request.RequestId);
        turn.Answer(request.Caller, response);
    }

    private void EndCall(PendingRequest request)
    {
        if (request.Call is { } call) _requestOfCall.Remove(call.CallId);
        request.Call = null;
    }

    private NodeId GateOf(PendingRequest request) => topology.Gates[request.Tries.Gate];

    private NodeVerdict TurnAway(NodeInput.ClientRequested asked, string reason, Turn turn)
    {
        turn.Answer(
            Caller.Local(asked.RequestId), new ClientResponse.Unavailable(reason, config.BackoffMax));
        return NodeVerdict.Overloaded;
    }

    private TryLimits LimitsOf(ClientRequest request)
    {
        // A watch is answered only after a change, so it gets the time of one more call.
        var more = request is ClientRequest.WatchJob ? config.CallDeadline : Duration.Zero;
        var giveUpAfter = config.GiveUpAfter + more;
        return new TryLimits(
            config.CallDeadline + more, config.BackoffMin, config.BackoffMax, giveUpAfter, giveUpAfter);
    }

    private static RequestEffect EffectOf(ClientRequest request) => request switch
    {
        ClientRequest.SubmitJob or ClientRequest.CancelJob => RequestEffect.RepeatableChange,
        ClientRequest.GetJob or ClientRequest.ExplainJob or ClientRequest.WatchJob
            or ClientRequest.ListJobs or ClientRequest.GetCluster or ClientRequest.PreviewRoute
            or ClientRequest.KeepFile or ClientRequest.FindFile => RequestEffect.Harmless,
        _ => throw new UnreachableException($"unhandled {request}"),
    };

    private sealed class PendingRequest(Caller caller, ClientRequest request, GateTries tries)
    {
        public Caller Caller { get; } = caller;

        public long RequestId => Caller.Id;

        public ClientRequest Request { get; } = request;

        public GateTries Tries { get; } = tries;

        /// <summary>The call that has no answer; null between two tries.</summary>
        public Message.ClientCall? Call { get; set; }

        /// <summary>The newest answer that said that nothing was done.</summary>
        public ClientResponse.Unavailable? LastFault { get; set; }
    }
}

using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;

namespace Hyperscale.Det.Load;

/// <summary>Steps that use a WebSocket. A user has one, until its run ends or another step opens a new one.
/// </summary>
public sealed partial class LoadUser
{
    private EarlierMessages? _earlier;
    private HeartbeatAnswer? _heartbeat;
    private Instant _lastMessageAt;

    // From the handshake to the end of the run, whatever becomes of it.
    private bool _hasWebSocket;
    private bool _isWebSocketOpen;

    // Why the server or the network has ended it.
    private string? _webSocketEnd;

    // Whether the current step waits for a message.
    private bool _isListening;

    // How long the current step took to open the WebSocket; null if an earlier one has done so.
    private Duration? _handshake;

    /// <summary>Since when the latency of the awaited message counts, if the step sends none.</summary>
    public Instant? ListensFrom { get; private set; }

    /// <summary>Whether the current step has sent its messages.</summary>
    internal bool HasTalked { get; private set; }

    /// <summary>The server has answered the request for a WebSocket.</summary>
    /// <param name="error">Null if the WebSocket is open.</param>
    public void OnHandshake(Response response, string? error)
    {
        _load.OnInput(response.At);
        TellSession(response.Status);
        if (error is null)
        {
            _isWebSocketOpen = true;
            Talk(response.Latency, response.At);
            return;
        }

        Count(
            new StepVerdict(error, FailedChecks: ulong.MaxValue), response.Latency, response.Bytes,
            response.At);
        Watch.ShowResponse(error, response);
        _iteration.Fail();
        Think(response.At);
    }

    /// <summary>The host has sent one of the step's messages.</summary>
    public void OnMessageSent(int bytes) => _meter.TrafficOf(Step).Sent(bytes);

    /// <summary>The system has taken all messages of a step that awaits none.</summary>
    public void OnSent(Instant at)
    {
        _load.OnInput(at);
        var verdict = Judge(ResponseView.OfMessage(default, _handshake ?? Duration.Zero), at);
        if (_handshake is not null || verdict.Error is not null) Count(verdict, _handshake ?? default, 0, at);
        else CountUnanswered(bytes: 0, at, verdict.SoftError);
        Think(at);
    }

    /// <summary>The answer to a heartbeat; null for another message. A host asks this first, because no step
    /// sees a heartbeat.</summary>
    public byte[]? AnswerHeartbeat(ReadOnlySpan<byte> message) =>
        _heartbeat?.Answer(message, _load.MeterAt(_load.Now));

    /// <summary>A message has come. True if the step has waited for it, and so has ended.</summary>
    /// <param name="latency">Since the step began to wait.</param>
    /// <param name="isGreeting">Whether it came with the handshake, and so answers no message.</param>
    public bool OnMessage(ReadOnlySpan<byte> message, Duration latency, Instant at, bool isGreeting)
    {
        _lastMessageAt = at;
        if (isGreeting && ListensFrom is null) return false;
        if (_isListening) return TryTake(message, latency, at);
        if (_load.KeepsMessages) (_earlier ??= new EarlierMessages()).Add(message);
        return false;
    }

    /// <summary>The server or the network has ended the WebSocket. The next step that needs it fails. Unless
    /// the server has closed it normally, the iteration fails without such a step, too.</summary>
    /// <param name="closeStatus">Null if the server sent no close frame.</param>
    public void OnWebSocketEnded(string reason, int? closeStatus, Instant at)
    {
        if (_isWebSocketOpen && !WebSocketClose.IsNormal(closeStatus, at - _lastMessageAt))
            _timer.Disconnect();
        (_isWebSocketOpen, _webSocketEnd) = (false, reason);
    }

    /// <summary>The WebSocket that the user wanted to close is closed.</summary>
    public void OnWebSocketClosed(Instant now)
    {
        _load.OnInput(now);
        (_hasWebSocket, _isWebSocketOpen) = (false, false);
        EndRun();
    }

    private void ReplaceWebSocket()
    {
        _earlier?.Clear();
        _heartbeat = _load.Heartbeats[Step];
        (_hasWebSocket, _isWebSocketOpen, _webSocketEnd) = (true, false, null);
    }

    private void UseWebSocket()
    {
        if (_isWebSocketOpen) Talk(null, _load.Now);
        // Nothing is sent, so nothing takes time.
        else if (_webSocketEnd is { } reason) OnFailed(reason, new RequestTiming(), _load.Now);
        else OnUnsendable("no WebSocket is open", _load.Now);
    }

    private void Talk(Duration? handshake, Instant at)
    {
        var socket = _iteration.Current.Step.WebSocket!;
        _lastMessageAt = at;
        (_handshake, HasTalked, _isListening) = (handshake, true, socket.Awaits is not null);
        ListensFrom = socket.Sends.Count == 0 ? at - (handshake ?? Duration.Zero) : null;
        // What came before is no response to what is sent now.
        if (socket.Sends.Count > 0) _earlier?.Clear();
        while (_isListening && _earlier?.Take() is { } message)
            if (TryTake(message, handshake ?? Duration.Zero, at)) return;
        _load.Emit(LoadAction.Talk, this);
    }

    private bool TryTake(ReadOnlySpan<byte> message, Duration latency, Instant at)
    {
        if (!_iteration.IsAwaited(ResponseView.OfMessage(message, default))) return false;

        _load.OnInput(at);
        _isListening = false;
        Count(Judge(ResponseView.OfMessage(message, latency), at), latency, message.Length, at);
        Think(at);
        return true;
    }

    private StepVerdict Judge(in ResponseView message, Instant at)
    {
        // An extract can replace a value that the messages were made of.
        IReadOnlyList<string>? sent = _meter.Watch?.WantsAll == true ? [.. Values] : null;
        var verdict = _iteration.Take(message);
        if (Watch.Wants(verdict.Failure))
            Watch.Show(Watch.Seen.WithMessage(verdict, message, _meter.Watch!), at, sent: sent);
        return verdict;
    }
}

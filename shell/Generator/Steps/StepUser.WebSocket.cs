using Hyperscale.Det.Kernel;
using Hyperscale.Det.Loads.Meters;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Http;
using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.Generator.WebSockets;

namespace Hyperscale.Det.Shell.Generator.Steps;

/// <summary>Steps that use a WebSocket. A user has one, until its run ends or another step opens a new one.
/// </summary>
internal sealed partial class StepUser : IMessageUser
{
    private readonly WebSocketKey _key = new();
    private readonly EarlierMessages _earlier = new();
    private SocketConnection? _webSocket;
    private ByteBuffer? _message;

    // Whether the current step waits for a message, and since when its latency counts.
    private bool _isListening;
    private long _listensFrom;

    // How long the current step took to open the WebSocket; null if an earlier one has done so.
    private long? _handshake;

    // Whether the current step has sent its messages.
    private bool _hasExchanged;

    public void OnMessage(ReadOnlySpan<byte> message, long now)
    {
        if (!_isListening)
        {
            if (_share.KeepsMessages) _earlier.Add(message);
        }
        else if (_run.IsAwaited(AnswerView.OfMessage(message, default)))
        {
            _webSocket!.EndAwait();
            Take(message, now);
        }
    }

    public void OnSent(long now) => EndWithoutMessage(now);

    public void OnClosed() => EndRun();

    private SocketConnection? NewWebSocket(Origin origin)
    {
        _webSocket?.CloseWebSocket();
        _earlier.Clear();
        if (_webSocket?.Origin != origin)
            _webSocket = (SocketConnection?)Loop.AddConnection(origin, this, replaced: _webSocket);
        return _webSocket;
    }

    private void OnHandshake(int status, long bytes, long latency, long now)
    {
        var isAccepted = _webSocket!.IsWebSocket
            && _key.IsAnsweredBy(new AnswerView(status, _exchange.Capture.Headers, default, default));
        if (isAccepted)
        {
            _exchange.Capture.Clear();
            Exchange(latency, now);
            return;
        }

        var error = _webSocket.IsWebSocket ? RequestErrors.Invalid : RequestErrors.WebSocketRefused(status);
        Tell(new StepVerdict(error, FailedChecks: ulong.MaxValue), latency, bytes, now);
        ShowAnswer(error, status, bytes, latency, now, []);
        _exchange.Capture.Clear();
        _run.Fail();
        Think(now);
    }

    private void UseWebSocket(long now)
    {
        if (_webSocket?.Ended is not null) Timing.FailedToWait(now, now);
        if (_webSocket is { IsWebSocket: true }) Exchange(null, now);
        else if (_webSocket?.Ended is { } reason) FailAtOnce(reason, now);
        else Give("no WebSocket is open", now);
    }

    // Nothing is sent, so nothing takes time.
    private void FailAtOnce(string reason, long now)
    {
        Timing.Begin(now);
        OnFailed(reason, now);
    }

    // Sends the messages of the step, and waits for the one that it wants.
    private void Exchange(long? handshake, long now)
    {
        (_handshake, _hasExchanged) = (handshake, true);
        var step = _share.Requests[_run.Index];
        var isSending = step.Messages.Length > 0;
        _listensFrom = isSending || handshake is null ? Loop.Now : now - handshake.Value;
        // What came before is no answer to what is sent now.
        if (isSending) _earlier.Clear();
        foreach (var message in step.Messages) _webSocket!.SendText(BytesOf(message));
        if (step.WebSocket!.Awaits is null)
        {
            // A server that reads too slowly must not fill the memory.
            if (isSending && _webSocket!.HasUnsent) _webSocket.AwaitSent(step.Spec.Timeout.Nanoseconds);
            else EndWithoutMessage(now);
            return;
        }

        while (_earlier.TryTake(out var message))
        {
            if (!_run.IsAwaited(AnswerView.OfMessage(message, default))) continue;
            Take(message, Loop.Now);
            return;
        }

        _isListening = true;
        _webSocket!.AwaitMessage(_listensFrom, step.Spec.Timeout.Nanoseconds);
    }

    private ReadOnlyMemory<byte> BytesOf(PlacedText message)
    {
        (_message ??= new ByteBuffer()).Clear();
        message.WriteTo(_message, _run.Values);
        return _message.Written;
    }

    private StepVerdict Judge(in AnswerView message, long now)
    {
        // An extract can replace a value that the messages were made of.
        var sent = _meter.Watch?.WantsAll == true ? Seen(null) : null;
        var verdict = _run.Take(message);
        ShowMessage(sent, verdict, message, now);
        return verdict;
    }

    private void EndWithoutMessage(long now)
    {
        var verdict = Judge(AnswerView.OfMessage(default, new Duration(_handshake ?? 0)), now);
        if (_handshake is { } latency) Tell(verdict, latency, 0, now);
        else _meter.Unanswered(_run.Index, bytes: 0);
        Think(now);
    }

    private void Take(ReadOnlySpan<byte> message, long now)
    {
        _isListening = false;
        var latency = Math.Max(0, now - _listensFrom);
        var verdict = Judge(AnswerView.OfMessage(message, new Duration(latency)), now);
        Tell(verdict, latency, message.Length, now);
        Think(now);
    }
}

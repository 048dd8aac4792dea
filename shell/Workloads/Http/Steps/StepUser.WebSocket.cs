using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Workloads.Http.WebSockets;

namespace Hyperscale.Det.Shell.Workloads.Http.Steps;

/// <summary>Steps that use a WebSocket. A user has one, until its run ends or another step opens a new one.
/// </summary>
internal sealed partial class StepUser : IMessageUser
{
    private readonly WebSocketKey _key = new();
    private readonly EarlierMessages _earlier = new();
    private SocketConnection? _webSocket;

    // Whether the current step waits for a message, and since when its latency counts.
    private bool _isListening;
    private long _listensFrom;

    // How long the current step took to open the WebSocket; null if an earlier one has done so.
    private long? _handshake;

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

    public void OnClosed() => Loop.Plan.Free(this);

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
        _exchange.Capture.Clear();
        if (isAccepted)
        {
            Exchange(latency, now);
            return;
        }

        var error = _webSocket.IsWebSocket ? RequestErrors.Invalid : RequestErrors.WebSocketRefused(status);
        _meter.Fail(_run.Index, error, latency, bytes, now);
        _run.Fail();
        Think(now);
    }

    private void UseWebSocket(long now)
    {
        if (_webSocket is { IsWebSocket: true }) Exchange(null, now);
        else if (_webSocket?.Ended is { } reason) OnFailed(reason, now);
        else Give("no WebSocket is open", now);
    }

    // Sends the messages of the step, and waits for the one that it wants.
    private void Exchange(long? handshake, long now)
    {
        _handshake = handshake;
        var step = _share.Requests[_run.Index];
        var isSending = step.Messages.Length > 0;
        _listensFrom = isSending || handshake is null ? MonotonicClock.Nanoseconds : now - handshake.Value;
        // What came before is no answer to what is sent now.
        if (isSending) _earlier.Clear();
        foreach (var message in step.Messages)
        {
            _exchange.Bytes.Clear();
            message.WriteTo(_exchange.Bytes, _run.Values);
            _webSocket!.SendText(_exchange.Bytes.Written);
        }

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
            Take(message, MonotonicClock.Nanoseconds);
            return;
        }

        _isListening = true;
        _webSocket!.AwaitMessage(_listensFrom, step.Spec.Timeout.Nanoseconds);
    }

    private void EndWithoutMessage(long now)
    {
        var verdict = _run.Take(AnswerView.OfMessage(default, new Duration(_handshake ?? 0)));
        if (_handshake is { } latency) Tell(verdict, latency, 0, now);
        else _meter.Unanswered(_run.Index);
        Think(now);
    }

    private void Take(ReadOnlySpan<byte> message, long now)
    {
        _isListening = false;
        var latency = Math.Max(0, now - _listensFrom);
        Tell(_run.Take(AnswerView.OfMessage(message, new Duration(latency))), latency, message.Length, now);
        Think(now);
    }
}

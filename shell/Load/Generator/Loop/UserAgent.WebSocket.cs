using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.Generator.Steps;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Carries the messages of the user's WebSocket.</summary>
internal sealed partial class UserAgent
{
    private SocketConnection? _webSocket;
    private ByteBuffer? _message;

    // Since when the latency of the awaited message counts.
    private long _listensFrom;

    /// <param name="isGreeting">Whether it came with the handshake.</param>
    public void OnMessage(ReadOnlySpan<byte> message, long now, bool isGreeting)
    {
        if (User.AnswerHeartbeat(message) is { } pong)
        {
            // A server that does not read must not fill the memory.
            if (_webSocket is { HasUnsent: false } socket) socket.SendMessage(pong, isBinary: false);
            return;
        }

        var latency = new Duration(Math.Max(0, now - _listensFrom));
        if (!User.OnMessage(message, latency, new Instant(now), isGreeting)) return;
        _webSocket!.EndAwait();
        loop.Perform();
    }

    /// <summary>The system has taken all messages that the user wanted to have sent.</summary>
    public void OnSent(long now)
    {
        User.OnSent(new Instant(now));
        loop.Perform();
    }

    /// <inheritdoc cref="LoadUser.OnWebSocketEnded"/>
    public void OnWebSocketEnded(string reason, int? closeStatus, long now) =>
        User.OnWebSocketEnded(reason, closeStatus, new Instant(now));

    /// <inheritdoc cref="LoadUser.OnWebSocketClosed"/>
    public void OnWebSocketClosed()
    {
        User.OnWebSocketClosed(new Instant(loop.Now));
        loop.Perform();
    }

    private SocketConnection? NewWebSocket(Origin origin)
    {
        _webSocket?.CloseWebSocket();
        if (_webSocket?.Origin == origin) return _webSocket;
        if (_webSocket is not null) loop.Remove(_webSocket);
        return _webSocket = (SocketConnection?)loop.AddConnection(origin, this);
    }

    private string? FaultOfHandshake(int status) =>
        !_webSocket!.IsWebSocket ? RequestErrors.WebSocketRefused(status)
        : _exchange.IsKeyAnswered ? null
        : RequestErrors.Invalid;

    private void Talk()
    {
        var (step, socket) = (Step, _webSocket!);
        _listensFrom = User.ListensFrom?.Nanoseconds ?? loop.Now;
        foreach (var message in step.Messages)
        {
            var bytes = BytesOf(message, User.Values);
            if (step.WebSocket!.IsEncoded) bytes = step.WebSocket.Decode(Encoding.UTF8.GetString(bytes.Span));
            socket.SendMessage(bytes, isBinary: step.WebSocket.Binary is not null);
            User.OnMessageSent(bytes.Length);
        }

        var timeout = step.Spec.Timeout.Nanoseconds;
        if (step.WebSocket!.Awaits is not null) socket.AwaitMessage(_listensFrom, timeout);
        // A server that reads too slowly must not fill the memory.
        else if (step.Messages.Length > 0 && socket.HasUnsent) socket.AwaitSent(timeout);
        else OnSent(loop.Now);
    }

    private void CloseWebSocket()
    {
        if (_webSocket?.TryCloseInOrder() != true) OnWebSocketClosed();
    }

    private ReadOnlyMemory<byte> BytesOf(PlacedText message, IReadOnlyList<string> values)
    {
        (_message ??= new ByteBuffer()).Clear();
        message.WriteTo(_message, values);
        return _message.Written;
    }

    private List<string> TextsOf(int step, IReadOnlyList<string> values) =>
        [.. loop.Requests[step].Messages.Select(text => Encoding.UTF8.GetString(BytesOf(text, values).Span))];
}

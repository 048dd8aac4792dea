using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.WebSockets;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Goes on with messages after a handshake.</summary>
internal sealed partial class SocketConnection
{
    // For a server that keeps the connection open.
    private const long ClosingNanosecondsMax = 1_000_000_000;

    private MessageChannel? _channel;

    // TLS may hold bytes that the socket does not tell of.
    private bool _mayHaveMessages;

    public bool IsWebSocket => _channel is not null;

    /// <summary>Sends a message.</summary>
    public void SendMessage(ReadOnlyMemory<byte> message, bool isBinary)
    {
        _channel!.Send(message, isBinary);
        WatchUnsent();
    }

    /// <summary>Whether the socket could not take all messages yet.</summary>
    public bool HasUnsent => _link.HasUnsent;

    /// <summary>Waits until the socket has taken all messages.</summary>
    /// <param name="timeout">In nanoseconds.</param>
    public void AwaitSent(long timeout) => Wait(Stage.Flushing, _loop.Now, timeout);

    /// <summary>Waits until the user has the message that it wants.</summary>
    /// <param name="from">The instant that its latency counts from.</param>
    /// <param name="timeout">In nanoseconds.</param>
    public void AwaitMessage(long from, long timeout) => Wait(Stage.Listening, from, timeout);

    /// <summary>The user has its message.</summary>
    public void EndAwait() => End();

    /// <summary>Closes the WebSocket; false if there is none to wait for.</summary>
    /// <remarks>A socket that is closed too early can lose messages that are on their way. So the server
    /// closes the connection first (RFC 6455, 7.1.1).</remarks>
    public bool TryCloseInOrder()
    {
        if (_channel is null) return false;
        _channel.End();
        WatchUnsent();
        Wait(Stage.Closing, _loop.Now, ClosingNanosecondsMax);
        return true;
    }

    /// <summary>Closes the connection at once.</summary>
    public void CloseWebSocket() => Close();

    private void Wait(Stage stage, long from, long timeout)
    {
        Invariant.Holds(_stage == Stage.Free && IsWebSocket);
        (_stage, _from, _timeout) = (stage, from, timeout);
        Deadline = _loop.Now + timeout;
        _loop.Await(this, timeout);
    }

    private bool TryEndClosing()
    {
        if (_stage != Stage.Closing) return false;
        Close();
        End();
        Agent.OnWebSocketClosed();
        return true;
    }

    // The server has agreed; it can have sent messages right after that.
    private void BeginMessages(ReadOnlyMemory<byte> rest, long now)
    {
        var channel = _channel = new MessageChannel(_link.Send);
        _mayHaveMessages = _link.Tls is not null;
        WatchUnsent();
        Agent.Timing.Answered(_response.Status);
        End();
        Agent.OnResponse(_response.Status, _response.BodyBytes, Math.Max(0, now - Agent.Timing.From), now);
        if (_channel == channel) TakeMessages(rest, now, isGreeting: true);
    }

    private void Listen(long now)
    {
        _link.Continue();
        if (_stage == Stage.Flushing && !HasUnsent)
        {
            End();
            Agent.OnSent(now);
        }

        // The socket does not tell what TLS holds already, so that has to be read to its end.
        _mayHaveMessages = _link.Tls is not null;
        var reads = _mayHaveMessages ? ReadsMax : 1;
        while (reads-- > 0 && _channel is not null)
        {
            var received = _link.Receive();
            if (received == SocketResults.WouldWait)
            {
                _mayHaveMessages = false;
                break;
            }

            if (received <= 0 && TryEndClosing()) return;
            if (received > 0) TakeMessages(_loop.Buffer.AsMemory(0, received), _link.ArrivedAt(_from));
            else EndMessages(_link.NameOfEnd(received), _loop.Now);
        }

        if (_channel is not null) WatchUnsent();
    }

    private void TakeMessages(ReadOnlyMemory<byte> bytes, long now, bool isGreeting = false)
    {
        if (_stage == Stage.Closing) return;
        var channel = _channel!;
        channel.Feed(bytes);
        while (_channel == channel)
        {
            switch (channel.Read())
            {
                case MessageProgress.Whole:
                    Agent.OnMessage(channel.Message, now, isGreeting);
                    break;
                case MessageProgress.Closed:
                    EndMessages(RequestErrors.ClosedByServer(channel.CloseStatus), now, channel.CloseStatus);
                    break;
                case MessageProgress.TooLong:
                    EndMessages(RequestErrors.MessageTooLong, now);
                    break;
                case MessageProgress.Invalid:
                    EndMessages(RequestErrors.InvalidMessage, now);
                    break;
                case MessageProgress.Partial:
                default:
                    return;
            }
        }
    }

    // If nobody waits, the next step that needs the WebSocket finds the reason.
    private void EndMessages(string reason, long now, int? closeStatus = null)
    {
        Close();
        Agent.OnWebSocketEnded(reason, closeStatus, now);
        if (_stage == Stage.Free) return;
        NoteFailure(now);
        End();
        Agent.OnFailed(reason, now);
    }
}

using System.Buffers;
using System.Net.WebSockets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Load.Generator.Http;

namespace Hyperscale.Det.Shell.Load.Generator.WebSockets;

/// <summary>What a <see cref="MessageChannel"/> has read.</summary>
internal enum MessageProgress : byte
{
    /// <summary>More bytes are needed.</summary>
    Partial,
    Whole,
    TooLong,

    /// <summary>It breaks the rules of the protocol.</summary>
    Invalid,

    /// <summary>The server has said that it closes the WebSocket.</summary>
    Closed,
}

/// <summary>Sends and reads the messages of a WebSocket over a connection of an event loop.</summary>
/// <remarks>The runtime's library knows the frames, and answers pings. Its stream never waits for another
/// thread, so everything happens on the loop's. Between two messages it holds no buffer for them.</remarks>
internal sealed class MessageChannel : IDisposable
{
    /// <summary>Longest message that can be read.</summary>
    public const int BytesMax = ResponseCapture.BodyBytesMax;

    private const int BytesMin = 4096;

    private readonly FrameStream _stream;
    private readonly WebSocket _socket;
    private Task<ValueWebSocketReceiveResult>? _read;
    private byte[] _message = [];
    private int _length;
    private bool _isWithin;
    private byte _lastByte;

    /// <param name="send">Takes all bytes of a frame at once.</param>
    public MessageChannel(Action<ReadOnlyMemory<byte>> send)
    {
        _stream = new FrameStream(send);
        _socket = WebSocket.CreateFromStream(
            _stream, new WebSocketCreationOptions { KeepAliveInterval = TimeSpan.Zero });
    }

    /// <summary>The last whole message, until the next one is read.</summary>
    public ReadOnlySpan<byte> Message => _message.AsSpan(0, _length);

    /// <summary>Why the server has closed the WebSocket (RFC 6455, 7.4).</summary>
    /// <remarks>The library reports 1000 for a close frame without a code. That frame ends with its length,
    /// zero, and nothing follows it.</remarks>
    public int CloseStatus => (int)(_socket.CloseStatus switch
    {
        null => WebSocketCloseStatus.Empty,
        WebSocketCloseStatus.NormalClosure when _lastByte == 0 => WebSocketCloseStatus.Empty,
        { } status => status,
    });

    public void Send(ReadOnlyMemory<byte> message, bool isBinary = false)
    {
        var type = isBinary ? WebSocketMessageType.Binary : WebSocketMessageType.Text;
        var sending = _socket.SendAsync(message, type, endOfMessage: true, CancellationToken.None).AsTask();
        Invariant.Holds(sending.IsCompleted);
        // A WebSocket that is broken shows so when it is read.
        _ = sending.Exception;
    }

    /// <summary>Gives it bytes. Read until the result is <c>Partial</c>: then all of them are used.</summary>
    public void Feed(ReadOnlyMemory<byte> bytes)
    {
        if (!bytes.IsEmpty) _lastByte = bytes.Span[^1];
        _stream.Feed(bytes);
    }

    public MessageProgress Read()
    {
        if (!_isWithin) Release();
        while (true)
        {
            var read = _read ?? _socket.ReceiveAsync(Room(), CancellationToken.None).AsTask();
            _read = read.IsCompleted ? null : read;
            if (_read is not null) return MessageProgress.Partial;
            if (read.IsFaulted) return MessageProgress.Invalid;
            var result = read.GetAwaiter().GetResult();
            if (result.MessageType == WebSocketMessageType.Close) return MessageProgress.Closed;
            _length += result.Count;
            _isWithin = !result.EndOfMessage;
            if (!_isWithin) return MessageProgress.Whole;
            if (_length == BytesMax) return MessageProgress.TooLong;
        }
    }

    /// <summary>Tells the server that no more messages come, unless it knows already.</summary>
    public void End()
    {
        if (_socket.State is not (WebSocketState.Open or WebSocketState.CloseReceived)) return;
        var ending = _socket.CloseOutputAsync(
            WebSocketCloseStatus.NormalClosure, null, CancellationToken.None);
        _ = ending.Exception;
    }

    public void Dispose()
    {
        End();
        _socket.Dispose();
        _stream.Dispose();
        // Nobody asks why a read failed that was given up.
        _ = _read?.Exception;
        Release();
    }

    // Without room, the library reads the beginning of the next message only.
    private Memory<byte> Room()
    {
        if (!_isWithin) return default;
        if (_length == _message.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(BytesMin, 2 * _length));
            Message.CopyTo(larger);
            if (_message.Length > 0) ArrayPool<byte>.Shared.Return(_message);
            _message = larger;
        }

        return _message.AsMemory(_length, Math.Min(_message.Length, BytesMax) - _length);
    }

    private void Release()
    {
        if (_message.Length > 0) ArrayPool<byte>.Shared.Return(_message);
        (_message, _length) = ([], 0);
    }
}

using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>Carries messages between a generator and the site (RFC 6455).</summary>
/// <param name="wire">The handshake.</param>
internal sealed class WebSocketServer(ServerConnection connection, WireRequest wire) : IProtocol
{
    private const int Final = 0x80;
    private const int Continuation = 0;
    private const int Text = 1;
    private const int Binary = 2;
    private const int Close = 8;
    private const int Ping = 9;
    private const int Pong = 10;

    private readonly Downstream _down = connection.Socket.Down;
    private readonly Backend _backend = connection.Backend;

    // The message that is being offered, and when its first byte was.
    private readonly List<byte> _message = [];
    private Moment? _sent;

    // Replies keep their order, whatever their pauses.
    private Instant _lastReply;

    [SuppressMessage("Security", "CA5350", Justification = "The handshake of RFC 6455 demands SHA-1.")]
    public IEnumerable<(string, string)> Headers =>
    [
        ("Upgrade", "websocket"),
        ("Connection", "Upgrade"),
        ("Sec-WebSocket-Accept", Convert.ToBase64String(SHA1.HashData(Encoding.ASCII.GetBytes(
            $"{wire.Logged!.Request.Header("Sec-WebSocket-Key")}258EAFA5-E914-47DA-95CA-C5AB0DC85B11")))),
    ];

    public int Read(ReadOnlySpan<byte> bytes, long position, Moment sent)
    {
        _sent ??= sent;
        if (bytes.Length < 2) return 0;
        if (bytes[1] < 0x80) return connection.Refuse("sent a frame without a mask", bytes);
        var start = (bytes[1] & 0x7F) switch { 126 => 8, 127 => 14, _ => 6 };
        if (bytes.Length < start) return 0;
        var length = start == 6 ? bytes[1] & 0x7F
            : start == 8 ? BinaryPrimitives.ReadUInt16BigEndian(bytes[2..])
            : (int)BinaryPrimitives.ReadInt64BigEndian(bytes[2..]);
        if (bytes.Length < start + length) return 0;
        var payload = bytes.Slice(start, length).ToArray();
        for (var i = 0; i < length; i++) payload[i] ^= bytes[start - 4 + (i % 4)];
        OnFrame(bytes[0], payload, position + start + length);
        return start + length;
    }

    // A server that reloads keeps its WebSockets, as nginx does.
    public void Reload()
    {
    }

    /// <summary>Sends each piece as a message, after its pause.</summary>
    public void Send(IReadOnlyList<SitePiece> pieces, Duration first = default)
    {
        _lastReply = Instant.Later(_lastReply, _backend.Agenda.Now + first);
        foreach (var piece in pieces)
        {
            _lastReply += piece.After;
            if (piece.Closes) connection.After(_lastReply - _backend.Agenda.Now, () => OnClose(piece.Bytes));
            else if (_lastReply == _backend.Agenda.Now && first == Duration.Zero) Write(piece.Bytes);
            else connection.After(_lastReply - _backend.Agenda.Now, () => Write(piece.Bytes));
        }
    }

    private void OnFrame(int first, byte[] payload, long end)
    {
        var (kind, sent) = (first & 0x0F, _sent!);
        if (kind is Text or Binary or Continuation) _message.AddRange(payload);
        if (first < Final) return;
        _sent = null;
        if (kind == Close) connection.OnArrival(end, () => OnClose(payload));
        else if (kind is Text or Binary or Continuation)
        {
            var message = new LoggedMessage(IsFromServer: false, [.. _message])
            {
                AtGenerator = sent.At,
                IsBinary = kind == Binary,
            };
            _message.Clear();
            wire.Texts.Add((sent, message.Bytes.Length));
            connection.OnArrival(end, () => OnMessage(message));
        }
        else if (kind != Pong) connection.Refuse($"sent a frame of kind {kind}");
    }

    private void OnMessage(LoggedMessage message)
    {
        connection.Socket.Traced?.Tell($"the server takes a message of {message.Bytes.Length} bytes");
        wire.Logged!.Messages.Add(message);
        if (_backend.Faults.Has(LoadFaultKind.Break, connection.Socket.Address))
        {
            connection.Break(resets: _backend.Rng.Chance(1, 2));
            return;
        }

        var replies = _backend.Site.Reply(wire.Logged.Request, message.Bytes, _backend.Agenda.Now);
        Send(replies, _backend.DrawLatency());
    }

    private void OnClose(byte[] payload)
    {
        WriteFrame(Final | Close, payload);
        connection.Close(lingers: true);
    }

    private void Write(byte[] bytes)
    {
        var cut = _backend.DrawRarity() ? (int)_backend.Rng.Between(0, bytes.Length) : -1;
        if (cut >= 0) WriteFrame(Text, bytes.AsSpan(0, cut));
        if (_backend.DrawRarity()) WriteFrame(Final | Ping, "there?"u8);
        WriteFrame(Final | (cut < 0 ? Text : Continuation), bytes.AsSpan(Math.Max(0, cut)));
        var message = new LoggedMessage(IsFromServer: true, bytes);
        wire.Logged!.Messages.Add(message);
        wire.Replies.Add((message, _down.Mark(bytes.Length)));
        _down.Flush();
    }

    private void WriteFrame(int first, ReadOnlySpan<byte> payload)
    {
        Span<byte> length = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(length, payload.Length);
        if (payload.Length < 126) _down.Write([(byte)first, length[^1]]);
        else if (payload.Length <= ushort.MaxValue) _down.Write([(byte)first, 126, .. length[^2..]]);
        else _down.Write([(byte)first, 127, .. length]);
        _down.Write(payload);
    }
}

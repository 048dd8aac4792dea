using System.Buffers.Binary;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>Reads frames as they are offered, and says what to do when each has arrived.</summary>
internal sealed partial class Http2Server
{
    // By number, 1, 3, 5 and so on.
    private readonly List<Http2Response> _streams = [];
    private readonly List<byte> _block = [];
    private bool _hasPreface;

    // Of the header block that is being read.
    private (bool IsLast, int Bytes, Moment Sent)? _headers;

    private static ReadOnlySpan<byte> Preface => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8;

    public int Read(ReadOnlySpan<byte> bytes, long position, Moment sent)
    {
        if (!_hasPreface) return ReadPreface(bytes, position);
        if (bytes.Length < Http2Frames.HeadBytes) return 0;
        var length = BinaryPrimitives.ReadInt32BigEndian(bytes) >>> 8;
        if (length > Http2Frames.PayloadBytesMax) return connection.Refuse("sent too long a frame", bytes);
        var whole = Http2Frames.HeadBytes + length;
        if (bytes.Length < whole) return 0;
        var frame = new Frame(
            (FrameKind)bytes[3], bytes[4], BinaryPrimitives.ReadInt32BigEndian(bytes[5..]), position + whole);
        return TryRead(frame, bytes[Http2Frames.HeadBytes..whole], sent)
            ? whole
            : connection.Refuse($"sent an invalid frame {frame.Kind} on stream {frame.Stream}", bytes);
    }

    private int ReadPreface(ReadOnlySpan<byte> bytes, long position)
    {
        if (bytes.Length < Preface.Length) return 0;
        if (!bytes.StartsWith(Preface)) return connection.Refuse("sent a wrong preface", bytes);
        _hasPreface = true;
        connection.OnArrival(position + Preface.Length, () => Greet());
        return Preface.Length;
    }

    private bool TryRead(Frame frame, ReadOnlySpan<byte> payload, Moment sent)
    {
        if (_headers is not null != (frame.Kind == FrameKind.Continuation)) return false;
        var (length, isFlagged) = (payload.Length, (frame.Flags & 1) != 0);
        var stream = frame.Stream % 2 == 1 ? _streams.ElementAtOrDefault(frame.Stream / 2) : null;
        switch (frame.Kind)
        {
            case FrameKind.Headers or FrameKind.Continuation:
                return TryReadHeaders(frame, payload, sent);
            case FrameKind.Data when stream is { Wire.Reset: null }:
                stream.Body.AddRange(payload);
                stream.Wire.BytesOffered += Http2Frames.HeadBytes + length;
                if (isFlagged) _socket.Up.End(stream.Wire, frame.End);
                connection.OnArrival(frame.End, () => OnData(stream, length, isLast: isFlagged));
                return true;
            case FrameKind.Reset when stream is not null:
                _socket.Traced?.Tell($"the generator resets stream {frame.Stream}");
                stream.Wire.Reset ??= sent;
                sent.Turn.ResumesRequests = true;
                connection.OnArrival(frame.End, () => OnReset(stream));
                return true;
            case FrameKind.Settings when isFlagged:
                connection.OnArrival(frame.End, () => _unacknowledgedSettings--);
                return true;
            case FrameKind.Settings or FrameKind.Ping when !isFlagged:
                _socket.Wire.HasPing |= frame.Kind == FrameKind.Ping;
                var echo = frame.Kind == FrameKind.Ping ? payload.ToArray() : [];
                connection.OnArrival(frame.End, () => Acknowledge(frame.Kind, echo));
                return true;
            case FrameKind.Ping or FrameKind.GoAway or FrameKind.WindowUpdate:
                return true;
            case FrameKind.Data or FrameKind.Reset or FrameKind.Settings:
            default:
                return false;
        }
    }

    private bool TryReadHeaders(Frame frame, ReadOnlySpan<byte> payload, Moment sent)
    {
        if (frame.Stream != (2 * _streams.Count) + 1) return false;
        var start = frame.End - payload.Length - Http2Frames.HeadBytes;
        connection.OnArrival(start + 1, connection.BeBusy);
        var (isLast, bytes, first) = _headers ?? ((frame.Flags & Http2Frames.EndsStream) != 0, 0, sent);
        _headers = (isLast, bytes += Http2Frames.HeadBytes + payload.Length, first);
        _block.AddRange(payload);
        if ((frame.Flags & Http2Frames.EndsHeaders) == 0) return true;
        if (Frames.ReadRequest([.. _block]) is not { } request) return false;
        _headers = null;
        _block.Clear();
        var wire = new WireRequest(_socket.Wire, frame.Stream, first)
        {
            Step = request.Header(LoadJob.StepHeader) ?? "",
            BytesOffered = bytes,
        };
        var stream = new Http2Response(connection, this, wire, request);
        _streams.Add(stream);
        _socket.Up.Begin(wire);
        // Others may have waited for the connection, which can be retired with this request.
        sent.Turn.ResumesRequests |= wire.IsFirst;
        if (isLast) _socket.Up.End(wire, frame.End);
        connection.OnArrival(frame.End, () => OnHeaders(stream, isLast));
        return true;
    }

    /// <param name="End">The position after it.</param>
    private readonly record struct Frame(FrameKind Kind, int Flags, int Stream, long End);
}

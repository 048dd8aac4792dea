using System.Buffers;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Network;

/// <summary>The bytes from a server to its generator.</summary>
/// <remarks>As on Linux, a read has the time stamp of its last segment, also if that segment had to wait for
/// a lost one. The close takes one position, like a byte.</remarks>
internal sealed class Downstream(Internet internet, TcpSocket socket)
{
    /// <summary>The kernel counts the age of data in these.</summary>
    public static readonly Duration Tick = Duration.FromMilliseconds(4);

    private readonly ArrayBufferWriter<byte> _unsent = new();
    private readonly Queue<Segment> _underWay = new();
    private readonly Queue<Segment> _readable = new();
    private readonly Queue<Delivery> _unarrived = new();
    private readonly Queue<Delivery> _unread = new();
    private long _written;
    private long _arrived;
    private bool _isClosed;
    private bool _isReset;
    private Instant _lastArrival;
    private Instant _lastReadable;
    private uint _early;

    public bool HasBytes => _readable.Count > 0;

    /// <summary>Whether the server's close has arrived.</summary>
    public bool HasEnded { get; private set; }

    public SegmentOrder Order
    {
        get
        {
            if (_early == 0) return SegmentOrder.Kept;
            var (now, tick) = (internet.Agenda.Now.Nanoseconds, Tick.Nanoseconds);
            var readable = now - (((now / tick) - (_lastReadable.Nanoseconds / tick)) * tick);
            return new SegmentOrder(_early, readable - tick, Math.Min(readable + tick, now));
        }
    }

    /// <summary>The bytes leave with the next <see cref="Flush"/>.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        Invariant.Holds(!_isClosed);
        _unsent.Write(bytes);
        _written += bytes.Length;
    }

    /// <summary>Follows the last bytes that were written. After the close it follows that.</summary>
    public Delivery Mark(int length = 0, bool resumesRequests = false)
    {
        var delivery = new Delivery(_written, length) { ResumesRequests = resumesRequests };
        _unarrived.Enqueue(delivery);
        return delivery;
    }

    public void Flush()
    {
        if (_unsent.WrittenCount == 0) return;
        ReadOnlyMemory<byte> left = _unsent.WrittenSpan.ToArray();
        _unsent.ResetWrittenCount();
        while (!left.IsEmpty)
        {
            var length = internet.DrawSegment(left.Length);
            Transmit(left[..length]);
            left = left[length..];
        }
    }

    public void Close()
    {
        if (_isClosed) return;
        Flush();
        (_isClosed, _written) = (true, _written + 1);
        Transmit(default);
    }

    /// <summary>A reset acknowledges nothing, and does not wait for lost segments.</summary>
    public void Reset(Action onArrival)
    {
        if (_isReset) return;
        Flush();
        (_isClosed, _isReset) = (true, true);
        internet.Agenda.At(Instant.Later(_lastArrival, internet.Agenda.Now + internet.DrawWay()), onArrival);
    }

    public int Receive(Span<byte> buffer, Moment now, out Instant stamp)
    {
        (stamp, var received) = (Instant.Zero, 0);
        while (received < buffer.Length && _readable.TryPeek(out var segment))
        {
            var length = Math.Min(segment.Bytes.Length, buffer.Length - received);
            segment.Bytes.Span[..length].CopyTo(buffer[received..]);
            (segment.Bytes, stamp) = (segment.Bytes[length..], segment.Arrived!.Value);
            received += length;
            if (segment.Bytes.IsEmpty) _readable.Dequeue();
        }

        if (received > 0 || HasEnded) socket.Traced?.Tell($"the generator reads {received} bytes");
        socket.Wire.BytesRead += received;
        var position = socket.Wire.BytesRead + (received == 0 && HasEnded ? 1 : 0);
        while (_unread.TryPeek(out var delivery) && delivery.End <= position)
        {
            (_unread.Dequeue().Read, delivery.Newest) = (now, _lastReadable);
            now.Turn.ResumesRequests |= delivery.ResumesRequests;
        }

        return received;
    }

    /// <summary>The stamp that a read of so many bytes would have; zero if there are none.</summary>
    public Instant PeekStamp(int length)
    {
        var stamp = Instant.Zero;
        foreach (var segment in _readable)
        {
            stamp = segment.Arrived!.Value;
            if ((length -= segment.Bytes.Length) <= 0) break;
        }

        return stamp;
    }

    private void Transmit(ReadOnlyMemory<byte> bytes)
    {
        var segment = new Segment { Bytes = bytes, Acknowledges = socket.Up.Arrived };
        _underWay.Enqueue(segment);
        var arrival = _lastArrival = Instant.Later(_lastArrival, internet.Agenda.Now + internet.DrawWay());
        if (internet.DrawLoss())
        {
            socket.Traced?.Tell($"a segment of {bytes.Length} bytes to the generator is lost");
            (socket.Wire.HasLoss, arrival) = (true, arrival + internet.DrawRetransmit());
        }

        internet.Agenda.At(arrival, () => Arrive(segment));
    }

    private void Arrive(Segment segment)
    {
        if (!socket.IsOpen) return;
        var now = internet.Agenda.Now;
        segment.Arrived = now;
        socket.Up.Acknowledge(segment.Acknowledges);
        if (_underWay.Peek() != segment) _early++;
        while (_underWay.TryPeek(out var next) && next.Arrived is not null) Admit(_underWay.Dequeue(), now);
        while (_unarrived.TryPeek(out var delivery) && delivery.End <= _arrived)
        {
            delivery.Arrived = now;
            _unread.Enqueue(_unarrived.Dequeue());
        }

        socket.OnSegment();
    }

    private void Admit(Segment segment, Instant now)
    {
        socket.Traced?.Tell(
            segment.Bytes.IsEmpty ? "the close arrives" : $"{segment.Bytes.Length} bytes arrive");
        (_arrived, _lastReadable) = (_arrived + Math.Max(1, segment.Bytes.Length), now);
        if (segment.Bytes.IsEmpty) (HasEnded, socket.Wire.EndedByServer) = (true, now);
        else _readable.Enqueue(segment);
    }

    private sealed class Segment
    {
        /// <summary>Those that are not read yet. The close has none.</summary>
        public ReadOnlyMemory<byte> Bytes { get; set; }

        public long Acknowledges { get; init; }

        public Instant? Arrived { get; set; }
    }
}

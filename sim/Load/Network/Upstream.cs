using System.Buffers;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Network;

/// <summary>The bytes from a generator to its server.</summary>
/// <remarks>The server's parser has seen them before they leave, so only their positions travel.</remarks>
internal sealed class Upstream(Internet internet, TcpSocket socket)
{
    // Linux holds back the acknowledgement of a short request, as the response can carry it.
    private const int DelayedAckBytesMax = 1460;
    private static readonly Duration DelayedAck = Duration.FromMilliseconds(40);

    private readonly Queue<(long Position, Action Act)> _awaited = new();

    // Those that the socket has not taken in full, with the position of their end once that is known.
    private readonly List<(WireRequest Request, long End)> _unfinished = [];

    // What was offered from the position _start on, and how much of it the parser has used.
    private readonly ArrayBufferWriter<byte> _offered = new();
    private long _start;
    private int _parsed;

    // The generator goes on after a send that has failed, so its position can be after the socket's.
    private long _position;
    private long _taken;
    private long _acknowledged;
    private bool _isFull;
    private Instant _lastArrival;

    /// <summary>How many bytes the server's kernel has.</summary>
    public long Arrived { get; private set; }

    public int Unacknowledged => (int)(_taken - _acknowledged);

    /// <summary>As on Linux, a socket is writable once a third of its buffer is free.</summary>
    public bool HasRoom => 3L * Unacknowledged <= 2L * internet.Plan.SendBufferBytes;

    /// <summary>Acts when the server has all bytes before a position. Positions must not fall.</summary>
    public void OnArrival(long position, Action act) => _awaited.Enqueue((position, act));

    /// <summary>Adds a request to the log.</summary>
    public void Begin(WireRequest request)
    {
        socket.Traced?.Tell($"the generator sends '{request.Step}' (stream {request.Stream})");
        request.LastSent = request.Sent.At;
        internet.Log.Requests.Add(request);
        socket.Wire.Requests.Add(request);
        _unfinished.Add((request, long.MaxValue));
    }

    /// <summary>The request ends at a position.</summary>
    public void End(WireRequest request, long position)
    {
        if (_unfinished.FindIndex(one => one.Request == request) is >= 0 and var at)
            _unfinished[at] = (request, position);
    }

    /// <summary>Shows the parser the bytes that it has not seen in an earlier offer.</summary>
    public void Offer(ReadOnlySpan<byte> bytes, IPeer peer, Moment now)
    {
        if (_parsed == _offered.WrittenCount && _position == _start + _parsed)
        {
            (_start, _parsed) = (_position, 0);
            _offered.ResetWrittenCount();
        }

        var known = (int)(_start + _offered.WrittenCount - _position);
        if (known < bytes.Length) _offered.Write(bytes[known..]);
        while (_parsed < _offered.WrittenCount
            && peer.Read(_offered.WrittenSpan[_parsed..], _start + _parsed, now) is > 0 and var used)
            _parsed += used;
    }

    public void Skip(int bytes) => _position += bytes;

    /// <param name="bytes">Were just offered.</param>
    public int Send(ReadOnlySpan<byte> bytes, Moment now)
    {
        var taken = Math.Min(bytes.Length, internet.Plan.SendBufferBytes - Unacknowledged);
        now.Turn.ResumesRequests |= _isFull;
        _isFull = taken < bytes.Length;
        socket.Wire.WasFull |= _isFull;
        socket.Traced?.Tell($"the socket takes {taken} of {bytes.Length} bytes");
        if (taken == 0) return bytes.IsEmpty ? 0 : SocketResults.WouldWait;
        if (!_offered.WrittenSpan[(int)(_position - _start)..].StartsWith(bytes[..taken]))
            internet.Log.Violations.Add($"{socket.Wire} left out bytes that its socket had not taken");
        for (var left = taken; left > 0;)
        {
            var length = internet.DrawSegment(left);
            Transmit(_taken += length, isUrgent: _isFull || taken > DelayedAckBytesMax || !HasRoom);
            left -= length;
        }

        _position += taken;
        NoteProgress(now.At);
        return taken;
    }

    /// <summary>The close follows all bytes that the socket has taken.</summary>
    public void Close(Action onArrival) => internet.Agenda.At(
        Instant.Later(_lastArrival, internet.Agenda.Now + internet.DrawWay()), onArrival);

    /// <summary>The generator's kernel learns that the server has so many bytes.</summary>
    public void Acknowledge(long bytes) => _acknowledged = Math.Max(_acknowledged, bytes);

    private void NoteProgress(Instant now)
    {
        foreach (var (request, end) in _unfinished)
            if (request.Reset is null) (request.LastSent, request.IsWhole) = (now, end <= _taken);
        _unfinished.RemoveAll(static one => one.Request.IsWhole || one.Request.Reset is not null);
    }

    // The server can read nothing behind a lost segment, so later ones are as late as that.
    private void Transmit(long end, bool isUrgent)
    {
        var arrival = internet.Agenda.Now + internet.DrawWay();
        if (internet.DrawLoss())
        {
            socket.Traced?.Tell("a segment to the server is lost");
            (socket.Wire.HasLoss, arrival) = (true, arrival + internet.DrawRetransmit());
        }

        _lastArrival = Instant.Later(_lastArrival, arrival);
        internet.Agenda.At(_lastArrival, () => Arrive(end, isUrgent));
    }

    private void Arrive(long end, bool isUrgent)
    {
        if (!socket.ReachesServer()) return;
        Arrived = end;
        while (_awaited.TryPeek(out var next) && next.Position <= end) _awaited.Dequeue().Act();
        internet.Agenda.After(internet.DrawWay() + (isUrgent ? Duration.Zero : DelayedAck), () =>
        {
            if (!socket.IsOpen || end <= _acknowledged) return;
            Acknowledge(end);
            socket.OnSegment();
        });
    }
}

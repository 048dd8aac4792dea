using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Keeps the time that bytes wait for the loop out of the latencies, and the time that they wait for
/// the network in.</summary>
internal sealed partial class Link
{
    private ArrivalCheck _arrivals;
    private long _arrived;
    private long _idleSince;

    // How long the event that is being handled has waited for the loop.
    private long _delay;

    /// <summary>Goes on after events of its socket; those of an earlier one are ignored.</summary>
    public void Handle(long key, DescriptorEvents events, long now)
    {
        if (key != _key) return;
        if (_stage == Stage.Open)
        {
            Owner.OnReady(events, now);
            return;
        }

        var written = Written;
        _delay = LoopDelay();
        GoOn();
        // A part of the server's handshake needs no reply. The link would have waited for the rest anyway.
        if (Written != written) LeaveOutDelay();
        (_delay, _idleSince) = (0, _loop.Now);
    }

    /// <summary>When the bytes that it has just received could first be read.</summary>
    /// <param name="from">Bytes from before this instant are no response, so their time is wrong.</param>
    public long ArrivedAt(long from) => _arrived > from ? _arrived : _loop.Now;

    // Follows each call that may read the socket. TLS can keep such bytes for later calls.
    private void NoteArrival()
    {
        if (_loop.Sockets.TakeArrival() is > 0 and var stamp)
            _arrived = Math.Max(_arrived, ReadableAt(stamp));
    }

    private long ReadableAt(long stamp) => stamp == 0 || _arrivals.Skips(_loop.Now - stamp)
        ? stamp
        : _arrivals.ReadableAt(stamp, _loop.Sockets.OrderOf(_socket), _loop.Now);

    private void LeaveOutDelay() => (Times, _delay) = (Times.Without(_delay), 0);

    private long LoopDelay()
    {
        // After the look, a stall would count as a delay although the rest of the bytes had not come yet.
        var now = _loop.Now;
        var connectedAt = ConnectDeadline - _connectNanoseconds;
        var since = _stage != Stage.Connecting ? ReadableAt(_loop.Sockets.PeekArrival(_socket, _loop.Buffer))
            : _loop.Sockets.ConnectTimeOf(_socket) is { } roundTrip ? connectedAt + roundTrip
            : 0;
        // Bytes that came while it worked on earlier ones have not delayed anything.
        var waited = since == 0 ? 0 : now - Math.Max(since, _idleSince);
        return Math.Max(0, waited);
    }
}

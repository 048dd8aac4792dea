using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Generator.Loop;

/// <summary>Keeps the time that bytes wait for the loop out of the latencies.</summary>
internal sealed partial class Link
{
    private long _arrived;
    private long _idleSince;

    /// <summary>Like <see cref="OnReady"/>, and takes the loop's delay out of the link's times.</summary>
    public void Handle(long key, DescriptorEvents events, long now)
    {
        if (key != _key) return;
        if (_stage == Stage.Open)
        {
            OnReady(key, events, now);
            return;
        }

        Times = Times.Without(LoopDelay());
        OnReady(key, events, now);
        _idleSince = MonotonicClock.Nanoseconds;
        // What a handshake has read must not date another link's answer.
        _ = Os.Sockets.TakeArrival();
    }

    /// <summary>When the bytes that it has just received reached the machine.</summary>
    /// <param name="from">Bytes from before this instant cannot be an answer, so their time is wrong.</param>
    /// <param name="now">Counts if the system has not told.</param>
    public long ArrivedAt(long from, long now)
    {
        // TLS can keep bytes of an earlier read.
        if (Os.Sockets.TakeArrival() is > 0 and var arrival) _arrived = arrival;
        return _arrived > from ? _arrived : Math.Max(from, now);
    }

    private long LoopDelay()
    {
        var connectedAt = ConnectDeadline - _connectNanoseconds;
        var since = _stage != Stage.Connecting ? Os.Sockets.PeekArrival(_socket, _loop.Buffer)
            : Os.Sockets.ConnectTimeOf(_socket) is { } roundTrip ? connectedAt + roundTrip
            : 0;
        // Bytes that came while it worked on earlier ones have not delayed anything.
        var waited = since == 0 ? 0 : MonotonicClock.Nanoseconds - Math.Max(since, _idleSince);
        return Math.Max(0, waited);
    }
}

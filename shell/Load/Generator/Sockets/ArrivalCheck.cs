using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>Finds when the bytes of one socket could be read.</summary>
/// <remarks>The kernel tells when the last segment of a read came. If an earlier one was lost or late, nobody
/// could read it then. Such bytes get the coarser time at which the gap was filled.</remarks>
internal struct ArrivalCheck
{
    private const int SampleReads = 16;
    private const long SkippedNanosecondsMax = 1_000_000;

    private uint _early;
    private long _checkedAt;
    private long _reads;

    /// <summary>Whether a read needs no check, which costs a system call. While a socket has had no early
    /// segment, only some of the reads are checked whose time can be wrong by less than 1 ms.</summary>
    /// <param name="waited">Nanoseconds since the last segment of the read came.</param>
    public bool Skips(long waited) =>
        ++_reads > SampleReads && _reads % SampleReads != 0 && _early == 0 && waited < SkippedNanosecondsMax;

    /// <param name="stamp">When the last segment of a read came.</param>
    /// <param name="order">Asked after that read.</param>
    /// <param name="now">Taken after <paramref name="order"/>.</param>
    public long ReadableAt(long stamp, SegmentOrder order, long now)
    {
        // An early segment was counted since the last check, or it has waited since before that check.
        var mayBeEarly = order.Early is { } early
            ? early != _early || (early != 0 && stamp <= _checkedAt)
            : stamp < order.ReadableFrom;
        (_early, _checkedAt) = (order.Early ?? 0, now);
        return mayBeEarly ? Math.Max(stamp, order.ReadableBy) : stamp;
    }
}

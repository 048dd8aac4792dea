using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>Finds when the bytes of one socket could be read.</summary>
/// <remarks>The kernel tells when the last segment of a read came. If an earlier one was lost or late, nobody
/// could read it then. Such bytes get the coarser time at which the gap was filled.</remarks>
internal struct ArrivalCheck
{
    private uint _early;
    private long _checkedAt;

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

namespace Hyperscale.Det.Kernel;

/// <summary>Wall time for log entries. It is the host's clock, unless that is far from the clocks of most
/// members. It advances with the monotonic clock between readings, and is never before a stamp.</summary>
/// <remarks>A stamp that is too late holds all further ones back until the clocks reach it. So of two middle
/// clocks, the earlier one counts.</remarks>
[Fingerprinted]
public sealed partial class StampClock
{
    /// <summary>Clocks that differ by more disagree.</summary>
    public static readonly Duration Tolerance = Duration.FromSeconds(5);

    // What each clock showed, in milliseconds, when this host's monotonic one was zero.
    private readonly SortedMap<NodeId, long> _peers = [];
    private WallTime _told;
    private Instant _toldAt;
    private WallTime _last;

    [NotInFingerprint("follows from the readings")]
    private long _correction;

    /// <summary>The host's wall clock was <paramref name="wall"/> at <paramref name="now"/>.</summary>
    public void Observe(WallTime wall, Instant now)
    {
        (_told, _toldAt) = (wall, now);
        Compare();
    }

    /// <summary>Another member has read its clock between <paramref name="askedAt"/> and now. That reading
    /// also counts after the member is gone.</summary>
    public void Hear(NodeId peer, WallTime wall, Instant askedAt, Instant now)
    {
        if (now - askedAt > Tolerance / 2) return;
        _peers[peer] = OriginOf(wall, now);
        Compare();
    }

    /// <summary>Stamps must not be earlier than this one, which may come from a recovered log.</summary>
    public void NotBefore(WallTime stamp)
    {
        if (stamp > _last) _last = stamp;
    }

    /// <summary>What the host's own clock shows.</summary>
    public WallTime OwnAt(Instant now) => _told + (now - _toldAt);

    public WallTime At(Instant now) =>
        new(Math.Max(_last.UnixMilliseconds, OwnAt(now).UnixMilliseconds + _correction));

    /// <summary>The time for a new entry.</summary>
    public WallTime Stamp(Instant now) => _last = At(now);

    /// <summary>By how much the host's clock is ahead, or behind if negative; null if it is right.</summary>
    public Duration? ErrorAt(Instant now)
    {
        var ahead = OwnAt(now).UnixMilliseconds - At(now).UnixMilliseconds;
        return Math.Abs(ahead) > Tolerance.Milliseconds ? Within(ahead) : null;
    }

    /// <summary>Time since the stamp; zero if this clock is behind.</summary>
    public Duration Since(WallTime stamp, Instant now) =>
        Within(Math.Max(0, At(now).UnixMilliseconds - stamp.UnixMilliseconds));

    /// <summary>When a term that began at the stamp is over: now, if it already is.</summary>
    public Instant EndOf(WallTime stamp, Duration term, Instant now) =>
        now + (term - Duration.Shorter(Since(stamp, now), term));

    // The widest difference of stamps fits 64 bits only in milliseconds.
    private static Duration Within(long milliseconds) => Duration.FromMilliseconds(
        Math.Clamp(milliseconds, long.MinValue / 4_000_000, long.MaxValue / 4_000_000));

    private static long OriginOf(WallTime wall, Instant at) =>
        wall.UnixMilliseconds - (at - Instant.Zero).Milliseconds;

    private void Compare()
    {
        var (own, isNear) = (OriginOf(_told, _toldAt), true);
        foreach (var peer in _peers.Values) isNear &= Math.Abs(peer - own) <= Tolerance.Milliseconds;
        var middle = isNear ? own : _peers.Values.Append(own).Order().ElementAt(_peers.Count / 2);
        _correction = Math.Abs(middle - own) > Tolerance.Milliseconds ? middle - own : 0;
    }
}

namespace Hyperscale.Det.Kernel;

/// <summary>Wall time for log entries. It follows the host's clock, advances with the monotonic clock in
/// between, and never goes back.</summary>
[Fingerprinted]
public sealed partial class StampClock
{
    private WallTime _told;
    private Instant _toldAt;
    private WallTime _last;

    /// <summary>The host's wall clock was <paramref name="wall"/> at <paramref name="now"/>.</summary>
    public void Observe(WallTime wall, Instant now)
    {
        _told = wall;
        _toldAt = now;
    }

    /// <summary>Stamps must not be earlier than this one, which may come from a recovered log.</summary>
    public void NotBefore(WallTime stamp)
    {
        if (stamp > _last) _last = stamp;
    }

    public WallTime At(Instant now)
    {
        NotBefore(_told + (now - _toldAt));
        return _last;
    }

    /// <summary>Time since the stamp; zero if this clock is behind.</summary>
    public Duration Since(WallTime stamp, Instant now)
    {
        // Milliseconds: the widest difference of stamps fits 64 bits.
        var past = At(now).UnixMilliseconds - stamp.UnixMilliseconds;
        return Duration.FromMilliseconds(Math.Clamp(past, 0, long.MaxValue / 4_000_000));
    }

    /// <summary>When a term that began at the stamp is over: now, if it already is.</summary>
    public Instant EndOf(WallTime stamp, Duration term, Instant now) =>
        now + (term - Duration.Shorter(Since(stamp, now), term));
}

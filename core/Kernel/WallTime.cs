namespace Hyperscale.Det.Kernel;

/// <summary>Milliseconds since 1970-01-01 UTC, for display and log entries. Safety never depends on
/// it.</summary>
public readonly record struct WallTime(long UnixMilliseconds) : IComparable<WallTime>
{
    // A century, so that sums with a difference do not overflow.
    private const long MillisecondsApartMax = 36_500L * 86_400_000;

    public static WallTime operator +(WallTime a, Duration d) => new(a.UnixMilliseconds + d.Milliseconds);

    /// <summary>At most the 292 years that a duration holds, because a clock can be set to any
    /// date.</summary>
    public static Duration operator -(WallTime a, WallTime b) => Duration.FromMilliseconds(
        Math.Clamp(a.UnixMilliseconds - b.UnixMilliseconds, -MillisecondsApartMax, MillisecondsApartMax));

    public static bool operator <(WallTime a, WallTime b) => a.UnixMilliseconds < b.UnixMilliseconds;

    public static bool operator >(WallTime a, WallTime b) => a.UnixMilliseconds > b.UnixMilliseconds;

    public static bool operator <=(WallTime a, WallTime b) => a.UnixMilliseconds <= b.UnixMilliseconds;

    public static bool operator >=(WallTime a, WallTime b) => a.UnixMilliseconds >= b.UnixMilliseconds;

    public int CompareTo(WallTime other) => UnixMilliseconds.CompareTo(other.UnixMilliseconds);
}

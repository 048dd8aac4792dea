using System.Diagnostics;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>The system's time, with the timestamps of <see cref="Stopwatch"/> in nanoseconds.</summary>
internal sealed class StopwatchClock : TimeProvider
{
    private const long Second = 1_000_000_000;

    public static long Nanoseconds => NanosecondsOf(Stopwatch.GetTimestamp(), Stopwatch.Frequency);

    public override long TimestampFrequency => Second;

    public override long GetTimestamp() => Nanoseconds;

    // In two parts, because the ticks of some minutes times a billion overflow.
    internal static long NanosecondsOf(long ticks, long frequency) =>
        (ticks / frequency * Second) + (ticks % frequency * Second / frequency);
}

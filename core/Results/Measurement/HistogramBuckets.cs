using System.Numerics;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>Maps latencies in nanoseconds to buckets.</summary>
/// <remarks>Log-linear, after HdrHistogram: each doubling of the latency has <see cref="PerDoubling"/>
/// buckets of equal width. A bucket is at most 1/128 as wide as its lowest latency, so its middle is within
/// 0.4% of every latency in it. Below 256 ns, each nanosecond has its own bucket.</remarks>
public static class HistogramBuckets
{
    public const int PerDoubling = 128;

    /// <summary>About 19 hours. Longer latencies count as this.</summary>
    public const long LatencyMax = ((1L << 36) - 1) * 1_000;

    /// <summary>Buckets from 0 to <see cref="LatencyMax"/>.</summary>
    public static readonly int Count = IndexOf(LatencyMax) + 1;

    /// <param name="nanoseconds">From 0 to <see cref="LatencyMax"/>.</param>
    public static int IndexOf(long nanoseconds)
    {
        var shift = ShiftOf(nanoseconds);
        return (shift * PerDoubling) + (int)(nanoseconds >> shift);
    }

    /// <summary>The middle of a bucket, rounded down.</summary>
    public static long MiddleOf(int index)
    {
        if (index < 2 * PerDoubling) return index;
        var shift = (index / PerDoubling) - 1;
        var lowest = (long)(index - (shift * PerDoubling)) << shift;
        return lowest + (((1L << shift) - 1) / 2);
    }

    // How many low bits to drop, so that eight significant ones remain.
    private static int ShiftOf(long nanoseconds) =>
        Math.Max(0, BitOperations.Log2((ulong)nanoseconds | 1) - BitOperations.Log2(PerDoubling));
}

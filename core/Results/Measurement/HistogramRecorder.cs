using System.Collections.Immutable;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>Counts single latencies quickly.</summary>
public sealed class HistogramRecorder
{
    private readonly long[] _counts = new long[HistogramBuckets.Count];
    private long _min = long.MaxValue;
    private long _max = -1;

    /// <param name="nanoseconds">Values outside of 0 to <see cref="HistogramBuckets.LatencyMax"/> count as
    /// the nearest limit.</param>
    public void Record(long nanoseconds)
    {
        var latency = Math.Clamp(nanoseconds, 0, HistogramBuckets.LatencyMax);
        _counts[HistogramBuckets.IndexOf(latency)]++;
        if (latency < _min) _min = latency;
        if (latency > _max) _max = latency;
    }

    /// <summary>Records the same latency several times.</summary>
    public void Record(long nanoseconds, long count)
    {
        if (count <= 0) return;
        Record(nanoseconds);
        var latency = Math.Clamp(nanoseconds, 0, HistogramBuckets.LatencyMax);
        _counts[HistogramBuckets.IndexOf(latency)] += count - 1;
    }

    /// <summary>The same counts, which others can read while this one goes on.</summary>
    public HistogramRecorder Copy()
    {
        var copy = new HistogramRecorder { _min = _min, _max = _max };
        if (_max < 0) return copy;
        var first = HistogramBuckets.IndexOf(_min);
        _counts.AsSpan(first..(HistogramBuckets.IndexOf(_max) + 1)).CopyTo(copy._counts.AsSpan(first));
        return copy;
    }

    /// <summary>Everything that was recorded so far.</summary>
    public LatencyHistogram ToHistogram()
    {
        if (_max < 0) return LatencyHistogram.Empty;
        var buckets = ImmutableArray.CreateBuilder<HistogramBucket>();
        var last = HistogramBuckets.IndexOf(_max);
        for (var i = HistogramBuckets.IndexOf(_min); i <= last; i++)
            if (_counts[i] > 0) buckets.Add(new HistogramBucket(i, _counts[i]));
        var isWhole = LatencyHistogram.TryCreate(
            buckets.DrainToImmutable(), new Duration(_min), new Duration(_max), out var histogram);
        Invariant.Holds(isWhole);
        return histogram;
    }
}

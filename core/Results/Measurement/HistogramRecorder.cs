using System.Collections.Immutable;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>Counts single latencies quickly.</summary>
/// <remarks>It has only the buckets around its latencies. A load has several recorders for each step and
/// loop, and copies them for each report.</remarks>
public sealed class HistogramRecorder
{
    private long[] _counts = [];

    // The bucket of the first count.
    private int _first;
    private long _min = long.MaxValue;
    private long _max = -1;

    /// <param name="nanoseconds">Values outside of 0 to <see cref="HistogramBuckets.LatencyMax"/> count as
    /// the nearest limit.</param>
    public void Record(long nanoseconds) => Record(nanoseconds, 1);

    /// <summary>Records the same latency several times.</summary>
    public void Record(long nanoseconds, long count)
    {
        if (count <= 0) return;
        var latency = Math.Clamp(nanoseconds, 0, HistogramBuckets.LatencyMax);
        var bucket = HistogramBuckets.IndexOf(latency);
        if (bucket < _first || bucket >= _first + _counts.Length) Widen(bucket);
        _counts[bucket - _first] += count;
        if (latency < _min) _min = latency;
        if (latency > _max) _max = latency;
    }

    /// <summary>The same counts, which others can read while this one goes on.</summary>
    public HistogramRecorder Copy() =>
        new() { _counts = [.. _counts], _first = _first, _min = _min, _max = _max };

    /// <summary>Everything that was recorded so far.</summary>
    public LatencyHistogram ToHistogram()
    {
        if (_max < 0) return LatencyHistogram.Empty;
        var buckets = ImmutableArray.CreateBuilder<HistogramBucket>();
        for (var i = 0; i < _counts.Length; i++)
            if (_counts[i] > 0) buckets.Add(new HistogramBucket(_first + i, _counts[i]));
        var isWhole = LatencyHistogram.TryCreate(
            buckets.DrainToImmutable(), new Duration(_min), new Duration(_max), out var histogram);
        Invariant.Holds(isWhole);
        return histogram;
    }

    // It grows by whole doublings of the latency, so only a few times.
    private void Widen(int bucket)
    {
        var start = bucket - (bucket % HistogramBuckets.PerDoubling);
        if (_counts.Length == 0) _first = start;
        var first = Math.Min(_first, start);
        var end = Math.Max(_first + _counts.Length, start + HistogramBuckets.PerDoubling);
        var counts = new long[end - first];
        _counts.CopyTo(counts, _first - first);
        _counts = counts;
        _first = first;
    }
}

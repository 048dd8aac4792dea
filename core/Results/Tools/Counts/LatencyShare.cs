using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Tools.Counts;

/// <summary>Divides latencies evenly.</summary>
internal static class LatencyShare
{
    /// <summary>At most <paramref name="count"/> latencies, taken evenly from all, and the others.</summary>
    public static (LatencyHistogram Part, LatencyHistogram Others) Split(LatencyHistogram all, long count)
    {
        if (count >= all.Count) return (all, LatencyHistogram.Empty);
        var (part, rest) = (new HistogramRecorder(), new HistogramRecorder());
        var (seen, taken) = (0L, 0L);
        foreach (var (index, bucketCount) in all.Buckets)
        {
            seen += bucketCount;
            // After the last bucket, exactly the wanted count is taken.
            var until = (long)((Int128)seen * count / all.Count);
            var latency = Math.Clamp(
                HistogramBuckets.MiddleOf(index), all.Min.Nanoseconds, all.Max.Nanoseconds);
            part.Record(latency, until - taken);
            rest.Record(latency, bucketCount - (until - taken));
            taken = until;
        }

        return (part.ToHistogram(), rest.ToHistogram());
    }
}

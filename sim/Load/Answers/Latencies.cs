using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>The latencies of several histograms together.</summary>
internal sealed class Latencies
{
    /// <summary>The manual's bound for the error of a percentile.</summary>
    private const double Precision = 0.004;

    // Reports have whole microseconds.
    private const double RoundingMs = 0.001;

    private readonly List<(double Ms, long Count)> _rising;

    public Latencies(IEnumerable<LatencyHistogram?> parts)
    {
        List<LatencyHistogram> all = [.. parts.OfType<LatencyHistogram>().Where(part => part.Count > 0)];
        _rising =
        [
            .. all.SelectMany(part => part.Buckets).OrderBy(bucket => bucket.Index)
                .Select(bucket => (HistogramBuckets.MiddleOf(bucket.Index) / 1e6, bucket.Count)),
        ];
        Count = _rising.Sum(bucket => bucket.Count);
        if (Count == 0) return;
        MinMs = Around(all.Min(part => part.Min.Nanoseconds) / 1e6, 0);
        MaxMs = Around(all.Max(part => part.Max.Nanoseconds) / 1e6, 0);
    }

    public long Count { get; }

    public Interval MinMs { get; }

    public Interval MaxMs { get; }

    public Interval MeanMs => Around(_rising.Sum(one => one.Ms * one.Count) / Count, Precision);

    /// <summary>The latency that this share of them does not exceed; zero if there are none.</summary>
    public Interval FindPercentileMs(decimal share)
    {
        var left = Math.Ceiling(share * Count);
        return Around(_rising.Find(bucket => (left -= bucket.Count) <= 0).Ms, Precision);
    }

    /// <summary>By how much they exceed a limit, all together.</summary>
    public double SumMsBeyond(double limitMs) =>
        _rising.Sum(one => Math.Max(0, one.Ms - limitMs) * one.Count);

    /// <summary>Only those in higher buckets than a limit.</summary>
    public static LatencyHistogram KeepAbove(LatencyHistogram all, double limitMs) => LatencyHistogram.From(
        all.Buckets.Where(bucket => bucket.Index > HistogramBuckets.IndexOf((long)(limitMs * 1e6)))
            .Select(bucket => (HistogramBuckets.MiddleOf(bucket.Index) / 1000, bucket.Count)));

    private static Interval Around(double ms, double error) =>
        ((Interval)ms).Widen((ms * error) + RoundingMs);
}

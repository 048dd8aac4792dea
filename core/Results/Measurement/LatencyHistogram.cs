using System.Collections.Immutable;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Measurement;

/// <summary>Latencies for storage, messages and merging.</summary>
/// <remarks>It uses only integers, so that ledgers can store it. Merging adds the counts of equal buckets, so
/// the order does not matter. Quantiles are within 0.4% of a measured latency. Minimum and maximum are
/// exact.</remarks>
[Fingerprinted]
public sealed partial class LatencyHistogram
{
    public static readonly LatencyHistogram Empty = new([], 0, Duration.Zero, Duration.Zero);

    private LatencyHistogram(
        ImmutableArray<HistogramBucket> buckets, long count, Duration min, Duration max) =>
        (Buckets, Count, Min, Max) = (buckets, count, min, max);

    /// <summary>All buckets with latencies, in rising order.</summary>
    public ImmutableArray<HistogramBucket> Buckets { get; }

    public long Count { get; }

    /// <summary>Zero when empty.</summary>
    public Duration Min { get; }

    /// <summary>Zero when empty.</summary>
    public Duration Max { get; }

    internal bool IsEmpty => Count == 0;

    /// <summary>From (microseconds, count) pairs in any order.</summary>
    public static LatencyHistogram From(IEnumerable<(long Microseconds, long Count)> latencies)
    {
        const long most = HistogramBuckets.LatencyMax / 1_000;
        List<Centroid> sorted =
        [
            .. latencies.Where(latency => latency.Count > 0)
                .Select(latency => (Math.Clamp(latency.Microseconds, 0, most), latency.Count))
                .Select(latency => new Centroid(latency.Item1 * 1_000, latency.Count))
                .OrderBy(latency => latency.MeanNanoseconds),
        ];
        if (sorted.Count == 0) return Empty;
        return OfSorted(
            sorted, new Duration(sorted[0].MeanNanoseconds), new Duration(sorted[^1].MeanNanoseconds));
    }

    /// <summary>From a digest. Latencies that it stores as one mean end up in one bucket.</summary>
    public static LatencyHistogram Of(LatencyDigest digest) =>
        digest.Count == 0 ? Empty : OfSorted(digest.Centroids, digest.Min, digest.Max);

    /// <summary>Creates a histogram from its parts; false if they do not match.</summary>
    public static bool TryCreate(
        ImmutableArray<HistogramBucket> buckets, Duration min, Duration max, out LatencyHistogram histogram)
    {
        histogram = Empty;
        if (buckets.Length == 0) return min == Duration.Zero && max == Duration.Zero;
        if (min < Duration.Zero || min > max || max.Nanoseconds > HistogramBuckets.LatencyMax) return false;
        long count = 0;
        var last = -1;
        foreach (var bucket in buckets)
        {
            if (bucket.Index <= last || bucket.Index >= HistogramBuckets.Count) return false;
            if (bucket.Count <= 0 || bucket.Count > long.MaxValue - count) return false;
            count += bucket.Count;
            last = bucket.Index;
        }

        // The extremes of a digest can be outside of the buckets, but not inside.
        if (HistogramBuckets.IndexOf(min.Nanoseconds) > buckets[0].Index) return false;
        if (HistogramBuckets.IndexOf(max.Nanoseconds) < last) return false;
        histogram = new LatencyHistogram(buckets, count, min, max);
        return true;
    }

    /// <summary>Each latency counts as the middle of its bucket.</summary>
    public LatencyDigest ToDigest() => LatencyDigest.From(Buckets.Select(bucket => (
        Math.Clamp(HistogramBuckets.MiddleOf(bucket.Index), Min.Nanoseconds, Max.Nanoseconds) / 1_000,
        bucket.Count)));

    /// <summary>Adds the latencies of both.</summary>
    public LatencyHistogram Merge(LatencyHistogram other)
    {
        if (other.Count == 0) return this;
        if (Count == 0) return other;
        // A sum of many workers soon has every bucket of its range. Then the builder needs no copy.
        var range = Math.Max(Buckets[^1].Index, other.Buckets[^1].Index)
            - Math.Min(Buckets[0].Index, other.Buckets[0].Index) + 1;
        var merged = ImmutableArray.CreateBuilder<HistogramBucket>(
            Math.Min(range, Buckets.Length + other.Buckets.Length));
        int mine = 0, theirs = 0;
        while (mine < Buckets.Length || theirs < other.Buckets.Length)
        {
            var here = mine < Buckets.Length ? Buckets[mine].Index : int.MaxValue;
            var there = theirs < other.Buckets.Length ? other.Buckets[theirs].Index : int.MaxValue;
            var count = here <= there ? Buckets[mine++].Count : 0;
            if (there <= here) count += other.Buckets[theirs++].Count;
            merged.Add(new HistogramBucket(Math.Min(here, there), count));
        }

        return new LatencyHistogram(
            merged.DrainToImmutable(), Count + other.Count,
            Min < other.Min ? Min : other.Min, Max > other.Max ? Max : other.Max);
    }

    /// <summary>What was added to <paramref name="earlier"/>, with extremes as exact as the buckets; empty if
    /// this does not include all of it.</summary>
    public LatencyHistogram Since(LatencyHistogram earlier)
    {
        var added = ImmutableArray.CreateBuilder<HistogramBucket>();
        var at = 0;
        foreach (var bucket in Buckets)
        {
            var isOld = at < earlier.Buckets.Length && earlier.Buckets[at].Index <= bucket.Index;
            var before = isOld ? earlier.Buckets[at++] : bucket with { Count = 0 };
            if (before.Index < bucket.Index || before.Count > bucket.Count) return Empty;
            if (before.Count < bucket.Count) added.Add(bucket with { Count = bucket.Count - before.Count });
        }

        if (at < earlier.Buckets.Length || added.Count == 0) return Empty;
        var buckets = added.DrainToImmutable();
        Duration InRange(HistogramBucket bucket) => new(
            Math.Clamp(HistogramBuckets.MiddleOf(bucket.Index), Min.Nanoseconds, Max.Nanoseconds));
        return new LatencyHistogram(
            buckets, Count - earlier.Count, InRange(buckets[0]), InRange(buckets[^1]));
    }

    /// <summary>The same latencies in wider buckets. Minimum and maximum stay exact.</summary>
    public LatencyHistogram Coarser(int times)
    {
        if (Count == 0) return this;
        var (first, last) = (Buckets[0].Index, Buckets[^1].Index);
        var wider = Buckets.GroupBy(bucket => bucket.Index / times).Select(group => new HistogramBucket(
            Math.Clamp((group.Key * times) + (times / 2), first, last), group.Sum(bucket => bucket.Count)));
        return new LatencyHistogram([.. wider], Count, Min, Max);
    }

    /// <summary>The latency that <paramref name="perMillion"/> of a million latencies do not exceed, by
    /// nearest rank; zero if empty.</summary>
    public Duration Quantile(int perMillion)
    {
        var rank = (long)((((Int128)Count * perMillion) + 999_999) / 1_000_000);
        if (rank <= 1) return Min;
        if (rank >= Count) return Max;
        var at = 0;
        for (var below = Buckets[0].Count; below < rank; below += Buckets[at].Count) at++;
        var middle = HistogramBuckets.MiddleOf(Buckets[at].Index);
        return new Duration(Math.Clamp(middle, Min.Nanoseconds, Max.Nanoseconds));
    }

    /// <summary>The average, within 0.4%; zero if empty.</summary>
    public Duration Mean
    {
        get
        {
            if (Count == 0) return Duration.Zero;
            var sum = Int128.Zero;
            foreach (var bucket in Buckets)
                sum += (Int128)HistogramBuckets.MiddleOf(bucket.Index) * bucket.Count;
            return new Duration(Math.Clamp((long)(sum / Count), Min.Nanoseconds, Max.Nanoseconds));
        }
    }

    /// <summary>How many latencies are in buckets above that of <paramref name="limit"/>.</summary>
    public long CountAbove(Duration limit)
    {
        var last = HistogramBuckets.IndexOf(limit.Nanoseconds);
        return Buckets.Where(bucket => bucket.Index > last).Sum(bucket => bucket.Count);
    }

    /// <summary>The sum of the latencies that <see cref="CountAbove"/> counts.</summary>
    internal long MillisecondsAbove(Duration limit) => limit >= Max ? 0 : (long)Math.Min(
        JobLimits.CountMax,
        Buckets.Where(bucket => bucket.Index > HistogramBuckets.IndexOf(limit.Nanoseconds))
            .Sum(bucket => HistogramBuckets.MiddleOf(bucket.Index) / 1e6m * bucket.Count));

    /// <summary>By how much these latencies exceed the limit, all together.</summary>
    internal long MillisecondsBeyond(Duration limit) =>
        (long)Int128.Max(0, MillisecondsAbove(limit) - ((Int128)CountAbove(limit) * limit.Milliseconds));

    /// <summary>Only the latencies that <see cref="CountAbove"/> counts.</summary>
    internal LatencyHistogram Above(Duration limit) => From(
        Buckets.Where(bucket => bucket.Index > HistogramBuckets.IndexOf(limit.Nanoseconds))
            .Select(bucket => (HistogramBuckets.MiddleOf(bucket.Index) / 1000, bucket.Count)));

    private static LatencyHistogram OfSorted(IReadOnlyList<Centroid> latencies, Duration min, Duration max)
    {
        var buckets = ImmutableArray.CreateBuilder<HistogramBucket>(latencies.Count);
        var total = 0L;
        foreach (var (nanoseconds, count) in latencies)
        {
            var index = HistogramBuckets.IndexOf(nanoseconds);
            total += count;
            if (buckets.Count > 0 && buckets[^1].Index == index)
                buckets[^1] = new HistogramBucket(index, buckets[^1].Count + count);
            else buckets.Add(new HistogramBucket(index, count));
        }

        return new LatencyHistogram(buckets.DrainToImmutable(), total, min, max);
    }
}

/// <param name="Index">Index in <see cref="HistogramBuckets"/>.</param>
public readonly record struct HistogramBucket(int Index, long Count);

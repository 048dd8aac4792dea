using System.Collections.Immutable;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Latencies for storage and messages: an immutable <see cref="TDigest"/> in whole
/// nanoseconds.</summary>
/// <remarks>It uses only integers, so that ledgers can store it. Latencies above <see cref="LatencyMax"/>
/// count as that. Merging keeps exact counts. Quantiles of up to <see cref="ExactMax"/> latencies are
/// exact.</remarks>
public sealed class LatencyDigest
{
    /// <summary>About 19 hours.</summary>
    public static readonly Duration LatencyMax = Duration.FromMicroseconds((1L << 36) - 1);

    /// <summary>Up to this many latencies are kept one by one, with the standard delta.</summary>
    public const int ExactMax = (2 * TDigest.DeltaStandard) - 1;

    /// <summary>The most centroids, with any delta.</summary>
    public const int CentroidsMax = (2 * ScaleK1.DeltaMax) - 1;

    public static readonly LatencyDigest Empty = new([], 0, Duration.Zero, Duration.Zero);

    // Written by hand: recorded values of it show that digests are the same on every processor.
    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(Count);
        fingerprint.Add(Min.Nanoseconds);
        fingerprint.Add(Max.Nanoseconds);
        foreach (var centroid in Centroids)
        {
            fingerprint.Add(centroid.MeanNanoseconds);
            fingerprint.Add(centroid.Weight);
        }
    }

    private LatencyDigest(ImmutableArray<Centroid> centroids, long count, Duration min, Duration max) =>
        (Centroids, Count, Min, Max) = (centroids, count, min, max);

    /// <summary>Sorted by mean.</summary>
    public ImmutableArray<Centroid> Centroids { get; }

    public long Count { get; }

    /// <summary>Zero when empty.</summary>
    public Duration Min { get; }

    /// <summary>Zero when empty.</summary>
    public Duration Max { get; }

    internal bool IsEmpty => Count == 0;

    /// <summary>From (microseconds, count) pairs in any order. Throws for negative latencies.</summary>
    public static LatencyDigest From(IEnumerable<(long Microseconds, long Count)> latencies)
    {
        var digest = new TDigest();
        foreach (var (raw, count) in latencies)
        {
            var microseconds = Math.Min(raw, LatencyMax.Nanoseconds / 1_000);
            if (count > 0 && raw >= 0) digest.AddRepeated(microseconds * 1_000, count);
        }

        return Of(digest);
    }

    /// <summary>From a digest in nanoseconds.</summary>
    public static LatencyDigest Of(TDigest digest)
    {
        if (digest.Count == 0) return Empty;
        var (min, max) = (Whole(digest.Min), Whole(digest.Max));
        var centroids = ImmutableArray.CreateBuilder<Centroid>();
        digest.CopyTo(centroids, Whole);
        return new LatencyDigest(centroids.DrainToImmutable(), digest.Count, new(min), new(max));
    }

    /// <summary>Creates a digest from its parts; false if they do not match.</summary>
    public static bool TryCreate(
        ImmutableArray<Centroid> centroids, Duration min, Duration max, out LatencyDigest digest)
    {
        digest = Empty;
        if (centroids.Length == 0) return min == Duration.Zero && max == Duration.Zero;
        if (centroids.Length > CentroidsMax) return false;
        if (min < Duration.Zero || min > max || max > LatencyMax) return false;
        long count = 0;
        var last = min.Nanoseconds;
        foreach (var centroid in centroids)
        {
            if (centroid.Weight <= 0 || centroid.Weight > TDigest.CountMax - count) return false;
            if (centroid.MeanNanoseconds < last) return false;
            count += centroid.Weight;
            last = centroid.MeanNanoseconds;
        }

        if (last > max.Nanoseconds) return false;
        // If every latency is kept, the smallest and largest must be among them.
        var isEachKept = count == centroids.Length;
        if (isEachKept && (centroids[0].MeanNanoseconds != min.Nanoseconds || last != max.Nanoseconds))
            return false;
        digest = new LatencyDigest(centroids, count, min, max);
        return true;
    }

    /// <summary>The latency that <paramref name="perMillion"/> of a million latencies do not exceed, by
    /// nearest rank; zero if empty.</summary>
    public Duration Quantile(int perMillion) => new(Whole(ToDigest().QuantilePerMillion(perMillion)));

    /// <summary>A mutable digest in nanoseconds.</summary>
    public TDigest ToDigest()
    {
        var digest = new TDigest();
        AddTo(digest);
        return digest;
    }

    /// <summary>Adds all latencies to a digest in nanoseconds.</summary>
    public void AddTo(TDigest digest)
    {
        if (Count > 0) digest.Merge(Centroids, Min.Nanoseconds, Max.Nanoseconds);
    }

    internal LatencyDigest Merge(LatencyDigest other, SloConfig config)
    {
        var merged = new TDigest(config.TDigestDelta, config.TDigestMaxUnmerged);
        AddTo(merged);
        other.AddTo(merged);
        return Of(merged);
    }

    private static long Whole(double nanoseconds) =>
        (long)Math.Min(Math.Round(nanoseconds), LatencyMax.Nanoseconds);
}

/// <summary>Latencies that are stored as one mean.</summary>
public readonly record struct Centroid(long MeanNanoseconds, long Weight);

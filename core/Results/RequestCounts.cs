using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results;

/// <summary>What is counted both for a workload and for each of its steps.</summary>
/// <remarks>Each record stores the counts itself, because their field numbers differ.</remarks>
public abstract record RequestCounts
{
    public abstract long Requests { get; init; }
    public abstract long Errors { get; init; }
    public abstract long BytesReceived { get; init; }
    public abstract LatencyHistogram Succeeded { get; init; }
    public abstract LatencyHistogram Failed { get; init; }
    public abstract TrafficStats? Traffic { get; init; }

    /// <summary>Latencies of all responses and timeouts.</summary>
    public virtual LatencyHistogram Latency => Succeeded.Merge(Failed);

    /// <summary>Adds the counts of a part. The other fields of the sum stay.</summary>
    internal static T Plus<T>(T sum, RequestCounts part) where T : RequestCounts => sum with
    {
        Requests = sum.Requests + part.Requests,
        Errors = sum.Errors + part.Errors,
        BytesReceived = sum.BytesReceived + Math.Min(part.BytesReceived, long.MaxValue - sum.BytesReceived),
        Succeeded = sum.Succeeded.Merge(part.Succeeded),
        Failed = sum.Failed.Merge(part.Failed),
        Traffic = TrafficStats.Merge(sum.Traffic, part.Traffic),
    };

    private protected static T Coarser<T>(T counts, int times) where T : RequestCounts => counts with
    {
        Succeeded = counts.Succeeded.Coarser(times),
        Failed = counts.Failed.Coarser(times),
        Traffic = counts.Traffic?.Coarser(times),
    };
}

using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>All latencies of a time bucket so far. A newer report replaces an older one.</summary>
/// <param name="Number">Rises by one for each bucket of an attempt, from 0.</param>
[Encoded]
public sealed partial record LatencyBucket(
    [Field(1)] long Number,
    [Field(2, Presence.Optional)] LatencyDigest Latency)
{
    /// <summary>More answers than any workload gets within a bucket. Sums over all jobs stay exact.</summary>
    public const long CountMax = 1L << 30;

    public static readonly LatencyBucket None = new(0, LatencyDigest.Empty);

    internal bool IsEmpty => Latency.IsEmpty;

    private void AfterRead(ref FieldReader reader)
    {
        if (Latency.Count > CountMax)
            reader.Fail($"latency counts {Latency.Count}; at most {CountMax} are allowed");
    }
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Computes the latency of a datacenter from its round trip and from what was learned.</summary>
public sealed class RoutingScorer(IBlendedLatencies latencies)
{
    /// <summary>Shorter round trips count as this. Otherwise their noise would decide among near datacenters.
    /// </summary>
    public const double LatencyMinMs = 10;

    /// <summary>What a healthy datacenter may add to a job beyond the round trip, mostly for its disks.
    /// </summary>
    public const double UsualDelayMs = 250;

    /// <summary>Computes the score of a candidate. Asks for its latency only once.</summary>
    /// <param name="isBootstrap">Whether the gate has no coordinate yet. Then the prediction is the same
    /// for all, and what was learned still counts.</param>
    public DatacenterRoutingScore Score(DatacenterCandidate candidate, bool isBootstrap, Instant now)
    {
        var latency =
            GetBlendedLatency(isBootstrap ? candidate with { RttMs = LatencyMinMs } : candidate, now);
        return new DatacenterRoutingScore(
            candidate.Name.Text,
            CandidateFilter.BucketOf(candidate),
            latency.BlendedMs,
            latency.ObservedMs,
            latency.Confidence,
            candidate.RttMs)
        {
            Reason = CandidateFilter.ReasonOf(candidate),
            SloLevel = candidate.SloLevel,
            ObservedJobs = latency.Samples,
            ObservedAge = latency.Age,
            IsPenalized = latency.IsPenalized,
        };
    }

    /// <summary>Whether one datacenter would come before the other if nothing was learned of them.</summary>
    public static bool WinsUnlearned(
        DatacenterRoutingScore one, DatacenterRoutingScore other, bool isBootstrap)
    {
        var order = Unlearned(one).CompareTo(Unlearned(other));
        return (order == 0 ? string.CompareOrdinal(one.Datacenter, other.Datacenter) : order) < 0;

        double Unlearned(DatacenterRoutingScore score) =>
            Math.Max(LatencyMinMs, isBootstrap ? 0 : score.PredictedRttMs);
    }

    /// <summary>A usual delay does not count. Otherwise a datacenter that has not run a job would always look
    /// better, and jobs would wander.</summary>
    public BlendedLatency GetBlendedLatency(DatacenterCandidate candidate, Instant now)
    {
        var latency = latencies.GetBlendedLatency(candidate.Name, candidate.RttMs, now);
        return latency.ObservedMs <= candidate.RttMs + UsualDelayMs
            ? latency with { BlendedMs = candidate.RttMs }
            : latency;
    }
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Weights of the parts of a score besides the latency.</summary>
/// <param name="Utilization">Weight of the utilization in the load factor; the circuits have one too.</param>
/// <param name="Preferred">Factor for preferred datacenters.</param>
public sealed record ScoreWeights(double Utilization, double Circuits, double Preferred)
{
    public static readonly ScoreWeights Default = new(0.5, 0.2, 0.9);
}

/// <summary>Computes scores: latency x load x preference.</summary>
public sealed class RoutingScorer(IBlendedLatencies latencies, ScoreWeights weights)
{
    /// <summary>Shorter round trips count as this, or only latency would matter.</summary>
    public const double LatencyMinMs = 1;

    /// <summary>What a healthy datacenter may add to a job beyond the round trip, mostly for its disks.
    /// </summary>
    public const double UsualDelayMs = 250;

    /// <summary>Computes the score of a candidate. Asks for its latency only once.</summary>
    /// <param name="isBootstrap">Whether the gate has no coordinate yet. Then the prediction is the same
    /// for all, and what was learned still counts.</param>
    public DatacenterRoutingScore Score(
        DatacenterCandidate candidate,
        RoutingRequest request,
        bool isBootstrap,
        Instant now)
    {
        var latency =
            GetBlendedLatency(isBootstrap ? candidate with { RttMs = LatencyMinMs } : candidate, now);
        var capacity = candidate.Capacity;
        var circuits = candidate.Managers == 0 ? 1 : (double)candidate.OpenCircuits / candidate.Managers;
        var load = 1 + (weights.Utilization * capacity.Utilization) + (weights.Circuits * circuits);
        var preference = request.Prefers(candidate.Name) ? weights.Preferred : 1;
        var score = Product(load, preference, latency.BlendedMs);
        return new DatacenterRoutingScore(
            candidate.Name.Text,
            CandidateFilter.BucketOf(candidate),
            latency.BlendedMs,
            latency.ObservedMs,
            latency.Confidence,
            candidate.RttMs,
            capacity.Utilization,
            circuits,
            load,
            preference,
            score)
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
            Product(score.LoadFactor, score.PreferenceFactor, isBootstrap ? 0 : score.PredictedRttMs);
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

    private static double Product(double load, double preference, double latencyMs) =>
        load * preference * Math.Max(LatencyMinMs, latencyMs);
}

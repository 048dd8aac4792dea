using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>A datacenter's health and latency.</summary>
/// <param name="BlendedLatencyMs">Predicted and observed latency combined.</param>
/// <param name="ObservedLatencyMs">Mean observed overhead; 0 without observations.</param>
/// <param name="ObservedConfidence">Weight of the observations, from 0 to 1.</param>
/// <param name="PredictedRttMs">Upper confidence bound of the round trip.</param>
public readonly record struct DatacenterRoutingScore(
    string Datacenter,
    DatacenterHealth Bucket,
    double BlendedLatencyMs,
    double ObservedLatencyMs,
    double ObservedConfidence,
    double PredictedRttMs)
{
    /// <summary>The latency that ranks it; lower is better.</summary>
    public double Score => Math.Max(RoutingScorer.LatencyMinMs, BlendedLatencyMs);

    /// <summary>From how many jobs <see cref="ObservedLatencyMs"/> was learned.</summary>
    public long ObservedJobs { get; init; }

    /// <summary>Since the last of these jobs.</summary>
    public Duration ObservedAge { get; init; }

    /// <inheritdoc cref="ObservedLatencyState.IsPenalized"/>
    public bool IsPenalized { get; init; }

    /// <summary>Why the health is not better.</summary>
    public HealthReason Reason { get; init; }

    /// <summary>How well its jobs' latencies meet their targets; null if unknown.</summary>
    public SloLevel? SloLevel { get; init; }
}

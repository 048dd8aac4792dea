using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>A datacenter's score with all its parts; lower is better.</summary>
/// <param name="Bucket">The health. It counts before the score.</param>
/// <param name="BlendedLatencyMs">Predicted and observed latency combined; the main part of the
/// score.</param>
/// <param name="ObservedLatencyMs">Mean observed overhead; 0 without observations.</param>
/// <param name="ObservedConfidence">Weight of the observations, from 0 to 1.</param>
/// <param name="PredictedRttMs">Upper confidence bound of the round trip.</param>
/// <param name="Utilization">1 - available / total.</param>
/// <param name="CircuitPressure">Open circuits / managers.</param>
/// <param name="LoadFactor">From utilization and circuit pressure; 1 to 1.7.</param>
/// <param name="PreferenceFactor">0.9 for a preferred datacenter.</param>
/// <param name="Score">The product of latency and factors.</param>
public readonly record struct DatacenterRoutingScore(
    string Datacenter,
    DatacenterHealth Bucket,
    double BlendedLatencyMs,
    double ObservedLatencyMs,
    double ObservedConfidence,
    double PredictedRttMs,
    double Utilization,
    double CircuitPressure,
    double LoadFactor,
    double PreferenceFactor,
    double Score)
{
    /// <summary>From how many jobs <see cref="ObservedLatencyMs"/> was learned.</summary>
    public long ObservedJobs { get; init; }

    /// <summary>Since the last of these jobs.</summary>
    public Duration ObservedAge { get; init; }

    /// <inheritdoc cref="ObservedLatencyState.IsPenalized"/>
    public bool IsPenalized { get; init; }

    /// <summary>Why the health is not better.</summary>
    public HealthReason Reason { get; init; }

    /// <summary>Whether it is busy only because it has no free core.</summary>
    public bool IsFull => Reason == HealthReason.NoFreeCore;

    /// <summary>How well its jobs' latencies meet their targets; null if unknown.</summary>
    public SloLevel? SloLevel { get; init; }
}

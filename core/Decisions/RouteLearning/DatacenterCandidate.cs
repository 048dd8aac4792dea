using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>A datacenter as a gate sees it when routing a job.</summary>
/// <param name="Capacity">Its health leaves latencies out. Its estimated wait is for the job.</param>
/// <param name="HealthReason">Why its health is not better.</param>
/// <param name="IsHealthStale">Whether the health was not confirmed lately.</param>
/// <param name="Managers">How many managers are configured.</param>
/// <param name="OpenCircuits">How many of them have an open circuit.</param>
/// <param name="RttMs">Upper confidence bound of the predicted round trip, in milliseconds.</param>
public sealed record DatacenterCandidate(
    DatacenterName Name,
    DatacenterCapacity Capacity,
    HealthReason HealthReason,
    bool IsHealthStale,
    int Managers,
    int OpenCircuits,
    double RttMs)
{
    /// <summary>Round trip to a datacenter without coordinates, in milliseconds.</summary>
    public const double AbsentRttMs = 100;

    /// <summary>How well its jobs' latencies meet their targets; null if unknown.</summary>
    public SloLevel? SloLevel { get; init; }

    /// <summary>Whether it lacks the workers for one of the job's workflows.</summary>
    public bool IsTooSmall { get; init; }

    /// <summary>A load tool of the job that none of its workers has; null if there is none.</summary>
    public string? MissingTool { get; init; }

    /// <summary>Those that apply to the job.</summary>
    public IReadOnlyList<BlamedTarget> Findings { get; init; } = [];

    /// <summary>Null unless the job's work has just done badly there.</summary>
    public RecentFault? LastFault { get; init; }

    public HealthSignals Signals { get; init; } = HealthSignals.Healthy;

    /// <summary>Whether its leader is heard, has a quorum, and has found its workers.</summary>
    public bool IsReady =>
        !IsHealthStale && HealthReason is not (HealthReason.Gathering or HealthReason.FewManagers);

    public bool HasCores => Capacity is { IsFresh: true, HasCores: true };
}

/// <summary>All datacenters as a gate sees them.</summary>
/// <param name="Datacenters">Each name once, in any order.</param>
/// <param name="IsBootstrap">Whether the gate's own coordinate is not usable yet.</param>
public sealed record RoutingView(IReadOnlyList<DatacenterCandidate> Datacenters, bool IsBootstrap)
{
    /// <summary>Coordinates are used from this many round trips on.</summary>
    public const int BootstrapSamples = 10;

    /// <summary>Above this relative error, the gate's own coordinate is not used.</summary>
    public const double BootstrapErrorMax = 0.8;

    /// <summary>Whether a gate with this coordinate ignores the round trips that it predicts.</summary>
    public static bool IsBootstrapping(long samples, double error) =>
        samples < BootstrapSamples || error > BootstrapErrorMax;
}

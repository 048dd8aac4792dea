using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>A routing decision with everything that led to it.</summary>
/// <remarks>Every datacenter of the view is either in the ranking or excluded.</remarks>
/// <param name="Ranking">Primaries, then fallbacks, in the order in which to try them.</param>
/// <param name="PrimaryCount">How many primaries lead the ranking: as many as the job wants, if so many can
/// run it.</param>
/// <param name="Spillovers">The spillover decision for each primary.</param>
/// <param name="ToBeat">What another datacenter would have to beat; null if none can run the job.</param>
public sealed record RoutingDecision(
    RoutingRequest Request,
    RoutingView View,
    Instant At,
    RoutingReason Reason,
    RoutingOutcome Outcome,
    IReadOnlyList<DatacenterRoutingScore> Ranking,
    int PrimaryCount,
    IReadOnlyList<Exclusion> Excluded,
    IReadOnlyList<SpilloverDecision> Spillovers,
    PlaceToBeat? ToBeat)
{
    /// <summary>Datacenters that the job avoids because of their latencies.</summary>
    public IReadOnlyList<LatencyDetour> Detours { get; init; } = [];

    /// <summary>Datacenters that would have been primaries, but for their cores, delays or health.</summary>
    public IReadOnlyList<PassedOver> Passed { get; init; } = [];

    /// <summary>The names of the ranking.</summary>
    public IReadOnlyList<string> Order => [.. Ranking.Select(score => score.Datacenter)];

    public IEnumerable<string> Primaries => Ranking.Take(PrimaryCount).Select(score => score.Datacenter);

    public IEnumerable<string> Fallback => Ranking.Skip(PrimaryCount).Select(score => score.Datacenter);

    /// <summary>The job's wait for cores there; null if it is endless or unknown.</summary>
    public CoreEstimate? FindWait(string datacenter) =>
        View.Datacenters.First(there => there.Name.Text == datacenter).Capacity.Estimate;
}

/// <summary>The router has put one datacenter in the place of another.</summary>
public readonly record struct PassedOver(string Left, string For, PassReason Why)
{
    /// <summary>How much sooner the other one has cores; null if the wait has no known end.</summary>
    public Duration? SavedWait { get; init; }
}

public enum PassReason : byte
{
    /// <summary>It lacks free cores (AD-43).</summary>
    Full,

    /// <summary>It has delayed earlier jobs (AD-45).</summary>
    Delaying,

    /// <summary>The job prefers it, but it is degraded.</summary>
    Degraded,
}

/// <summary>A job uses another datacenter because of AD-42.</summary>
public readonly record struct LatencyDetour(string Left, string For, DetourReason Why);

public enum DetourReason : byte
{
    /// <summary>The job's target answers the first one slower than others, or fails there.</summary>
    Slow,

    /// <summary>The same work was bad there, and nobody knows why.</summary>
    Guess,

    /// <summary>It has been slow for all targets for a while.</summary>
    LatencyHealth,

    /// <summary>Its workers are under more pressure.</summary>
    Predicted,
}

/// <summary>The last primary before exceptions for this job.</summary>
/// <param name="Score">Another datacenter needs a lower score. Includes the bonus for incumbents.</param>
/// <param name="HeldUntil">When its hold-down ends; null without one.</param>
public readonly record struct PlaceToBeat(DatacenterHealth Bucket, double Score, Instant? HeldUntil);

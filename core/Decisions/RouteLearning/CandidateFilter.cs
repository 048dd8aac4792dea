using System.Diagnostics;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.RouteLearning;

public enum ExclusionReason : byte
{
    None,

    /// <summary>The job lists its allowed datacenters, and this is not one of them.</summary>
    NotInOnly,
    NoManager,
    AllCircuitsOpen,
    Unhealthy,
}

/// <summary>A datacenter that a job cannot go to.</summary>
[Encoded]
public readonly partial record struct Exclusion(
    [Field(1, Max = CapacityLimits.NameLengthMax)] string Datacenter,
    [Field(2)] ExclusionReason Reason,
    [Field(3)] HealthReason Health)
{
    /// <summary>For example <c>unhealthy: no_worker</c>.</summary>
    public string Text => Reason == ExclusionReason.Unhealthy
        ? $"{NameOf(Reason)}: {HealthVerdict.NameOf(Health)}"
        : NameOf(Reason);

    public static string NameOf(ExclusionReason reason) => reason switch
    {
        ExclusionReason.None => "none",
        ExclusionReason.NotInOnly => "not_in_only",
        ExclusionReason.NoManager => "no_manager",
        ExclusionReason.AllCircuitsOpen => "all_circuits_open",
        ExclusionReason.Unhealthy => "unhealthy",
        _ => throw new UnreachableException($"unhandled {reason}"),
    };
}

/// <summary>Decides which datacenters can run a job, and how healthy they are.</summary>
public static class CandidateFilter
{
    /// <summary>Why the job cannot run there; none if it can.</summary>
    public static ExclusionReason ExclusionOf(DatacenterCandidate candidate, RoutingRequest request)
    {
        var reason = UnreachableBecause(candidate, request);
        if (reason != ExclusionReason.None) return reason;
        return candidate.Capacity.Health == DatacenterHealth.Unhealthy
            ? ExclusionReason.Unhealthy
            : ExclusionReason.None;
    }

    /// <summary>The health that counts for routing. If it was not confirmed lately, it is degraded at
    /// best.</summary>
    public static DatacenterHealth BucketOf(DatacenterCandidate candidate) =>
        candidate.IsHealthStale && candidate.Capacity.Health < DatacenterHealth.Degraded
            ? DatacenterHealth.Degraded
            : candidate.Capacity.Health;

    /// <summary>Why its health is not better.</summary>
    public static HealthReason ReasonOf(DatacenterCandidate candidate) =>
        BucketOf(candidate) > candidate.Capacity.Health ? HealthReason.NotHeard : candidate.HealthReason;

    /// <summary>Why the job cannot be sent there, whatever the datacenter's health.</summary>
    internal static ExclusionReason UnreachableBecause(DatacenterCandidate candidate, RoutingRequest request)
    {
        if (!request.Allows(candidate.Name)) return ExclusionReason.NotInOnly;
        if (candidate.Managers == 0) return ExclusionReason.NoManager;
        return candidate.OpenCircuits >= candidate.Managers
            ? ExclusionReason.AllCircuitsOpen
            : ExclusionReason.None;
    }
}

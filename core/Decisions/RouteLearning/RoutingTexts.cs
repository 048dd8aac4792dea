using System.Diagnostics;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>The reasons of routing decisions in words for people.</summary>
public static class RoutingTexts
{
    public static string Of(RoutingReason reason) => reason switch
    {
        RoutingReason.InitialSelection => "first choice for such jobs",
        RoutingReason.HoldDownRetained => "same datacenters as a short while ago",
        RoutingReason.BelowThresholdRetained => "same datacenters as before; no other is much better",
        RoutingReason.ImprovementThresholdMet => "changed datacenters; another is much better",
        RoutingReason.BucketDropForced => "changed datacenters; others are healthier",
        RoutingReason.ExclusionForced => "changed datacenters; one cannot run jobs now",
        RoutingReason.Probe =>
            "another datacenter this time, as a guess; the same work was bad in the first choice",
        RoutingReason.NoneEligible => "no datacenter can run the job now",
        RoutingReason.FullDetour => "another datacenter this time; the first choice has no free cores",
        RoutingReason.SloForced =>
            "another datacenter this time; the target is slow or fails in the first choice",
        RoutingReason.SloPredicted => "another datacenter this time; its workers are under less pressure",
        RoutingReason.Preferred => "the job prefers this datacenter",
        _ => throw new UnreachableException($"unhandled {reason}"),
    };

    /// <summary>Why the job cannot go there.</summary>
    public static string Of(Exclusion excluded) => excluded.Reason switch
    {
        ExclusionReason.None => "",
        ExclusionReason.NotInOnly => "it is not in the job's list",
        ExclusionReason.NoManager => "it has no managers",
        ExclusionReason.AllCircuitsOpen => "its managers did not answer recent requests",
        ExclusionReason.Unhealthy => Of(excluded.Health),
        _ => throw new UnreachableException($"unhandled {excluded.Reason}"),
    };

    /// <summary>Why a datacenter is not healthy.</summary>
    public static string Of(HealthReason reason) => reason switch
    {
        HealthReason.None => "",
        HealthReason.NoAliveManager => "none of its managers is alive",
        HealthReason.NotHeard => "its primary manager does not answer",
        HealthReason.Gathering => "its new primary manager is still finding its workers",
        HealthReason.NoWorker => "it has no workers",
        HealthReason.FewManagers => "half or more of its managers are down",
        HealthReason.FewWorkers => "half or more of its workers take no work",
        HealthReason.NoFreeCore => "it has no free cores",
        HealthReason.Resources => "its workers are short of CPU or memory",
        _ => throw new UnreachableException($"unhandled {reason}"),
    };

    /// <summary>Why latencies make a datacenter less healthy.</summary>
    public static string Of(SloRule broken) => broken switch
    {
        SloRule.None => "",
        SloRule.P50Busy => "all targets respond to it slower than others, at p50",
        SloRule.P95Degraded => "all targets respond to it slower than others, at p95",
        SloRule.P99Degraded => "all targets respond to it slower than others, at p99",
        SloRule.P99Unhealthy => "all targets respond to it much slower than others, at p99",
    };

    /// <summary>Why a job leaves its primary datacenter, or stays.</summary>
    public static string Of(SpilloverReason reason) => reason switch
    {
        SpilloverReason.Disabled => "stays; spillover is turned off",
        SpilloverReason.CapacityStale => "stays; its free cores are unknown",
        SpilloverReason.PrimaryHasCapacity => "stays; it has free cores",
        SpilloverReason.PrimaryWaitAcceptable => "stays; its wait is short enough",
        SpilloverReason.NoSpilloverWithCapacity => "stays; no other datacenter has cores sooner",
        SpilloverReason.ImprovementInsufficient => "stays; the wait elsewhere is not much shorter",
        SpilloverReason.ImprovesWaitTime => "goes elsewhere; cores are free sooner there",
        _ => throw new UnreachableException($"unhandled {reason}"),
    };
}

using System.Diagnostics;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>The reasons of routing decisions in words for people.</summary>
public static class RoutingTexts
{
    public static string Of(RoutingReason reason) => reason switch
    {
        RoutingReason.NoneEligible => "rule 1: no datacenter can run the job now",
        RoutingReason.OnlyChoice => "rule 1: no other datacenter can run the job",
        RoutingReason.Workers => "rule 1: another datacenter lacks the workers or the load tool",
        RoutingReason.Answers => "rule 1: another datacenter does not answer now",
        RoutingReason.Preferred => "rule 2: the job prefers this datacenter",
        RoutingReason.Spillover => "rule 2: the preferred datacenter has cores much later",
        RoutingReason.Finding => "rule 3: a finding keeps the job out of another datacenter",
        RoutingReason.ShortestWait => "rule 4: this datacenter has the shortest wait",
        RoutingReason.RanEarlier => "rule 5: the job's baseline or its before steps ran in this datacenter",
        RoutingReason.LastJob => "rule 5: the same work just did badly in another datacenter",
        RoutingReason.Health => "rule 5: this datacenter is healthier",
        RoutingReason.Prediction => "rule 5: this datacenter's workers are under less pressure",
        RoutingReason.Latency => "rule 5: this datacenter has the lowest latency",
        RoutingReason.Name => "rule 5: the datacenters are equal, and this one's name comes first",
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
        SloRule.P50Busy => "several targets respond to it slower than others, at p50",
        SloRule.P95Degraded => "several targets respond to it slower than others, at p95",
        SloRule.P99Degraded => "several targets respond to it slower than others, at p99",
        SloRule.P99Unhealthy => "several targets respond to it much slower than others, at p99",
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

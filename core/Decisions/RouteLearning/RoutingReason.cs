using System.Diagnostics;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>The rule that has put one datacenter before another. <see cref="RoutingTexts"/> has them in
/// words.</summary>
/// <remarks>Gates of release 0.11.1 read no number above 13.</remarks>
public enum RoutingReason : byte
{
    NoneEligible,
    OnlyChoice,
    Workers,
    Finding,
    Answers,
    Preferred,
    Spillover,
    ShortestWait,
    RanEarlier,
    LastJob,
    Health,
    Prediction,
    Latency,
    Name,
}

/// <summary>What a routing decision means for the job.</summary>
public enum RoutingOutcome : byte
{
    Routed,

    /// <summary>It will wait for cores.</summary>
    Queued,

    /// <summary>It goes to a datacenter with problems: a warning.</summary>
    Degraded,

    /// <summary>It fails at once, with a reason for each datacenter.</summary>
    Failed,
}

public static class RoutingNames
{
    public static string Of(RoutingReason reason) => reason switch
    {
        RoutingReason.NoneEligible => "none_eligible",
        RoutingReason.OnlyChoice => "only_choice",
        RoutingReason.Workers => "workers",
        RoutingReason.Finding => "finding",
        RoutingReason.Answers => "answers",
        RoutingReason.Preferred => "preferred",
        RoutingReason.Spillover => "spillover",
        RoutingReason.ShortestWait => "shortest_wait",
        RoutingReason.RanEarlier => "ran_earlier",
        RoutingReason.LastJob => "last_job",
        RoutingReason.Health => "health",
        RoutingReason.Prediction => "prediction",
        RoutingReason.Latency => "latency",
        RoutingReason.Name => "name",
        _ => throw new UnreachableException($"unhandled {reason}"),
    };
}

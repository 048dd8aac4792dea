using System.Diagnostics;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Why these datacenters were chosen.</summary>
public enum RoutingReason : byte
{
    /// <summary>The first job of its class.</summary>
    InitialSelection,

    /// <summary>The incumbents were chosen a short while ago.</summary>
    HoldDownRetained,

    /// <summary>No challenger is enough better.</summary>
    BelowThresholdRetained,
    ImprovementThresholdMet,

    /// <summary>An incumbent's health got worse than that of others. Being full does not count.</summary>
    BucketDropForced,
    ExclusionForced,

    // The numbers 6 and 7 must not be used again.

    /// <summary>The same work was bad in the first choice. Only this job goes elsewhere.</summary>
    Probe = 8,

    /// <summary>No datacenter can run the job.</summary>
    NoneEligible,

    /// <summary>An incumbent has no free core now. Only this job goes elsewhere.</summary>
    FullDetour,

    /// <summary>The job's target answers an incumbent slower than others. Only this job goes
    /// elsewhere.</summary>
    SloForced,

    /// <summary>The job has latency targets, and another datacenter's workers are under less pressure. Only
    /// this job goes there.</summary>
    SloPredicted,

    /// <summary>The job prefers a datacenter that has free cores.</summary>
    Preferred,
}

public static class RoutingReasons
{
    public static RoutingReason Of(DetourReason detour) => detour switch
    {
        DetourReason.Slow or DetourReason.LatencyHealth => RoutingReason.SloForced,
        DetourReason.Guess => RoutingReason.Probe,
        DetourReason.Predicted => RoutingReason.SloPredicted,
    };

    /// <summary>Whether the decision changed the incumbents.</summary>
    public static bool IsSwitch(RoutingReason reason) => reason is RoutingReason.ImprovementThresholdMet
        or RoutingReason.BucketDropForced or RoutingReason.ExclusionForced;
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
        RoutingReason.InitialSelection => "initial_selection",
        RoutingReason.HoldDownRetained => "hold_down_retained",
        RoutingReason.BelowThresholdRetained => "below_threshold_retained",
        RoutingReason.ImprovementThresholdMet => "improvement_threshold_met",
        RoutingReason.BucketDropForced => "bucket_drop_forced",
        RoutingReason.ExclusionForced => "exclusion_forced",
        RoutingReason.FullDetour => "full_detour",
        RoutingReason.Probe => "probe",
        RoutingReason.NoneEligible => "none_eligible",
        RoutingReason.SloForced => "slo_forced",
        RoutingReason.SloPredicted => "slo_predicted",
        RoutingReason.Preferred => "preferred",
        _ => throw new UnreachableException($"unhandled {reason}"),
    };
}

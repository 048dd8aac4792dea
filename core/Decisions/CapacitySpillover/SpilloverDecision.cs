using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

public enum SpilloverReason : byte
{
    Disabled,
    CapacityStale,
    PrimaryHasCapacity,
    PrimaryWaitAcceptable,
    NoSpilloverWithCapacity,
    ImprovementInsufficient,
    ImprovesWaitTime,
}

/// <summary>Whether a job leaves its primary datacenter for one that has cores sooner.</summary>
/// <param name="SpilloverDatacenter">The best other datacenter; null if there is none. The job goes there
/// only if it should spill.</param>
/// <param name="PrimaryWait">Null if the primary never has enough cores.</param>
/// <param name="SpilloverWait">Null without a candidate.</param>
/// <param name="LatencyPenaltyMs">How much longer a round trip to the candidate takes; may be
/// negative.</param>
public readonly record struct SpilloverDecision(
    [Field(1)] bool ShouldSpill,
    [Field(2)] SpilloverReason Reason,
    [Field(3, Max = CapacityLimits.NameLengthMax)] string PrimaryDatacenter,
    [Field(4, Max = CapacityLimits.NameLengthMax)] string? SpilloverDatacenter,
    [Field(5, Max = CapacityLimits.WaitMsMax * 1_000_000)] Duration? PrimaryWait,
    [Field(6, Max = CapacityLimits.WaitMsMax * 1_000_000)] Duration? SpilloverWait,
    [Field(7)] double LatencyPenaltyMs)
{
    /// <summary>The reason's name in JSON.</summary>
    public string ReasonName => NameOf(Reason);

    public static string NameOf(SpilloverReason reason) => reason switch
    {
        SpilloverReason.Disabled => "spillover_disabled",
        SpilloverReason.CapacityStale => "capacity_stale",
        SpilloverReason.PrimaryHasCapacity => "primary_has_capacity",
        SpilloverReason.PrimaryWaitAcceptable => "primary_wait_acceptable",
        SpilloverReason.NoSpilloverWithCapacity => "no_spillover_with_capacity",
        SpilloverReason.ImprovementInsufficient => "improvement_insufficient",
        SpilloverReason.ImprovesWaitTime => "spillover_improves_wait_time",
        _ => throw new UnreachableException($"unhandled {reason}"),
    };
}

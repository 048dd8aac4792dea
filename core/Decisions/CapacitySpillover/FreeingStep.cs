using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>The cores that a new job finds in a datacenter at some time, worker by worker.</summary>
/// <param name="Offset">From an earlier time that its owner names; independent of any clock.</param>
/// <param name="Free">For work of any length.</param>
[Encoded]
public sealed partial record FreeingStep(
    [Field(1, Max = CapacityLimits.WaitMsMax, InMilliseconds = true)] Duration Offset,
    [Field(2)] CoresByWorker Free)
{
    /// <summary>The free cores with those that are booked for later; null if none are.</summary>
    [Field(3)]
    public CoresByWorker? Idle { get; init; }

    /// <summary>How long until the first of the booked cores are needed.</summary>
    [Field(4, Presence.Optional, Max = CapacityLimits.WaitMsMax, InMilliseconds = true)]
    public Duration NeededIn { get; init; }

    /// <summary>Whether an earlier job still waits.</summary>
    [Field(5)]
    public bool HasWaiter { get; init; }

    /// <summary>Whether it stands for several steps, and has the time of the first.</summary>
    [Field(6)]
    public bool IsJoined { get; init; }

    public CoresByWorker GetRoomFor(Duration length) => length <= NeededIn ? Idle ?? Free : Free;

    /// <summary>Whether each job that fits the other step fits this one too.</summary>
    public bool Covers(FreeingStep other) => (!HasWaiter || other.HasWaiter) && Free.Covers(other.Free)
        && (other.Idle is null || GetRoomFor(other.NeededIn).Covers(other.Idle));
}

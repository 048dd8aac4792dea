using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>Free cores that a datacenter has booked for later. Jobs that were submitted earlier may have
/// them, and so may jobs that end before they are needed.</summary>
/// <param name="Submitted">Of the waiting job that they are for; the earliest time if for a started one.
/// </param>
[Encoded]
public sealed partial record CoresHeld(
    [Field(1, Min = 1, Max = CapacityLimits.CoresMax)] int Cores,
    [Field(2, Min = long.MinValue)] WallTime Submitted)
{
    /// <summary>Free cores of each worker, including the kept ones.</summary>
    [Field(3)]
    public CoresByWorker? Idle { get; init; }

    /// <summary>How long until the waiting job needs them.</summary>
    [Field(4, Max = JobLimits.DurationSecondsMax * 1000, InMilliseconds = true)]
    public Duration NeededIn { get; init; }
}

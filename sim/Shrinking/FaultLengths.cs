using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Plans;

namespace Hyperscale.Det.Sim.Shrinking;

/// <summary>Makes faults shorter.</summary>
internal static class FaultLengths
{
    private static readonly Duration LengthMin = Duration.FromMilliseconds(100);

    /// <summary>The fault with half its length, or half its wait for a restart; the same fault if it cannot
    /// be shorter.</summary>
    public static PlannedFault Halved(PlannedFault fault)
    {
        Duration Sooner(Duration until) => fault.At + Half(until - fault.At);
        return fault switch
        {
            PlannedFault.Lasting one => one with { Until = Sooner(one.Until) },
            PlannedFault.OfPaths one => one with { Until = Sooner(one.Until) },
            PlannedFault.Partition one => one with { Until = Sooner(one.Until) },
            PlannedFault.DiskStall one => one with { Until = Sooner(one.Until) },
            PlannedFault.DiskFull one => one with { Until = Sooner(one.Until) },
            PlannedFault.SlowProcess one => one with { Until = Sooner(one.Until) },
            PlannedFault.SlowTarget one => one with { Until = Sooner(one.Until) },
            PlannedFault.Pause one => one with { Length = Half(one.Length) },
            PlannedFault.Crash one => one with { Restart = Half(one.Restart) },
            PlannedFault.Stop one => one with { Restart = Half(one.Restart) },
            PlannedFault.DiskError one => one with { Restart = Half(one.Restart) },
            PlannedFault.DiskLoss one => one with { Restart = Half(one.Restart) },
            PlannedFault.WriteError one => one with { Restart = Half(one.Restart) },
            _ => fault,
        };
    }

    // Whole milliseconds are easier to read.
    private static Duration Half(Duration length) =>
        length <= LengthMin ? length : Duration.FromMilliseconds(length.Nanoseconds / 2_000_000);
}

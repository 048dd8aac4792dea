using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Search.Shrinking;

/// <summary>Makes runs and faults shorter.</summary>
internal static class PlanTimes
{
    private static readonly Duration LengthMin = Duration.FromMilliseconds(100);

    /// <summary>Cuts some time out of a plan. What begins in it is left out; the rest comes sooner.</summary>
    public static Plan? Without(Plan plan, Duration from, Duration until)
    {
        // With less time, jobs are too slow for another reason.
        if (plan.Goodput is not null) return null;
        bool IsKept(Duration at) => at < from || at >= until;
        Duration Moved(Duration at) => at < from ? at : Duration.Longer(from, at - (until - from));
        plan = PlanParts.WithOperations(plan, [.. plan.Operations.Where(one => IsKept(one.At))]);
        return plan with
        {
            FaultsEnd = Moved(plan.FaultsEnd),
            Operations = [.. plan.Operations.Select(one => one with { At = Moved(one.At) })],
            Faults =
            [
                .. plan.Faults.Where(one => IsKept(one.At))
                    .Select(one => WithEnd(one, Moved) with { At = Moved(one.At) }),
            ],
            Targets =
            [
                .. plan.Targets.Select(target => target with
                {
                    Spells =
                    [
                        .. target.Spells.Where(one => IsKept(one.At))
                            .Select(one => one with { At = Moved(one.At), Until = Moved(one.Until) }),
                    ],
                }),
            ],
        };
    }

    /// <summary>The fault with half its length, or half its wait for a restart; the same fault if it cannot
    /// be shorter.</summary>
    public static PlannedFault Halved(PlannedFault fault) =>
        WithEnd(fault, end => fault.At + Half(end - fault.At));

    private static PlannedFault WithEnd(PlannedFault fault, Func<Duration, Duration> moved)
    {
        Duration Length(Duration length) => moved(fault.At + length) - moved(fault.At);
        return fault switch
        {
            PlannedFault.Lasting one => one with { Until = moved(one.Until) },
            PlannedFault.OfPaths one => one with { Until = moved(one.Until) },
            PlannedFault.Partition one => one with { Until = moved(one.Until) },
            PlannedFault.DiskStall one => one with { Until = moved(one.Until) },
            PlannedFault.DiskFull one => one with { Until = moved(one.Until) },
            PlannedFault.SlowProcess one => one with { Until = moved(one.Until) },
            PlannedFault.SlowTarget one => one with { Until = moved(one.Until) },
            PlannedFault.Pause one => one with { Length = Length(one.Length) },
            PlannedFault.Crash one => one with { Restart = Length(one.Restart) },
            PlannedFault.Stop one => one with { Restart = Length(one.Restart) },
            PlannedFault.DiskError one => one with { Restart = Length(one.Restart) },
            PlannedFault.DiskLoss one => one with { Restart = Length(one.Restart) },
            PlannedFault.WriteError one => one with { Restart = Length(one.Restart) },
            _ => fault,
        };
    }

    // Whole milliseconds are easier to read.
    private static Duration Half(Duration length) =>
        length <= LengthMin ? length : Duration.FromMilliseconds(length.Nanoseconds / 2_000_000);
}

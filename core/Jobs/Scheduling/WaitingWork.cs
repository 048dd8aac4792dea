using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>Sums of workflows that wait for cores. Each part of one counts.</summary>
public readonly record struct WaitingWork(long Workflows, Int128 Milliseconds, Int128 CoreMilliseconds)
{
    public WaitingWork Add(IReadOnlyList<CoreNeed> needs, int sign = 1)
    {
        var sum = this;
        foreach (var need in needs)
        {
            var time = (Int128)need.Length.Milliseconds * need.Workers * sign;
            sum = new(
                sum.Workflows + (need.Workers * sign), sum.Milliseconds + time,
                sum.CoreMilliseconds + (time * need.Cores));
        }

        return sum;
    }

    /// <param name="activeSeconds">The core-seconds that running work still needs.</param>
    public HeartbeatCapacity ToHeartbeat(long activeSeconds, Duration freeAt) => new(
        (int)Math.Min(Workflows, CapacityLimits.CoresMax), ToSeconds(Milliseconds),
        ToSeconds(CoreMilliseconds),
        activeSeconds, freeAt, EstimatedCoresFreeing: 0);

    internal static long ToSeconds(Int128 milliseconds) =>
        (long)Int128.Min(CapacityLimits.SecondsMax, (milliseconds + 999) / 1000);
}

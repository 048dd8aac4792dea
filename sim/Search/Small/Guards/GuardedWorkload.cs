using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Guards;

/// <summary>A process tree and its host.</summary>
internal sealed class GuardedWorkload(ResourceLimits limits)
{
    private (int Least, int Most)? _cpuWants;

    public bool GeneratesLoad { get; init; }

    /// <summary>Whether throttles have any effect.</summary>
    public bool Obeys { get; init; }

    /// <summary>Whether its host throttles with pauses, and not with a quota.</summary>
    public bool Pauses { get; init; }

    public bool IgnoresTerm { get; init; }

    /// <summary>By <see cref="GuardDimension"/>, in percent of the budget.</summary>
    public int[] Wanted { get; } = [10, 10, 10];

    /// <summary>The same for what it has used lately.</summary>
    public double[] Used { get; } = new double[3];

    public ThrottleOrder? Throttle { get; private set; }

    public bool IsRampHeld { get; private set; }

    public bool HasEnded { get; private set; }

    public GroupReading Reading { get; private set; }

    public void Run(Duration time)
    {
        var (least, most) = _cpuWants ?? (Wanted[0], Wanted[0]);
        _cpuWants = (Math.Min(least, Wanted[0]), Math.Max(most, Wanted[0]));
        double cpu = Wanted[0];
        if (Obeys && Throttle is { } order)
            cpu = Pauses
                ? cpu * order.RunPermille / 1000
                : Math.Min(cpu, 100.0 * order.CpuPercent / limits.CpuPercent);
        (Used[0], Used[1], Used[2]) = (cpu, Wanted[1], Wanted[2]);
        Reading = new GroupReading(
            Reading.CpuNanoseconds + (long)(time.Nanoseconds * cpu * limits.CpuPercent / 10_000),
            limits.MemoryBytes / 100 * Wanted[1], limits.FileDescriptors / 100 * Wanted[2], Processes: 1);
    }

    /// <summary>What it has wanted of CPU since the last call.</summary>
    public (int Least, int Most) TakeCpuWants()
    {
        (var wants, _cpuWants) = (_cpuWants ?? (Wanted[0], Wanted[0]), null);
        return wants;
    }

    public void Take(GuardEffect effect)
    {
        if (effect is GuardEffect.Throttle or GuardEffect.Resume)
            Throttle = (effect as GuardEffect.Throttle)?.Order;
        if (effect is GuardEffect.HoldRamp hold) IsRampHeld = hold.IsHeld;
        HasEnded |= effect is GuardEffect.Kill || (effect is GuardEffect.Terminate && !IgnoresTerm);
    }

    public override string ToString() => $"a {(GeneratesLoad ? "load generator" : "command")} that "
        + (!Obeys ? "cannot be throttled" : Pauses ? "is throttled by pauses" : "is throttled by a quota");
}

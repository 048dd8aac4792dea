using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Guards;

/// <summary>A process tree and its host.</summary>
internal sealed class GuardedWorkload(ResourceLimits limits)
{
    private (int Least, int Most)? _cpuWants;
    private long _childCpu;

    public bool GeneratesLoad { get; init; }

    /// <summary>Whether throttles have any effect.</summary>
    public bool Obeys { get; init; }

    /// <summary>Whether its host throttles with pauses, and not with a quota.</summary>
    public bool Pauses { get; init; }

    /// <summary>Whether the kernel has killed one of its processes at the memory limit.</summary>
    public bool HasHitLimit { get; set; }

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
        var used = (long)(time.Nanoseconds * cpu * limits.CpuPercent / 10_000);
        _childCpu = used / 2;
        Reading = new GroupReading(
            Reading.CpuNanoseconds + used,
            limits.MemoryBytes / 100 * Wanted[1], limits.FileDescriptors / 100 * Wanted[2], Processes: 1);
    }

    /// <summary>A host without control groups sees a parent, and each time a new child and a new zombie
    /// with the same ids.</summary>
    public TreeReading Read(bool hasGroups, Instant now)
    {
        if (hasGroups) return new TreeReading(now, [], Reading with { KilledAtLimit = HasHitLimit ? 1 : 0 });
        var (cpu, memory, files, _) = Reading;
        var child = new ProcessReading(2, now.Nanoseconds, _childCpu / 2, 0, memory / 2, files / 2, false);
        var zombie = new ProcessReading(3, now.Nanoseconds, _childCpu - child.CpuNanoseconds, 0, 0, 0, true);
        var parent = new ProcessReading(
            1, 0, cpu / 4, cpu - (cpu / 4) - _childCpu, memory - (memory / 2), files - (files / 2), false);
        return new TreeReading(now, [child, parent, zombie]);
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

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>The guarded resources.</summary>
public enum GuardDimension : byte { Cpu, Memory, FileDescriptors }

/// <summary>How far a workload exceeds its budget. Each level includes the lower ones.</summary>
public enum GuardLevel : byte { None, Warn, Throttle, Kill }

public abstract record GuardInput
{
    private GuardInput() { }

    /// <summary>The tree was measured.</summary>
    /// <param name="MemoryTotalBytes">Memory of the machine; 0 if unknown.</param>
    public sealed record Sampled(TreeReading Reading, long MemoryTotalBytes) : GuardInput;

    public sealed record Tick : GuardInput;

    /// <summary>A workload that is being killed must end by this time.</summary>
    public sealed record Hasten(Instant Until) : GuardInput;

    /// <summary>The tree has ended.</summary>
    /// <param name="End">Null if the host does not know.</param>
    public sealed record Exited(TreeEnd? End = null) : GuardInput;
}

public abstract record GuardEffect
{
    private GuardEffect() { }

    /// <summary>The level of one resource changed by one.</summary>
    public sealed record ChangeLevel(GuardDimension Dimension, GuardLevel From, GuardLevel To) : GuardEffect;

    /// <summary>Throttles the tree. Replaces the last order.</summary>
    public sealed record Throttle(ThrottleOrder Order) : GuardEffect;

    /// <summary>Removes the throttle.</summary>
    public sealed record Resume : GuardEffect;

    /// <summary>Stops a load generator from starting more users, or lets it continue. Running users are not
    /// affected.</summary>
    public sealed record HoldRamp(bool IsHeld) : GuardEffect;

    /// <summary>Sends SIGTERM to every process of the tree.</summary>
    public sealed record Terminate : GuardEffect;

    /// <summary>Sends SIGKILL to every process of the tree. Repeated until all have ended.</summary>
    public sealed record Kill : GuardEffect;
}

/// <summary>A throttle: a CPU quota if the host supports it, else pauses.</summary>
/// <param name="CpuPercent">CPU quota; 100 is one core.</param>
/// <param name="RunPermille">Share of the time in which the tree may run, 1 to 1000.</param>
public readonly record struct ThrottleOrder(int CpuPercent, int RunPermille);

public enum GuardVerdict : byte
{
    Accepted,

    /// <summary>Not newer than the last reading.</summary>
    Stale,

    /// <summary>The tree is being killed or has ended.</summary>
    Ending,
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

// ---- One workload, at its worker: ResourceGuard

/// <summary>The guarded resources.</summary>
public enum GuardDimension : byte { Cpu, Memory, FileDescriptors }

/// <summary>How far a workload exceeds its budget. Each level includes the lower ones.</summary>
public enum GuardLevel : byte { None, Warn, Throttle, Kill }

public abstract record GuardInput
{
    private GuardInput() { }

    /// <summary>The tree was measured.</summary>
    /// <param name="MemoryTotalBytes">Memory of the machine; 0 if unknown.</param>
    public sealed record Sampled(TreeReading Reading, long MemoryTotalBytes) : GuardInput
    {
        /// <summary>The CPU that its neighbours leave it, in percent of a core; null for no such limit. It is
        /// throttled beyond that, but never killed for it.</summary>
        public int? CpuRoom { get; init; }
    }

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

// ---- The resources of a datacenter, at each of its managers: ManagerResourceGossip

public abstract record GossipInput
{
    private GossipInput() { }

    /// <param name="Seed">The random seed of this start.</param>
    public sealed record Started(BootId Boot, ulong Seed) : GossipInput;

    /// <param name="Sequence">The number of the worker's heartbeat.</param>
    public sealed record WorkerReported(
        NodeId Worker, BootId Boot, long Sequence, WorkerResourceReport Report) : GossipInput;

    public sealed record Gossiped(NodeId From, IReadOnlyList<ManagerLocalView> Views) : GossipInput;

    /// <summary>The manager is about to send the gates a heartbeat.</summary>
    public sealed record HeartbeatDue : GossipInput;

    public sealed record Tick : GossipInput;
}

public abstract record GossipEffect
{
    private GossipEffect() { }

    public sealed record Gossip(IReadOnlyList<NodeId> Peers, IReadOnlyList<ManagerLocalView> Views)
        : GossipEffect;

    /// <summary>Puts the sum of all workers into the heartbeat.</summary>
    public sealed record TellGates(ClusterResources Resources) : GossipEffect;
}

public enum GossipVerdict : byte
{
    Accepted,

    /// <summary>No view or report is newer than the known one.</summary>
    Stale,

    /// <summary>The sender is no manager of this datacenter.</summary>
    Unknown,

    /// <summary>The report is dropped, because too many workers are known.</summary>
    Overloaded,
}

// ---- The resources of a datacenter, at a gate: DatacenterPressure

/// <summary>The heartbeat of a manager has told of its datacenter's resources.</summary>
public sealed record PressureInput(NodeId Manager, ClusterResources Resources);

/// <summary>Tells operators that the datacenter came under high pressure, or has recovered.</summary>
public sealed record PressureEffect(bool IsPressed, ClusterResources Resources);

public enum PressureVerdict : byte { Accepted }

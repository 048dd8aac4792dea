using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>All settings of a run's world.</summary>
/// <param name="Families">The active fault families.</param>
public sealed record PlanOptions(
    IReadOnlyList<FaultFamily> Families,
    NetworkOptions Network,
    DiskOptions Disk,
    HostOptions Host,
    WorkloadOptions Workload,
    GateConfig Gate,
    ManagerConfig Manager,
    WorkerConfig Worker,
    ClientConfig Client)
{
    public bool Has(FaultFamily family) => Families.Contains(family);
}

/// <summary>Settings of the network.</summary>
/// <param name="LocalLatency">The shortest time in one direction within a datacenter.</param>
/// <param name="WanLatencyMin">The shortest time in one direction between two datacenters. Each pair has its
/// own, up to <paramref name="WanLatencyMax"/>.</param>
/// <param name="TailDoublings">How often the variable part of a latency may double. Each doubling is half as
/// likely as the last.</param>
/// <param name="LossPerMillion">Probability that a datagram is lost, or that a stream breaks with a
/// message.</param>
/// <param name="DuplicatePerMillion">Probability that a message arrives twice.</param>
/// <param name="StragglerPerMillion">Probability that a broken connection still delivers its
/// messages.</param>
/// <param name="StallLimit">How long a connection may be blocked before it counts as broken.</param>
/// <param name="ConnectTimeout">How long a connection attempt may take.</param>
/// <param name="QueueMax">Limit for the messages in one direction of a connection.</param>
public sealed record NetworkOptions(
    Duration LocalLatency,
    Duration WanLatencyMin,
    Duration WanLatencyMax,
    int TailDoublings,
    int LossPerMillion,
    int DuplicatePerMillion,
    int ReorderPerMillion,
    Duration ReorderBy,
    int StragglerPerMillion,
    int CorruptPerMillion,
    Duration StallLimit,
    Duration ConnectTimeout,
    int QueueMax);

/// <summary>Settings of the disks.</summary>
/// <param name="SyncMin">The shortest time of a sync.</param>
/// <param name="TailDoublings">As in <see cref="NetworkOptions"/>.</param>
public sealed record DiskOptions(
    Duration SyncMin, int TailDoublings, long SegmentBytes, int BatchRecordsMax, Duration SealAfter);

/// <summary>Settings of the processes.</summary>
/// <param name="BatchMax">Limit for the inputs between two writes to the log.</param>
/// <param name="BatchCost">The shortest time of a batch.</param>
/// <param name="BootTime">The shortest time between a process's start and the opening of its log.</param>
/// <param name="MailboxMax">Limit for the waiting inputs of a running node. A paused or slow one loses the
/// messages beyond half of it.</param>
/// <param name="InvariantsEvery">How many steps pass between two checks of a node's invariants.</param>
public sealed record HostOptions(
    int BatchMax, Duration BatchCost, Duration BootTime, int MailboxMax, int InvariantsEvery)
{
    /// <summary>How often gates and managers measure their own resource use; null for never.</summary>
    public Duration? LookInterval { get; init; }

    /// <summary>How often a gate or manager uses nearly its whole machine.</summary>
    public int PressedPerThousand { get; init; }
}

/// <summary>Settings of the workloads, as probabilities per thousand attempts.</summary>
/// <param name="StubbornPerThousand">Ignores SIGTERM and ends only when killed.</param>
public sealed record WorkloadOptions(
    Duration ReportInterval,
    int FailPerThousand,
    int HangPerThousand,
    int NoStartPerThousand,
    int StubbornPerThousand)
{
    /// <summary>Exceeds its budget or comes near it.</summary>
    public int RunawayPerThousand { get; init; }

    /// <summary>The highest request rate of an HTTP workload. Each workload has its own rate.</summary>
    public int RequestsPerSecondMax { get; init; } = 5000;

    /// <summary>Whether the real load machine runs the http workflows. Otherwise each has a constant
    /// rate.</summary>
    public bool HasLoadMachines { get; init; }

    /// <summary>Failed measurements of a worker's machine.</summary>
    public int LostSamplePerThousand { get; init; }

    /// <summary>Measurements that reach the worker late.</summary>
    public int LateSamplePerThousand { get; init; }

    /// <summary>Workers whose hosts list processes. The others use control groups.</summary>
    public int ProcessReadingPerThousand { get; init; }

    /// <summary>Workers whose hosts throttle with pauses. The others use quotas.</summary>
    public int PausePerThousand { get; init; }

    /// <summary>Workers whose hosts throttle less than ordered, or not at all.</summary>
    public int LooseThrottlePerThousand { get; init; }

    /// <summary>How often SIGKILL misses a process that starts at the same moment.</summary>
    public int MissedKillPerThousand { get; init; }
}

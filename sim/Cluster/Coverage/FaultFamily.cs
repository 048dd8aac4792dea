namespace Hyperscale.Det.Sim.Cluster.Coverage;

/// <summary>Kinds of faults. A seed turns each one on or off.</summary>
public enum FaultFamily : byte
{
    /// <summary>Latencies with long tails.</summary>
    Latency,

    /// <summary>Datagrams are lost; streams lose their data and break.</summary>
    Loss,

    /// <summary>A message arrives twice.</summary>
    Duplication,

    /// <summary>Datagrams overtake each other. Data of a broken connection can arrive after data of the next
    /// one.</summary>
    Reordering,

    /// <summary>Some nodes cannot reach others for a while.</summary>
    Partition,

    /// <summary>The connection between two running nodes breaks.</summary>
    ConnectionLoss,

    /// <summary>Data is changed on its way.</summary>
    Corruption,

    /// <summary>A process or machine crashes and restarts.</summary>
    Crash,

    /// <summary>Writes and syncs are slow.</summary>
    DiskStall,

    /// <summary>A sync fails.</summary>
    DiskError,

    /// <summary>A disk is empty, or durable data on it is damaged.</summary>
    DiskLoss,

    /// <summary>A process is slow.</summary>
    SlowProcess,

    /// <summary>A process is paused and continues without noticing.</summary>
    Pause,

    /// <summary>Clocks run at different speeds, and wall clocks jump.</summary>
    Clock,

    /// <summary>Workloads fail, hang, do not start or ignore signals.</summary>
    Workload,

    /// <summary>A client crashes and restarts.</summary>
    ClientCrash,

    /// <summary>Workloads exceed their budgets, and some measurements are lost.</summary>
    Runaway,

    /// <summary>A node crashes right after a decision, before it acts on it.</summary>
    Handover,

    /// <summary>Targets answer a datacenter slowly.</summary>
    SlowTarget,

    /// <summary>Other programs fill a node's disk and free it later.</summary>
    DiskFull,

    /// <summary>A process is asked to stop. It drains, ends and starts again.</summary>
    Stop,

    /// <summary>Messages arrive again much later, also after their sender has restarted.</summary>
    Replay,

    /// <summary>Paths carry few bytes a second.</summary>
    NarrowPath,

    /// <summary>A path, or one side of a node, holds all messages and delivers them later.</summary>
    Clog,

    /// <summary>Several nodes are clogged one by one, and freed in another order.</summary>
    Swizzle,

    /// <summary>Paths lose large messages only.</summary>
    LargeLoss,

    /// <summary>The queues of connections hold few messages.</summary>
    ShortQueue,

    /// <summary>The nodes fall into three or more parts.</summary>
    ManyWayPartition,

    /// <summary>Two sides are cut apart, but one node reaches both.</summary>
    Bridge,

    /// <summary>All nodes of one role cannot reach those of another.</summary>
    RolePartition,

    /// <summary>A partition comes and goes.</summary>
    Flapping,

    /// <summary>A node crashes between persisting, sending and applying.</summary>
    StepCrash,

    /// <summary>A node crashes again and again, also while it starts.</summary>
    CrashLoop,

    /// <summary>A replica and a worker are paused for longer than any lease.</summary>
    LongPause,

    /// <summary>A quorum of a ledger's nodes crashes at once.</summary>
    QuorumCrash,

    /// <summary>All machines of a datacenter crash at once.</summary>
    DatacenterCrash,

    /// <summary>The nodes of one role are restarted one by one.</summary>
    RollingRestart,

    /// <summary>A worker disappears, and one with a new name joins.</summary>
    NewIdentity,

    /// <summary>Nodes and links stay out of order after the faults, until every job has ended.</summary>
    StaysDown,

    /// <summary>A write fails half way.</summary>
    WriteError,

    /// <summary>The files of jobs cannot be read, or give wrong bytes.</summary>
    ReadError,

    /// <summary>A disk damages, misplaces or drops one block.</summary>
    DiskDamage,

    /// <summary>A node gets back the disk that it had before a replacement.</summary>
    OlderDisk,

    /// <summary>A monotonic clock jumps forward.</summary>
    ClockStep,

    /// <summary>Timers fire early, late, or after they were cancelled.</summary>
    Timers,

    /// <summary>Nodes have room for few requests, jobs and slots.</summary>
    TightLimits,

    /// <summary>The workloads of one worker take longer.</summary>
    Straggler,

    /// <summary>Jobs arrive 2 to 10 times as often for a while.</summary>
    Surge,

    /// <summary>Clients repeat one submission many times.</summary>
    RetryStorm,

    /// <summary>A manager reports stale or wrong capacity.</summary>
    FalseCapacity,

    /// <summary>The workloads of one worker report absurd latencies.</summary>
    PoisonedDigest,

    /// <summary>A node restarts with other settings than its peers.</summary>
    Reconfiguration,

    /// <summary>A node's directory is opened under the id of another node.</summary>
    WrongIdentity,

    /// <summary>All jobs are cancelled at once, several times.</summary>
    CancelStorm,

    /// <summary>A submission is repeated around the time at which its key expires.</summary>
    ExpiryRace,

    /// <summary>A submission is sent twice at the same moment.</summary>
    Hedge,

    /// <summary>A client crashes right after it sent a submission, and never asks again.</summary>
    Abandon,

    /// <summary>Many keys belong to one ledger group.</summary>
    SkewedKeys,

    /// <summary>Clients submit jobs that the cluster cannot run.</summary>
    InvalidInput,

    /// <summary>A client reads its answers slowly.</summary>
    SlowReader,

    /// <summary>The members of a ledger are cut off one after the other, so each leads again.</summary>
    Elections,

    /// <summary>An operator runs <c>stop-load</c> on the host of a manager or worker.</summary>
    StopLoad,

    /// <summary>More disks are lost than the ledger survives. This is beyond the fault budget.</summary>
    QuorumLoss,

    /// <summary>An operator drains a node, and undoes that later.</summary>
    Drain,

    /// <summary>A machine has a defect, and its node goes on.</summary>
    HalfBroken,

    /// <summary>An operator removes a datacenter and adds it again, each time with a rolling restart of the
    /// gates.</summary>
    Retirement,
}

internal static class FaultFamilies
{
    /// <summary>Those that leave nodes, disks and the network alone.</summary>
    public static readonly FaultFamily[] OfWorkloads =
        [FaultFamily.SlowTarget, FaultFamily.Workload, FaultFamily.Runaway];
}

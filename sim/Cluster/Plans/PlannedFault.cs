using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>A fault at a time.</summary>
/// <param name="At">Time since the start of the run.</param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "fault")]
[JsonDerivedType(typeof(Partition), "partition")]
[JsonDerivedType(typeof(ConnectionLoss), "connectionLoss")]
[JsonDerivedType(typeof(Crash), "crash")]
[JsonDerivedType(typeof(DiskStall), "diskStall")]
[JsonDerivedType(typeof(DiskError), "diskError")]
[JsonDerivedType(typeof(DiskLoss), "diskLoss")]
[JsonDerivedType(typeof(DiskFull), "diskFull")]
[JsonDerivedType(typeof(SlowProcess), "slowProcess")]
[JsonDerivedType(typeof(Pause), "pause")]
[JsonDerivedType(typeof(ClockRate), "clockRate")]
[JsonDerivedType(typeof(WallJump), "wallJump")]
[JsonDerivedType(typeof(SlowTarget), "slowTarget")]
[JsonDerivedType(typeof(Stop), "stop")]
[JsonDerivedType(typeof(Replay), "replay")]
[JsonDerivedType(typeof(NarrowPath), "narrowPath")]
[JsonDerivedType(typeof(Clog), "clog")]
[JsonDerivedType(typeof(LargeLoss), "largeLoss")]
[JsonDerivedType(typeof(ShortQueue), "shortQueue")]
[JsonDerivedType(typeof(StaysDown), "staysDown")]
[JsonDerivedType(typeof(WriteError), "writeError")]
[JsonDerivedType(typeof(ReadError), "readError")]
[JsonDerivedType(typeof(ClockStep), "clockStep")]
[JsonDerivedType(typeof(EarlyTimers), "earlyTimers")]
[JsonDerivedType(typeof(LateTimers), "lateTimers")]
[JsonDerivedType(typeof(Straggler), "straggler")]
[JsonDerivedType(typeof(FalseCapacity), "falseCapacity")]
[JsonDerivedType(typeof(PoisonedDigest), "poisonedDigest")]
[JsonDerivedType(typeof(WrongIdentity), "wrongIdentity")]
[JsonDerivedType(typeof(StopLoad), "stopLoad")]
[JsonDerivedType(typeof(HalfBroken), "halfBroken")]
[JsonDerivedType(typeof(PlantedError), "plantedError")]
[JsonDerivedType(typeof(Retired), "retired")]
[JsonDerivedType(typeof(Restored), "restored")]
[JsonDerivedType(typeof(Cloned), "cloned")]
public abstract partial record PlannedFault(Duration At)
{
    /// <summary>The family whose pattern has this fault, such as a crash loop; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FaultFamily? PartOf { get; init; }

    [JsonIgnore]
    public FaultFamily Family => PartOf ?? OwnFamily;

    /// <summary>Whether it goes on after the world has healed.</summary>
    internal bool IsLasting => this is StaysDown or HalfBroken or Partition { Stays: true };

    protected abstract FaultFamily OwnFamily { get; }

    /// <summary>One side cannot reach the other. If it is not one-way, neither can.</summary>
    public sealed record Partition(
        Duration At, Duration Until, IReadOnlyList<string> From, IReadOnlyList<string> To, bool OneWay)
        : PlannedFault(At)
    {
        /// <summary>Whether it outlasts the other faults, as <see cref="StaysDown"/> does.
        /// <see cref="Until"/> then has no effect.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Stays { get; init; }

        protected override FaultFamily OwnFamily => Stays ? FaultFamily.StaysDown : FaultFamily.Partition;
    }

    /// <summary>Resets the connection between two nodes, if there is one.</summary>
    public sealed record ConnectionLoss(Duration At, string A, string B) : PlannedFault(At)
    {
        protected override FaultFamily OwnFamily => FaultFamily.ConnectionLoss;
    }

    /// <summary>The node crashes at the first moment after <paramref name="At"/> that matches
    /// <paramref name="Point"/>. It restarts after <paramref name="Restart"/>.</summary>
    public sealed record Crash(
        Duration At, string Node, CrashPoint Point, CrashExtent Extent, Duration Restart) : PlannedFault(At)
    {
        /// <summary>How many matching moments pass before the crash.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Skips { get; init; }

        protected override FaultFamily OwnFamily => Point >= CrashPoint.RetryGranted ? FaultFamily.Handover
            : IsOfClient ? FaultFamily.ClientCrash
            : FaultFamily.Crash;

        private bool IsOfClient => Node.StartsWith("client", StringComparison.Ordinal);
    }

    /// <summary>Every sync takes this much longer.</summary>
    public sealed record DiskStall(Duration At, Duration Until, string Node, Duration PerSync)
        : PlannedFault(At)
    {
        protected override FaultFamily OwnFamily => FaultFamily.DiskStall;
    }

    /// <summary>The disk is full: existing files stay, and new ones find no room.</summary>
    public sealed record DiskFull(Duration At, Duration Until, string Node) : PlannedFault(At)
    {
        protected override FaultFamily OwnFamily => FaultFamily.DiskFull;
    }

    /// <summary>The next sync fails, which ends the node. It restarts after
    /// <paramref name="Restart"/>.</summary>
    public sealed record DiskError(Duration At, string Node, Duration Restart) : PlannedFault(At)
    {
        protected override FaultFamily OwnFamily => FaultFamily.DiskError;
    }

    /// <summary>The node crashes and finds its disk empty or damaged. This is skipped if a node that shares
    /// its ledgers has not restored its own loss, or if there are too few to restore from. As a part of
    /// <see cref="FaultFamily.QuorumLoss"/>, it is never skipped.</summary>
    public sealed record DiskLoss(Duration At, string Node, DiskLossKind Kind, Duration Restart)
        : PlannedFault(At)
    {
        /// <summary>Whether the cluster has allowed it, or the plan wants a quorum lost. Then it is never
        /// skipped either.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsAllowed { get; init; }

        protected override FaultFamily OwnFamily => FaultFamily.DiskLoss;
    }

    /// <summary>Every batch takes this much longer.</summary>
    public sealed record SlowProcess(Duration At, Duration Until, string Node, Duration PerBatch)
        : PlannedFault(At)
    {
        protected override FaultFamily OwnFamily => FaultFamily.SlowProcess;
    }

    /// <summary>Targets answer one datacenter this many times slower. The network between nodes does not
    /// change.</summary>
    public sealed record SlowTarget(Duration At, Duration Until, string Datacenter, int Times)
        : PlannedFault(At)
    {
        protected override FaultFamily OwnFamily => FaultFamily.SlowTarget;

        /// <summary>Host of the slow target; null for all targets.</summary>
        public string? Target { get; init; }
    }

    /// <summary>Pauses the process, but not its workloads, its connections or the clock.</summary>
    public sealed record Pause(Duration At, string Node, Duration Length) : PlannedFault(At)
    {
        protected override FaultFamily OwnFamily => FaultFamily.Pause;
    }

    /// <summary>Asks the process to stop. It may work for <paramref name="Within"/>, and starts again
    /// <paramref name="Restart"/> after its end.</summary>
    public sealed record Stop(Duration At, string Node, Duration Within, Duration Restart) : PlannedFault(At)
    {
        protected override FaultFamily OwnFamily => FaultFamily.Stop;

        /// <summary>The build that starts again; null for this one.</summary>
        public string? Build { get; init; }

        /// <summary>The settings that it starts with; null to keep them.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ChangedSettings? Settings { get; init; }
    }

    /// <summary>Changes the speed of the node's monotonic clock, in thousandths of normal.</summary>
    public sealed record ClockRate(Duration At, string Node, int PerThousand) : PlannedFault(At)
    {
        protected override FaultFamily OwnFamily => FaultFamily.Clock;
    }

    /// <summary>Sets the node's wall clock forward, or back if negative.</summary>
    public sealed record WallJump(Duration At, string Node, long Milliseconds) : PlannedFault(At)
    {
        protected override FaultFamily OwnFamily => FaultFamily.Clock;
    }
}

/// <summary>The moment at which a node crashes.</summary>
public enum CrashPoint : byte
{
    /// <summary>At any moment.</summary>
    Anywhere,

    /// <summary>During a sync.</summary>
    DuringSync,

    /// <summary>After a step, when some of its effects are carried out.</summary>
    BetweenEffects,

    /// <summary>While effects wait for the disk.</summary>
    WithEffectsHeld,

    /// <summary>After a record was handed to the log, before it is written.</summary>
    AfterAppend,

    /// <summary>After a record became durable, before the node learns that.</summary>
    AfterSync,

    /// <summary>After a message left by stream, before the next effect.</summary>
    AfterSend,

    /// <summary>After committed entries were applied, before any effect of that step.</summary>
    AfterApply,

    /// <summary>After a file got its name, before the directory is synced.</summary>
    AfterRename,

    /// <summary>After a manager granted a retry, before the attempt starts.</summary>
    RetryGranted,

    /// <summary>After a gate proposed a job's last result.</summary>
    LastResultProposed,
}

/// <summary>What a disk loses.</summary>
public enum DiskLossKind : byte
{
    Everything,

    /// <summary>The identity, or the first file of the log.</summary>
    OneFile,

    /// <summary>A durable byte changes: in the identity, a snapshot, or a record that others
    /// follow.</summary>
    OneByte,

    /// <summary>A bit of a frame that others follow.</summary>
    Log,

    /// <summary>A bit of the newest snapshot.</summary>
    Snapshot,

    /// <summary>A bit of the newest frame that records a view.</summary>
    ViewRecord,

    /// <summary>A sector of the log reads as zeros.</summary>
    Sector,

    /// <summary>A frame was acknowledged and never written.</summary>
    PhantomWrite,

    /// <summary>A block of the log was written over another one.</summary>
    MisdirectedWrite,

    /// <summary>The next start reads one block in the place of another. The disk is intact.</summary>
    MisdirectedRead,

    /// <summary>The disk that <see cref="Everything"/> took away comes back.</summary>
    OlderDisk,

    /// <summary>A script builds the host again, and runs <c>init</c> on its empty disk.</summary>
    MadeAnew,
}

/// <summary>What crashes.</summary>
public enum CrashExtent : byte
{
    /// <summary>The process. Its writes are kept, and its peers are told at once.</summary>
    Process,

    /// <summary>The machine. Unsynced writes may be lost or torn, and its peers are not told.</summary>
    Machine,
}

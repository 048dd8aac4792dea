namespace Hyperscale.Det.Sim.Cluster.Coverage;

/// <summary>Situations that a profile, a suite or a test demands of its runs, and the excuses of rules.
/// </summary>
public enum Probe : byte
{
    // Disk.
    TornTailCut,
    LifeBegun,
    LostDiskMadeGood,
    CrashDuringSync,
    CrashBetweenEffects,
    CrashWithEffectsHeldBack,
    LogWaitedForRoom,
    LogFoundRoom,

    // Replication.
    ViewChanged,

    // Network.
    ConnectionRefused,
    StragglerDelivered,
    DatagramReordered,
    CorruptFrameRefused,
    ReplayOfEndedProcess,

    // Membership.
    MemberSuspected,
    MemberReturned,
    MemberPressed,
    MemberRelieved,

    // Processes.
    WorkloadRanAway,
    SampleLost,
    SampleLate,
    OrphanAdopted,
    ZombieSeen,
    ProcessMissedByKill,
    GuardWarned,
    GuardThrottled,
    GuardKilled,
    GuardKilledForCpu,
    WorkloadEvicted,
    GuardHeldAHog,
    GuardForcedTheEnd,
    AttemptRetried,

    // Targets.
    PartMoved,
    LateNumbersOfMovedPart,

    // Jobs.
    JobCompleted,
    JobCancelled,
    CancelAfterTheEnd,
    WorkflowQueuedForCores,
    UnavailableToClient,
    ClientCrashedWithRequestOpen,

    // Retry budgets and best effort.
    RetryAfterLostWorker,
    JobBudgetExhausted,
    StartHeldBackWithoutContact,
    SlotWithdrawnOnContact,
    DeadlineReached,

    // Routing and capacity.
    SpilledOver,

    // Keys.
    KeyAnsweredAgain,
    KeyReusedForAnother,
    KeyExpired,
    KeyPending,

    // What only some profiles have.
    WorkloadGotFiles,
    AfterStepsRan,
    LoadMachineRan,
    EndedJobsArchived,
    NodeUpgraded,
    WorkloadStartedInMixedCluster,
    LedgerStoppedForGood,
    ClusterRestored,
    ClusterResized,
    AllNodesReplaced,
    LoadWentOnUnderNewManagers,
    TwoHistoriesNamed,
    ManyJobsCancelled,
    NodeStartedAfterPlantedError,

    // What a rule did not demand, and why. A run need not meet these, and they come last.

    /// <summary>No worker is large enough, so the job may wait until its deadline.</summary>
    ExcusedJobFitsNowhere,

    /// <summary>The key of a job that fits nowhere needs no final answer.</summary>
    ExcusedKeyFitsNowhere,

    /// <summary>The client never asks again. If a job was made, it must still end.</summary>
    ExcusedKeyAbandoned,

    /// <summary>A job still waited for a node or link that stayed down, so that fault was ended.</summary>
    ExcusedReplicaNeeded,

    /// <summary>Too many disks are lost: a node that nobody can restore refuses to start.</summary>
    ExcusedStartRefused,

    /// <summary>Too many disks are lost: replicas know of their loss, and wait for a quorum.</summary>
    ExcusedQuorumLost,

    /// <summary>A key ended and expired within one step, so only its first use bounds its end.</summary>
    ExcusedKeyEndUnseen,

    /// <summary>A gate's wall clock has jumped, so the key of an ended job may expire early.</summary>
    ExcusedKeyClockJumped,

    /// <summary>A ledger had too many keys, and said that it dropped some early.</summary>
    ExcusedKeyEvicted,

    /// <summary>The job's retention ended while a gate of another build ran.</summary>
    ExcusedJobExpiredUnseen,

    /// <summary>A fault has hit the job.</summary>
    ExcusedByFault,

    /// <summary>A wrong clock has hit the job.</summary>
    ExcusedByClock,

    /// <summary>A node of an earlier release took part in the job.</summary>
    ExcusedByOlderBuild,

    /// <summary>The load need not go on, because it failed by itself.</summary>
    ExcusedWorkloadFailed,

    /// <summary>The load need not go on, because its job has no retry left.</summary>
    ExcusedNoRetryLeft,
}

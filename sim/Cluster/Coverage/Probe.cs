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
    ExcusedJobFitsNowhere,
    ExcusedKeyFitsNowhere,
    ExcusedKeyAbandoned,
    ExcusedReplicaNeeded,
    ExcusedStartRefused,
    ExcusedQuorumLost,
    ExcusedKeyEndUnseen,
    ExcusedKeyClockJumped,
    ExcusedKeyEvicted,
    ExcusedJobExpiredUnseen,
    ExcusedByFault,
    ExcusedByClock,
    ExcusedByOlderBuild,
    ExcusedWorkloadFailed,
    ExcusedNoRetryLeft,
}

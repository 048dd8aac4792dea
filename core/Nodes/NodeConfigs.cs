using System.Collections.Immutable;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Nodes.Quotas;

namespace Hyperscale.Det.Nodes;

/// <summary>Settings of a gate. Operators can set those that have a record of their own, such as
/// <see cref="BestEffort"/>.</summary>
/// <param name="ResendInterval">How long a command to a manager may go unanswered before it is sent
/// again.</param>
/// <param name="WatchDeadline">How long a watch waits for a change before it answers with what is
/// known.</param>
/// <param name="ForwardDeadline">How long another gate may take to answer a forwarded request.</param>
/// <param name="DefaultDeadlineAllowance">Added to a job's critical path when it sets no deadline.</param>
public sealed record GateConfig(
    Duration ResendInterval,
    Duration WatchDeadline,
    Duration ForwardDeadline,
    Duration DefaultDeadlineAllowance,
    int WaitersMax,
    int LiveJobsMax,
    int EndedJobsMax,
    int SnapshotEveryRecords,
    ReplicaTimes ReplicaTimes)
{
    /// <summary>Limit for the specs and results of all open jobs. At the limit, new jobs are refused. 128
    /// MiB, so that a snapshot has room for ended jobs as well.</summary>
    public long LiveBytesMax { get; init; } = 128 * 1024 * 1024;

    /// <inheritdoc cref="LedgerReplicas.LogBytesMaxDefault"/>
    public long LogBytesMax { get; init; } = LedgerReplicas.LogBytesMaxDefault;

    /// <inheritdoc cref="LedgerReplicas.SnapshotStepBytesDefault"/>
    public int SnapshotStepBytes { get; init; } = LedgerReplicas.SnapshotStepBytesDefault;

    /// <inheritdoc cref="Foundations.Replication.ReplicaLimits"/>
    public ReplicaLimits ReplicaLimits { get; init; } = ReplicaLimits.Default;

    /// <summary>While a gate works on so many submissions, its own and those of other gates, it refuses new
    /// ones at once. More would only wait longer.</summary>
    public int SubmissionsMax { get; init; } = 2048;

    /// <summary>How many open jobs a new leader resumes together.</summary>
    public int ResumedAtOnce { get; init; } = 128;

    /// <summary>How long it waits before it resumes the next ones.</summary>
    public Duration ResumeInterval { get; init; } = Duration.FromMilliseconds(10);

    /// <summary>Settings of idempotency keys.</summary>
    public IdempotencyConfig Idempotency { get; init; } = IdempotencyConfig.Default;

    /// <summary>Settings of retry budgets. A job keeps those that were in force when it was
    /// accepted.</summary>
    public RetryBudgetConfig RetryBudget { get; init; } = RetryBudgetConfig.Standard;

    /// <summary>Settings of best-effort jobs.</summary>
    public BestEffortConfig BestEffort { get; init; } = BestEffortConfig.Standard;

    /// <summary>Settings of spillover and of reported capacity.</summary>
    public CapacityConfig Capacity { get; init; } = CapacityConfig.Default;

    /// <summary>After this time without a heartbeat, a datacenter's numbers no longer count.</summary>
    public Duration ManagerStaleness => Capacity.StalenessThreshold;

    /// <summary>Settings of route learning.</summary>
    public AdaptiveRoutingConfig Routing { get; init; } = AdaptiveRoutingConfig.Default;

    /// <summary>Settings of latency comparison, with default targets for jobs that set none.</summary>
    public SloConfig Slo { get; init; } = SloConfig.Default;

    /// <summary>Settings of the files of jobs.</summary>
    public FileConfig Files { get; init; } = FileConfig.Default;

    /// <summary>Settings of the files of ended jobs; null for a host that keeps no files. The gate then drops
    /// all but the newest <see cref="EndedJobsMax"/> ended jobs.</summary>
    public ArchiveConfig? Archive { get; init; }

    /// <summary>How long to wait for an answer after sending a command this often. The wait grows, so that
    /// repeated reservations do not fill the queue of a silent peer.</summary>
    public Duration ResendAfter(int sent) => ResendInterval * (1L << Math.Clamp(sent - 3, 0, 3));

    /// <summary>The limits of a new job.</summary>
    public JobTerms TermsOf(JobSpec spec) => JobTerms.Of(spec, RetryBudget, BestEffort) with
    {
        MaxWait = spec.MaxWait ?? Capacity.JobMaxWait,
        MaxMissingLoad = spec.MaxMissingLoad ?? JobDefaults.MaxMissingLoadMillionths,
        StopWithoutGate = spec.StopWithoutGate > Capacity.JobStopWithoutGate
            ? Capacity.JobStopWithoutGate
            : spec.StopWithoutGate ?? Capacity.JobStopWithoutGate,
    };

    /// <summary>Version and commit of the program, for operators.</summary>
    public string? Release { get; init; }

    public static readonly GateConfig Default = new(
        ResendInterval: Duration.FromMilliseconds(500),
        WatchDeadline: Duration.FromSeconds(10),
        ForwardDeadline: Duration.FromSeconds(5),
        DefaultDeadlineAllowance: Duration.FromMinutes(5),
        WaitersMax: 10_000,
        LiveJobsMax: 100_000,
        EndedJobsMax: 10_000,
        SnapshotEveryRecords: 10_000,
        ReplicaTimes: ReplicaTimes.Default with { LeaseTermMin = Duration.FromMilliseconds(600) });
}

/// <summary>Settings of a manager.</summary>
/// <param name="LeaseTerm">How long a worker may run workloads after sending a heartbeat that was
/// answered.</param>
/// <param name="HeartbeatInterval">Between two heartbeats to the gates.</param>
/// <param name="ReservationTerm">How long a reservation waits for its start.</param>
public sealed record ManagerConfig(
    Duration LeaseTerm,
    Duration ResendInterval,
    Duration HeartbeatInterval,
    Duration ReservationTerm,
    int LiveSlotsMax,
    int WorkersMax,
    int SnapshotEveryRecords,
    ReplicaTimes ReplicaTimes)
{
    /// <summary>Limit for the specs and results of all slots. At the limit, new slots are refused. 256 MiB,
    /// so that a snapshot has room for all.</summary>
    public long LedgerBytesMax { get; init; } = 256 * 1024 * 1024;

    /// <inheritdoc cref="LedgerReplicas.LogBytesMaxDefault"/>
    public long LogBytesMax { get; init; } = LedgerReplicas.LogBytesMaxDefault;

    /// <inheritdoc cref="Foundations.Replication.ReplicaLimits"/>
    public ReplicaLimits ReplicaLimits { get; init; } = ReplicaLimits.Default;

    /// <summary>How many items of the queue the forecast plays. Each further one adds its share of all
    /// cores.</summary>
    public int ForecastMax { get; init; } = 256;

    /// <summary>Settings of remembered job keys.</summary>
    public IdempotencyConfig Idempotency { get; init; } = IdempotencyConfig.Default;

    /// <summary>Settings of latency comparison.</summary>
    public SloConfig Slo { get; init; } = SloConfig.Default;

    /// <summary>Settings of the files of jobs.</summary>
    public FileConfig Files { get; init; } = FileConfig.Default;

    /// <summary>Version and commit of the program, for operators.</summary>
    public string? Release { get; init; }

    public static readonly ManagerConfig Default = new(
        LeaseTerm: Duration.FromSeconds(10),
        ResendInterval: Duration.FromMilliseconds(500),
        HeartbeatInterval: CapacityConfig.Default.HeartbeatInterval,
        ReservationTerm: Duration.FromSeconds(60),
        LiveSlotsMax: 10_000,
        WorkersMax: 10_000,
        SnapshotEveryRecords: 10_000,
        ReplicaTimes: ReplicaTimes.Default);

    /// <summary>After this time without a heartbeat, a worker's attempts count as dead. It is the lease plus
    /// a fifth, because clock rates may differ by up to a tenth.</summary>
    public Duration DeadAfter => LeaseTerm + (LeaseTerm / 5);

    /// <summary>After this time without a heartbeat, a worker gets no new work.</summary>
    public Duration SilentAfter => LeaseTerm / 2;

    /// <summary>How long a new primary waits for unknown workers. They come within two heartbeats.</summary>
    public Duration GatherTerm => LeaseTerm / 5;

    /// <summary>How long a new primary waits before it takes a silent worker for dead. The last primary may
    /// have renewed the worker's lease until its own lease ended.</summary>
    public Duration DeadAfterTakeover => DeadAfter + ReplicaTimes.LeaseTerm + (ReplicaTimes.LeaseTerm / 5);
}

/// <summary>Settings of a worker.</summary>
/// <param name="StopGrace">Between asking a workload to end and killing its process tree.</param>
public sealed record WorkerConfig(
    int Cores,
    Duration HeartbeatInterval,
    Duration ResendInterval,
    Duration StopGrace,
    int FinishedMax)
{
    /// <summary>The memory of its container, unit or machine at its start; 0 if unknown.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>Settings of the guards.</summary>
    public ResourceConfig Resources { get; init; } = ResourceConfig.Default;

    /// <summary>Settings of the files of jobs.</summary>
    public FileConfig Files { get; init; } = FileConfig.Default;

    /// <summary>Version and commit of the program, for operators.</summary>
    public string? Release { get; init; }

    /// <summary>Which commands and load tools it runs.</summary>
    public CommandPolicy Commands { get; init; } = CommandPolicy.Default;

    public static WorkerConfig Default(int cores) => new(
        cores,
        HeartbeatInterval: Duration.FromSeconds(1),
        ResendInterval: Duration.FromMilliseconds(500),
        StopGrace: Duration.FromMilliseconds(500),
        FinishedMax: 4096);
}

/// <summary>Settings of a client.</summary>
/// <param name="CallDeadline">How long a gate may take to answer before the client asks another.</param>
public sealed record ClientConfig(
    Duration CallDeadline, Duration BackoffMin, Duration BackoffMax, Duration GiveUpAfter, int PendingMax)
{
    public static readonly ClientConfig Default = new(
        CallDeadline: Duration.FromSeconds(15),
        BackoffMin: Duration.FromMilliseconds(100),
        BackoffMax: Duration.FromSeconds(5),
        GiveUpAfter: Duration.FromSeconds(30),
        PendingMax: 10_000);
}

/// <summary>Lists the settings of operators, for the manual and the simulator.</summary>
public static class AllSettings
{
    /// <summary>One list for each record.</summary>
    public static ImmutableArray<ImmutableArray<SettingText>> Describe() =>
    [
        Describe(IdempotencyConfig.Default, IdempotencyConfig.Declared),
        Describe(ResourceConfig.Default, ResourceConfig.Declared),
        Describe(SloConfig.Default, SloConfig.Declared),
        Describe(CapacityConfig.Default, CapacityConfig.Declared),
        Describe(RetryBudgetConfig.Standard, RetryBudgetConfig.Declared),
        Describe(BestEffortConfig.Standard, BestEffortConfig.Declared),
        Describe(AdaptiveRoutingConfig.Default, AdaptiveRoutingConfig.Declared),
        Describe(FileConfig.Default, FileConfig.Declared),
        Describe(ArchiveConfig.Default, ArchiveConfig.Declared),
        Describe(DrainConfig.Default, DrainConfig.Declared),
    ];

    private static ImmutableArray<SettingText> Describe<TConfig>(
        TConfig defaults, IEnumerable<Setting<TConfig>> declared) =>
        [.. declared.Select(setting => setting.Describe(defaults))];
}

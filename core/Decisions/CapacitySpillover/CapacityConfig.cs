using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>Settings of spillover and of reported capacity, each with its environment variable.</summary>
/// <param name="MaxWait">A job stays at its primary if the wait is not longer than this.</param>
/// <param name="MaxLatencyPenaltyMs">How much longer the round trip to another datacenter may be, in
/// milliseconds.</param>
/// <param name="MinImprovementRatio">The share of the wait that spillover must save.</param>
/// <param name="StalenessThreshold">After this time without a report, a manager's cores count as
/// unavailable.</param>
/// <param name="HeartbeatInterval">Between two reports of a manager.</param>
public sealed record CapacityConfig(
    bool IsSpilloverEnabled,
    Duration MaxWait,
    int MaxLatencyPenaltyMs,
    double MinImprovementRatio,
    Duration StalenessThreshold,
    Duration HeartbeatInterval)
{
    /// <summary>Settings of spillover start with this.</summary>
    public const string SpilloverPrefix = "SPILLOVER_";

    /// <summary>Settings of reports start with this.</summary>
    public const string CapacityPrefix = "CAPACITY_";

    /// <summary>The setting for jobs starts with this. Only JOB_ would match variables of other
    /// programs.</summary>
    public const string JobPrefix = "JOB_MAX_WAIT_";

    /// <summary>The setting that stops jobs starts with this.</summary>
    public const string JobStopPrefix = "JOB_STOP_WITHOUT_";

    /// <summary>How long a datacenter goes on with any job while no gate answers it; null for no
    /// limit.</summary>
    public Duration? JobStopWithoutGate { get; init; }

    /// <summary>The default limit for a job's wait for cores.</summary>
    public Duration JobMaxWait { get; init; } = Duration.FromSeconds(24 * 3600);

    public static readonly CapacityConfig Default = new(
        IsSpilloverEnabled: true,
        MaxWait: Duration.FromSeconds(60),
        MaxLatencyPenaltyMs: 100,
        MinImprovementRatio: 0.5,
        StalenessThreshold: Duration.FromSeconds(30),
        HeartbeatInterval: Duration.FromSeconds(5));

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration Hour = Duration.FromMinutes(60);

    /// <summary>Reads the settings that start with one of the prefixes. Missing ones get their defaults;
    /// faults are added to <paramref name="faults"/>.</summary>
    public static CapacityConfig Read(IEnumerable<GivenSetting> given, ICollection<string> faults)
    {
        List<GivenSetting> all = [.. given];
        var spillover = new SettingsReader(SpilloverPrefix, all, faults);
        var capacity = new SettingsReader(CapacityPrefix, all, faults);
        var jobs = new SettingsReader(JobPrefix, all, faults);
        var stops = new SettingsReader(JobStopPrefix, all, faults);
        var stop = stops.Time("JOB_STOP_WITHOUT_GATE_SECONDS", Duration.Zero, Second * 15, Hour * 24 * 30);
        var staleness = capacity.Time(
            "CAPACITY_STALENESS_THRESHOLD_SECONDS", Default.StalenessThreshold, Second, Hour);
        // A report must not be outdated before the next one comes.
        var most = staleness / 2;
        var absent = Default.HeartbeatInterval < most ? Default.HeartbeatInterval : most;
        var config = new CapacityConfig(
            spillover.Flag("SPILLOVER_ENABLED", Default.IsSpilloverEnabled),
            spillover.Time("SPILLOVER_MAX_WAIT_SECONDS", Default.MaxWait, Duration.Zero, Hour * 24),
            spillover.Whole("SPILLOVER_MAX_LATENCY_PENALTY_MS", Default.MaxLatencyPenaltyMs, 0, 10_000),
            spillover.Real("SPILLOVER_MIN_IMPROVEMENT_RATIO", Default.MinImprovementRatio, 0, 1),
            staleness,
            capacity.Time(
                "CAPACITY_HEARTBEAT_INTERVAL_SECONDS", absent, Duration.FromMilliseconds(100), most))
        {
            JobMaxWait = jobs.Time("JOB_MAX_WAIT_SECONDS", Default.JobMaxWait, Second, Hour * 24 * 30),
            JobStopWithoutGate = stop == Duration.Zero ? null : stop,
        };
        spillover.Done();
        capacity.Done();
        jobs.Done();
        stops.Done();
        return config;
    }
}

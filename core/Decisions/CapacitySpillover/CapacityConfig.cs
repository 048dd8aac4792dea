using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>Settings of spillover and of reported capacity.</summary>
[Settings]
public sealed partial record CapacityConfig(
    [Setting("SPILLOVER_ENABLED",
        "whether jobs leave a full `preferred` datacenter, and whether waiting jobs move")]
    bool IsSpilloverEnabled,
    [Setting("SPILLOVER_MAX_WAIT_SECONDS",
        "a job accepts such a wait in a `preferred` datacenter",
        Min = "0s", Max = "1d")]
    Duration MaxWait,
    [Setting("SPILLOVER_MAX_LATENCY_PENALTY_MS",
        "how many milliseconds longer the round trip to the other datacenter may be", Min = 0, Max = 10_000)]
    int MaxLatencyPenaltyMs,
    [Setting("SPILLOVER_MIN_IMPROVEMENT_RATIO",
        "the part of the wait that another datacenter must save", Min = 0, Max = 1)]
    double MinImprovementRatio,
    [Setting("CAPACITY_STALENESS_THRESHOLD_SECONDS",
        "after this time without a report, a datacenter counts as full", Min = "1s", Max = "1h")]
    Duration StalenessThreshold,
    [Setting("CAPACITY_HEARTBEAT_INTERVAL_SECONDS",
        "how often managers report their free cores; at most half of "
        + "`CAPACITY_STALENESS_THRESHOLD_SECONDS`",
        Min = "100ms", Max = nameof(CapacityConfig.HeartbeatIntervalMax))]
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

    [Setting("JOB_STOP_WITHOUT_GATE_SECONDS",
        "a datacenter that reaches no gate for this long stops the load of every job; if it is not set,"
        + " the load goes on", Min = "15s", Max = "30d")]
    public Duration? JobStopWithoutGate { get; init; }

    [Setting("JOB_MAX_WAIT_SECONDS",
        "how long a job without `maxWait` may wait for cores", Min = "1s", Max = "30d")]
    public Duration JobMaxWait { get; init; } = Duration.FromSeconds(24 * 3600);

    public static readonly CapacityConfig Default = new(
        IsSpilloverEnabled: true,
        MaxWait: Duration.FromSeconds(60),
        MaxLatencyPenaltyMs: 100,
        MinImprovementRatio: 0.5,
        StalenessThreshold: Duration.FromSeconds(30),
        HeartbeatInterval: Duration.FromSeconds(5));

    // A report must not be outdated before the next one comes.
    private Duration HeartbeatIntervalMax => StalenessThreshold / 2;

    public static CapacityConfig Read(IEnumerable<GivenSetting> given, ICollection<string> faults)
    {
        List<GivenSetting> all = [.. given];
        return ((string[])[SpilloverPrefix, CapacityPrefix, JobPrefix, JobStopPrefix]).Aggregate(
            Default, (config, prefix) => new SettingsReader(prefix, all, faults).Read(config, Declared));
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>Settings of resource guards.</summary>
/// <param name="ProcessNoise">Q of the filters, in percent squared.</param>
/// <param name="MeasurementNoise">R of the filters, in percent squared.</param>
[Settings]
public sealed partial record ResourceConfig(
    [Setting("RESOURCE_GUARD_ENABLED", "whether workloads are watched")]
    bool IsEnabled,
    [Setting("RESOURCE_GUARD_SAMPLE_INTERVAL_SECONDS", "how often it is measured", Min = "100ms", Max = "1m")]
    Duration SampleInterval,
    [Setting("RESOURCE_GUARD_WARN_THRESHOLD",
        "from this part of its budget on, a workload is warned",
        Min = 0.01, Max = nameof(ResourceConfig.ThrottleThreshold))]
    double WarnThreshold,
    [Setting("RESOURCE_GUARD_THROTTLE_THRESHOLD",
        "from this part on, it is slowed down", Min = 0.01, Max = nameof(ResourceConfig.KillThreshold))]
    double ThrottleThreshold,
    [Setting("RESOURCE_GUARD_KILL_THRESHOLD", "from this part on, it is killed", Min = 0.01, Max = 10)]
    double KillThreshold,
    [Setting("RESOURCE_GUARD_GRACE_PERIOD_SECONDS",
        "how long it must use too much before that happens", Min = "0s", Max = "1h")]
    Duration GracePeriod,
    [Setting("RESOURCE_GUARD_KALMAN_PROCESS_NOISE",
        "higher values follow sudden changes faster", Min = 0.001, Max = 1_000_000)]
    double ProcessNoise,
    [Setting("RESOURCE_GUARD_KALMAN_MEASUREMENT_NOISE",
        "higher values smooth the measurements more", Min = 0.001, Max = 1_000_000)]
    double MeasurementNoise)
{
    /// <summary>All settings start with this.</summary>
    public const string Prefix = "RESOURCE_GUARD_";

    /// <summary>Between SIGTERM and SIGKILL.</summary>
    public static readonly Duration TerminateGrace = Duration.FromSeconds(5);

    /// <summary>How often to check whether processes survived SIGKILL. Each check sends it again.</summary>
    public static readonly Duration VerifyInterval = Duration.FromMilliseconds(500);

    private const double MemorySlack = 1.0 / 16;
    private const long MemoryReserve = 32L * 1024 * 1024;

    public static readonly ResourceConfig Default = new(
        IsEnabled: true,
        SampleInterval: Duration.FromSeconds(1),
        WarnThreshold: 0.7,
        ThrottleThreshold: 0.85,
        KillThreshold: 1.0,
        GracePeriod: Duration.FromSeconds(5),
        ProcessNoise: 10,
        MeasurementNoise: 25);

    public static ResourceConfig Read(IEnumerable<GivenSetting> given, ICollection<string> faults) =>
        new SettingsReader(Prefix, given, faults).Read(Default, Declared);

    /// <summary>The kernel's memory limit for a workload. It is above the guard's kill threshold, because the
    /// kernel also counts buffers, page tables and the supervisor.</summary>
    public long MemoryLimitOf(ResourceLimits limits) => (long)Math.Min(
        ResourceFields.BytesMax, (limits.MemoryBytes * KillThreshold * (1 + MemorySlack)) + MemoryReserve);

    /// <summary>Lowers a memory budget until its kernel limit leaves the worker's reserve free.</summary>
    /// <param name="workerBytes">The worker's memory; 0 if unknown.</param>
    public static ResourceLimits Fit(ResourceLimits limits, long workerBytes)
    {
        if (workerBytes <= 0) return limits;
        var spare = new MemoryRoom(MemoryReserve, workerBytes).SpareBytes;
        var most = Math.Max(MemoryReserve, (long)(spare / (1 + MemorySlack)));
        return limits with { MemoryBytes = Math.Min(limits.MemoryBytes, most) };
    }

    /// <summary>The share of a budget where the level starts.</summary>
    public double ThresholdOf(GuardLevel level) => level switch
    {
        GuardLevel.None => 0,
        GuardLevel.Warn => WarnThreshold,
        GuardLevel.Throttle => ThrottleThreshold,
        GuardLevel.Kill => KillThreshold,
    };
}

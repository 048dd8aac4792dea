using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>Settings of resource guards, each with its environment variable.</summary>
/// <param name="SampleInterval">How often process trees are measured.</param>
/// <param name="WarnThreshold">Share of a budget where the guard warns; at most
/// <paramref name="ThrottleThreshold"/>.</param>
/// <param name="ThrottleThreshold">Share of a budget where it throttles; at most
/// <paramref name="KillThreshold"/>.</param>
/// <param name="GracePeriod">How long a level must be exceeded before it applies.</param>
/// <param name="ProcessNoise">Q of the filters, in percent squared.</param>
/// <param name="MeasurementNoise">R of the filters, in percent squared.</param>
public sealed record ResourceConfig(
    bool IsEnabled,
    Duration SampleInterval,
    double WarnThreshold,
    double ThrottleThreshold,
    double KillThreshold,
    Duration GracePeriod,
    double ProcessNoise,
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
    private const double ThresholdMax = 10;
    private const double NoiseMin = 0.001;
    private const double NoiseMax = 1_000_000;

    public static readonly ResourceConfig Default = new(
        IsEnabled: true,
        SampleInterval: Duration.FromSeconds(1),
        WarnThreshold: 0.7,
        ThrottleThreshold: 0.85,
        KillThreshold: 1.0,
        GracePeriod: Duration.FromSeconds(5),
        ProcessNoise: 10,
        MeasurementNoise: 25);

    /// <summary>Reads the settings that start with <see cref="Prefix"/>. Missing ones get their defaults;
    /// faults are added to <paramref name="faults"/>.</summary>
    public static ResourceConfig Read(IEnumerable<GivenSetting> given, ICollection<string> faults)
    {
        var reader = new SettingsReader(Prefix, given, faults);
        var kill = reader.Real("RESOURCE_GUARD_KILL_THRESHOLD", Default.KillThreshold, 0.01, ThresholdMax);
        var throttle = reader.Real(
            "RESOURCE_GUARD_THROTTLE_THRESHOLD", Math.Min(Default.ThrottleThreshold, kill), 0.01, kill);
        var config = new ResourceConfig(
            reader.Flag("RESOURCE_GUARD_ENABLED", Default.IsEnabled),
            reader.Time(
                "RESOURCE_GUARD_SAMPLE_INTERVAL_SECONDS", Default.SampleInterval,
                Duration.FromMilliseconds(100), Duration.FromSeconds(60)),
            reader.Real(
                "RESOURCE_GUARD_WARN_THRESHOLD", Math.Min(Default.WarnThreshold, throttle), 0.01, throttle),
            throttle,
            kill,
            reader.Time(
                "RESOURCE_GUARD_GRACE_PERIOD_SECONDS", Default.GracePeriod, Duration.Zero,
                Duration.FromSeconds(3600)),
            reader.Real("RESOURCE_GUARD_KALMAN_PROCESS_NOISE", Default.ProcessNoise, NoiseMin, NoiseMax),
            reader.Real(
                "RESOURCE_GUARD_KALMAN_MEASUREMENT_NOISE", Default.MeasurementNoise, NoiseMin, NoiseMax));
        reader.Done();
        return config;
    }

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

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Settings of latency targets and comparisons, each with its environment variable.</summary>
/// <param name="IsEnabled">Whether latencies are reported and compared.</param>
/// <param name="TDigestDelta">Compression of the managers' latency digests.</param>
/// <param name="TDigestMaxUnmerged">How many samples a digest merges at once.</param>
/// <param name="WindowDuration">Length of a window of latencies.</param>
/// <param name="MaxWindows">How many windows are kept.</param>
/// <param name="EvaluationWindow">How far back latencies are judged.</param>
/// <param name="Target">Default targets for percentiles that a job with targets does not set.</param>
/// <param name="P50Weight">Weight of the p50 ratio in the score; the three weights add up to 1.</param>
/// <param name="MinSampleCount">From this many latencies on, a request is compared and its score gets full
/// weight.</param>
/// <param name="Slow">From these ratios on, a datacenter is slow.</param>
/// <param name="SummaryTtl">How long a gate uses a datacenter's last report.</param>
public sealed record SloConfig(
    bool IsEnabled,
    int TDigestDelta,
    int TDigestMaxUnmerged,
    Duration WindowDuration,
    int MaxWindows,
    Duration EvaluationWindow,
    LatencySlo Target,
    double P50Weight,
    double P95Weight,
    double P99Weight,
    int MinSampleCount,
    SlowRatios Slow,
    Duration SummaryTtl)
{
    /// <summary>All settings start with this.</summary>
    public const string Prefix = "SLO_";

    /// <summary>Released settings that have no effect.</summary>
    public static readonly IReadOnlyList<string> Unused =
        ["SLO_FACTOR_MAX", "SLO_FACTOR_MIN", "SLO_GOSSIP_MAX_JOBS_PER_HEARTBEAT", "SLO_SCORE_WEIGHT"];

    public static readonly SloConfig Default = new(
        IsEnabled: true,
        TDigest.DeltaStandard,
        TDigest.MaxUnmergedStandard,
        WindowDuration: Duration.FromSeconds(60),
        MaxWindows: 5,
        EvaluationWindow: Duration.FromSeconds(300),
        Target: LatencySlo.None,
        P50Weight: 0.2,
        P95Weight: 0.5,
        P99Weight: 0.3,
        MinSampleCount: 100,
        Slow: new SlowRatios(1.5, 2, 3),
        SummaryTtl: Duration.FromSeconds(30));

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration Hour = Duration.FromMinutes(60);
    private static readonly Duration Day = Hour * 24;

    /// <summary>Where the levels exceeding, meeting, warning and violating end.</summary>
    public SloLevelBounds Levels { get; init; } = SloLevelBounds.Default;

    /// <summary>From this ratio at p99 on, a datacenter becomes unhealthy.</summary>
    public double UnhealthyP99Ratio { get; init; } = 5;

    public SustainedTimes Sustained { get; init; } = SustainedTimes.Default;

    public PredictionConfig Prediction { get; init; } = PredictionConfig.Default;

    /// <summary>How many windows the evaluation covers, including the current one.</summary>
    public int WindowsJudged =>
        (int)((EvaluationWindow.Nanoseconds - 1) / WindowDuration.Nanoseconds) + 1;

    /// <summary>Whether a batch has enough requests and time to be compared. The next one then begins.
    /// </summary>
    public bool IsWholeBatch(long samples, Duration length) =>
        samples >= MinSampleCount && length >= SloLimits.BatchMin;

    /// <summary>Whether a report of this age is still valid.</summary>
    public bool IsFresh(Duration age) => age <= SummaryTtl;

    /// <summary>Reads the settings that start with <see cref="Prefix"/>. Missing ones get their defaults.
    /// Faults are added to <paramref name="faults"/>, settings without an effect to
    /// <paramref name="warnings"/>.</summary>
    /// <param name="heartbeatInterval">Between two reports of a datacenter. A report must be valid for two of
    /// them, in case one is lost.</param>
    public static SloConfig Read(
        IEnumerable<GivenSetting> given,
        ICollection<string> faults,
        ICollection<string> warnings,
        Duration heartbeatInterval)
    {
        var reader = new SettingsReader(Prefix, given, faults);
        var config = ReadWindows(reader, Default);
        config = ReadScore(reader, config);
        config = ReadRules(reader, config, heartbeatInterval * 2);
        config = ReadHealth(reader, config);
        foreach (var name in Unused) reader.Unused(name);
        reader.Done();
        foreach (var warning in reader.Warnings) warnings.Add(warning);
        if (Math.Abs(config.P50Weight + config.P95Weight + config.P99Weight - 1) > 1e-9)
            faults.Add("SLO_P50_WEIGHT: with SLO_P95_WEIGHT and SLO_P99_WEIGHT must add up to 1");
        return config;
    }

    private static SloConfig ReadWindows(SettingsReader reader, SloConfig absent)
    {
        var width = reader.Time("SLO_WINDOW_DURATION_SECONDS", absent.WindowDuration, Second, Hour);
        var windows = reader.Whole("SLO_MAX_WINDOWS", absent.MaxWindows, 1, SloLimits.WindowsMax);
        // Only kept buckets can be judged.
        var most = width * windows;
        var window = absent.EvaluationWindow < most ? absent.EvaluationWindow : most;
        return absent with
        {
            TDigestDelta = reader.Whole(
                "SLO_TDIGEST_DELTA", absent.TDigestDelta, ScaleK1.DeltaMin, ScaleK1.DeltaMax),
            TDigestMaxUnmerged = reader.Whole(
                "SLO_TDIGEST_MAX_UNMERGED", absent.TDigestMaxUnmerged, TDigest.MaxUnmergedMin,
                TDigest.MaxUnmergedMax),
            WindowDuration = width,
            MaxWindows = windows,
            EvaluationWindow = reader.Time("SLO_EVALUATION_WINDOW_SECONDS", window, Second, most),
        };
    }

    private static SloConfig ReadScore(SettingsReader reader, SloConfig absent)
    {
        var p50 = Target("SLO_P50_TARGET_MS", min: null);
        var p95 = Target("SLO_P95_TARGET_MS", min: p50);
        return absent with
        {
            Target = new LatencySlo(p50, p95, Target("SLO_P99_TARGET_MS", min: p95 ?? p50)),
            P50Weight = reader.Real("SLO_P50_WEIGHT", absent.P50Weight, 0, 1),
            P95Weight = reader.Real("SLO_P95_WEIGHT", absent.P95Weight, 0, 1),
            P99Weight = reader.Real("SLO_P99_WEIGHT", absent.P99Weight, 0, 1),
            MinSampleCount = reader.Whole("SLO_MIN_SAMPLE_COUNT", absent.MinSampleCount, 1, 1_000_000),
            Levels = ReadLevels(reader, absent.Levels),
        };

        int? Target(string name, int? min) =>
            reader.Whole(name, 0, min ?? 1, LatencySlo.TargetMsMax) is var target and > 0 ? target : null;
    }

    /// <summary>The bounds must not fall. Defaults are adjusted if they contradict given values.</summary>
    private static SloLevelBounds ReadLevels(SettingsReader reader, SloLevelBounds absent)
    {
        var exceeding = Above("SLO_EXCEEDING_BELOW", absent.Exceeding, 0);
        var meeting = Above("SLO_MEETING_BELOW", absent.Meeting, exceeding);
        var warning = Above("SLO_WARNING_BELOW", absent.Warning, meeting);
        return new(exceeding, meeting, warning, Above("SLO_VIOLATING_BELOW", absent.Violating, warning));

        double Above(string name, double bound, double min) =>
            reader.Real(name, Math.Max(bound, min), min, SloLimits.RatioMax);
    }

    private static SloConfig ReadHealth(SettingsReader reader, SloConfig absent) => absent with
    {
        UnhealthyP99Ratio =
            reader.Real("SLO_UNHEALTHY_P99_RATIO", absent.UnhealthyP99Ratio, 1, SloLimits.RatioMax),
        Sustained = new SustainedTimes(
            reader.Time("SLO_BUSY_WINDOW_SECONDS", absent.Sustained.Busy, Duration.Zero, Day),
            reader.Time("SLO_DEGRADED_WINDOW_SECONDS", absent.Sustained.Degraded, Duration.Zero, Day),
            reader.Time("SLO_UNHEALTHY_WINDOW_SECONDS", absent.Sustained.Unhealthy, Duration.Zero, Day)),
        Prediction = new PredictionConfig(
            reader.Flag("SLO_ENABLE_RESOURCE_PREDICTION", absent.Prediction.IsEnabled),
            reader.Real("SLO_CPU_LATENCY_CORRELATION", absent.Prediction.CpuCorrelation, 0, 10),
            reader.Real("SLO_MEMORY_LATENCY_CORRELATION", absent.Prediction.MemoryCorrelation, 0, 10),
            reader.Real("SLO_PREDICTION_BLEND_WEIGHT", absent.Prediction.BlendWeight, 0, 1)),
    };

    private static SloConfig ReadRules(SettingsReader reader, SloConfig absent, Duration ttlMin) =>
        absent with
        {
            IsEnabled = reader.Flag("SLO_ENABLED", absent.IsEnabled),
            Slow = new SlowRatios(
                reader.Real("SLO_BUSY_P50_RATIO", absent.Slow.P50, 1, SloLimits.RatioMax),
                reader.Real("SLO_DEGRADED_P95_RATIO", absent.Slow.P95, 1, SloLimits.RatioMax),
                reader.Real("SLO_DEGRADED_P99_RATIO", absent.Slow.P99, 1, SloLimits.RatioMax)),
            SummaryTtl = reader.Time(
                "SLO_GOSSIP_SUMMARY_TTL_SECONDS", Duration.Longer(absent.SummaryTtl, ttlMin),
                Duration.Longer(Second, ttlMin), Hour),
        };
}

/// <summary>How many times the expected latency each percentile is.</summary>
public readonly record struct SlowRatios(double P50, double P95, double P99)
{
    public static SlowRatios Higher(SlowRatios a, SlowRatios b) =>
        new(Math.Max(a.P50, b.P50), Math.Max(a.P95, b.P95), Math.Max(a.P99, b.P99));

    public static SlowRatios Lower(SlowRatios a, SlowRatios b) =>
        new(Math.Min(a.P50, b.P50), Math.Min(a.P95, b.P95), Math.Min(a.P99, b.P99));
}

/// <summary>How long a ratio must last until a datacenter has this health, and be gone until it has
/// recovered.</summary>
public sealed record SustainedTimes(Duration Busy, Duration Degraded, Duration Unhealthy)
{
    public static readonly SustainedTimes Default =
        new(Duration.FromSeconds(60), Duration.FromSeconds(180), Duration.FromSeconds(300));
}

/// <param name="CpuCorrelation">The risk that full cores add.</param>
/// <param name="MemoryCorrelation">The risk that full memory adds.</param>
/// <param name="BlendWeight">The share of the risk in the predicted score.</param>
public sealed record PredictionConfig(
    bool IsEnabled, double CpuCorrelation, double MemoryCorrelation, double BlendWeight)
{
    public static readonly PredictionConfig Default = new(IsEnabled: true, 0.7, 0.4, 0.4);
}

/// <summary>Scores where the levels end.</summary>
public readonly record struct SloLevelBounds(
    double Exceeding, double Meeting, double Warning, double Violating)
{
    public static readonly SloLevelBounds Default = new(0.8, 1.0, 1.2, 1.5);
}

/// <summary>Limits for reported latencies.</summary>
public static class SloLimits
{
    public const int WindowsMax = 60;

    /// <summary>Requests in a heartbeat.</summary>
    public const int RequestsMax = 100;

    /// <summary>Larger ratios and scores count as this.</summary>
    public const double RatioMax = 1_000_000;

    /// <summary>Requests whose latencies a manager keeps.</summary>
    public const int RequestsKeptMax = 1024;

    /// <summary>Findings that a gate keeps for a datacenter, and that it tells the others at once.</summary>
    public const int FindingsMax = 256;

    /// <summary>Works whose runs a gate keeps.</summary>
    public const int WorksMax = 512;

    /// <summary>Requests of a run: the worst ones.</summary>
    public const int RunRequestsMax = 20;

    /// <summary>Runs that a gate tells the others at once.</summary>
    public const int SharedRunsMax = 64;

    public static readonly Duration BatchMin = Duration.FromSeconds(10);
}

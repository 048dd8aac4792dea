using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Settings of latency targets and comparisons.</summary>
/// <param name="Target">Default targets for percentiles that a job with targets does not set.</param>
/// <param name="Slow">From these ratios on, a datacenter is slow.</param>
[Settings]
public sealed partial record SloConfig(
    [Setting("SLO_ENABLED", "whether failures and latencies are compared")]
    bool IsEnabled,
    [Setting("SLO_TDIGEST_DELTA",
        "precision of the collected percentiles; higher is more precise and needs more memory",
        Min = ScaleK1.DeltaMin, Max = ScaleK1.DeltaMax)]
    int TDigestDelta,
    [Setting("SLO_TDIGEST_MAX_UNMERGED",
        "latencies that are collected before they are summarized",
        Min = TDigest.MaxUnmergedMin, Max = TDigest.MaxUnmergedMax)]
    int TDigestMaxUnmerged,
    [Setting("SLO_WINDOW_DURATION_SECONDS",
        "latencies are collected in windows of this length", Min = "1s", Max = "1h")]
    Duration WindowDuration,
    [Setting("SLO_MAX_WINDOWS", "how many windows are kept", Min = 1, Max = SloLimits.WindowsMax)]
    int MaxWindows,
    [Setting("SLO_EVALUATION_WINDOW_SECONDS",
        "how old the latencies of a datacenter's summary may be; at most all windows together",
        Min = "1s", Max = nameof(SloConfig.AllWindows))]
    Duration EvaluationWindow,
    LatencySlo Target,
    [Setting("SLO_P50_WEIGHT", "weight of p50 in the score; the three weights add up to 1", Min = 0, Max = 1)]
    double P50Weight,
    [Setting("SLO_P95_WEIGHT", "weight of p95", Min = 0, Max = 1)]
    double P95Weight,
    [Setting("SLO_P99_WEIGHT", "weight of p99", Min = 0, Max = 1)]
    double P99Weight,
    [Setting("SLO_MIN_SAMPLE_COUNT",
        "with fewer requests, the score moves towards 1", Min = 1, Max = 1_000_000)]
    int MinSampleCount,
    SlowRatios Slow,
    [Setting("SLO_GOSSIP_SUMMARY_TTL_SECONDS",
        "how long a gate uses a report; at least twice `CAPACITY_HEARTBEAT_INTERVAL_SECONDS`",
        Min = nameof(SloConfig.SummaryTtlMin), Max = "1h")]
    Duration SummaryTtl)
{
    /// <summary>All settings start with this.</summary>
    public const string Prefix = "SLO_";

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

    /// <summary>Where the levels exceeding, meeting, warning and violating end.</summary>
    public SloLevelBounds Levels { get; init; } = SloLevelBounds.Default;

    [Setting("SLO_UNHEALTHY_P99_RATIO",
        "its latency is unhealthy if its p99 is this many times the goal",
        Min = 1, Max = SloLimits.RatioMax)]
    public double UnhealthyP99Ratio { get; init; } = 5;

    /// <summary>How many findings a gate keeps for a datacenter, and how many it tells.
    /// At most <see cref="SloLimits.FindingsMax"/>, which a message can carry.</summary>
    public int FindingsMax { get; init; } = SloLimits.FindingsMax;

    public SustainedTimes Sustained { get; init; } = SustainedTimes.Default;

    public PredictionConfig Prediction { get; init; } = PredictionConfig.Default;

    /// <summary>How many windows the evaluation covers, including the current one.</summary>
    public int WindowsJudged =>
        (int)((EvaluationWindow.Nanoseconds - 1) / WindowDuration.Nanoseconds) + 1;

    [Setting("SLO_P50_TARGET_MS",
        "goal in milliseconds for jobs whose `slo` has no `p50Ms`", Min = 1, Max = LatencySlo.TargetMsMax)]
    private int? P50Ms { get => Target.P50Ms; init => Target = Target with { P50Ms = value }; }

    [Setting("SLO_P95_TARGET_MS",
        "the same for `p95Ms`; at least the goal for p50",
        Min = nameof(P95MsMin), Max = LatencySlo.TargetMsMax)]
    private int? P95Ms { get => Target.P95Ms; init => Target = Target with { P95Ms = value }; }

    [Setting("SLO_P99_TARGET_MS",
        "the same for `p99Ms`; at least the goal for p95",
        Min = nameof(P99MsMin), Max = LatencySlo.TargetMsMax)]
    private int? P99Ms { get => Target.P99Ms; init => Target = Target with { P99Ms = value }; }

    [Setting("SLO_BUSY_P50_RATIO",
        "a datacenter with findings on two targets is slow if its p50 is this many times the goal",
        Min = 1, Max = SloLimits.RatioMax)]
    private double P50Ratio { get => Slow.P50; init => Slow = Slow with { P50 = value }; }

    [Setting("SLO_DEGRADED_P95_RATIO", "the same for p95", Min = 1, Max = SloLimits.RatioMax)]
    private double P95Ratio { get => Slow.P95; init => Slow = Slow with { P95 = value }; }

    [Setting("SLO_DEGRADED_P99_RATIO", "the same for p99", Min = 1, Max = SloLimits.RatioMax)]
    private double P99Ratio { get => Slow.P99; init => Slow = Slow with { P99 = value }; }

    [Setting("SLO_BUSY_WINDOW_SECONDS",
        "its latency is busy after it was slow at p50 for this long. It needs as long to recover",
        Min = "0s", Max = "1d")]
    private Duration BusyAfter { get => Sustained.Busy; init => Sustained = Sustained with { Busy = value }; }

    [Setting("SLO_DEGRADED_WINDOW_SECONDS", "the same for degraded, by p95 or p99", Min = "0s", Max = "1d")]
    private Duration DegradedAfter
    {
        get => Sustained.Degraded;
        init => Sustained = Sustained with { Degraded = value };
    }

    [Setting("SLO_UNHEALTHY_WINDOW_SECONDS", "the same for unhealthy", Min = "0s", Max = "1d")]
    private Duration UnhealthyAfter
    {
        get => Sustained.Unhealthy;
        init => Sustained = Sustained with { Unhealthy = value };
    }

    [Setting("SLO_EXCEEDING_BELOW",
        "below this score, the level is `exceeding`, which is the best", Min = 0, Max = SloLimits.RatioMax)]
    private double ExceedingBelow
    {
        get => Levels.Exceeding;
        init => Levels = Levels with { Exceeding = value };
    }

    [Setting("SLO_MEETING_BELOW",
        "else, below this score, it is `meeting`", Min = nameof(ExceedingBelow), Max = SloLimits.RatioMax)]
    private double MeetingBelow { get => Levels.Meeting; init => Levels = Levels with { Meeting = value }; }

    [Setting("SLO_WARNING_BELOW",
        "else, below this score, it is `warning`", Min = nameof(MeetingBelow), Max = SloLimits.RatioMax)]
    private double WarningBelow { get => Levels.Warning; init => Levels = Levels with { Warning = value }; }

    [Setting("SLO_VIOLATING_BELOW",
        "else, below this score, it is `violating`, and above it `critical`",
        Min = nameof(WarningBelow), Max = SloLimits.RatioMax)]
    private double ViolatingBelow
    {
        get => Levels.Violating;
        init => Levels = Levels with { Violating = value };
    }

    [Setting("SLO_ENABLE_RESOURCE_PREDICTION",
        "whether jobs with an `slo` prefer datacenters whose workers are under less pressure")]
    private bool Predicts
    {
        get => Prediction.IsEnabled;
        init => Prediction = Prediction with { IsEnabled = value };
    }

    [Setting("SLO_CPU_LATENCY_CORRELATION", "the risk that fully used cores add", Min = 0, Max = 10)]
    private double CpuCorrelation
    {
        get => Prediction.CpuCorrelation;
        init => Prediction = Prediction with { CpuCorrelation = value };
    }

    [Setting("SLO_MEMORY_LATENCY_CORRELATION", "the risk that full memory adds", Min = 0, Max = 10)]
    private double MemoryCorrelation
    {
        get => Prediction.MemoryCorrelation;
        init => Prediction = Prediction with { MemoryCorrelation = value };
    }

    [Setting("SLO_PREDICTION_BLEND_WEIGHT",
        "the share of that risk in the *predicted score*; 1 is the best score", Min = 0, Max = 1)]
    private double BlendWeight
    {
        get => Prediction.BlendWeight;
        init => Prediction = Prediction with { BlendWeight = value };
    }

    private int P95MsMin => P50Ms ?? 1;

    private int P99MsMin => P95Ms ?? P95MsMin;

    // Only kept windows can be judged.
    private Duration AllWindows => WindowDuration * MaxWindows;

    // Another value counts only while the settings are read.
    private Duration SummaryTtlMin { get; init; } = Duration.FromSeconds(10);

    /// <summary>Whether a report of this age is still valid.</summary>
    public bool IsFresh(Duration age) => age <= SummaryTtl;

    /// <summary>Reads the settings that start with <see cref="Prefix"/>. Missing ones get their defaults.
    /// Faults are added to <paramref name="faults"/>.</summary>
    /// <param name="heartbeatInterval">Between two reports of a datacenter. A report must be valid for two of
    /// them, in case one is lost.</param>
    public static SloConfig Read(
        IEnumerable<GivenSetting> given, ICollection<string> faults, Duration heartbeatInterval)
    {
        var reader = new SettingsReader(Prefix, given, faults);
        var least = Duration.Longer(Duration.FromSeconds(1), heartbeatInterval * 2);
        var config = reader.Read(Default with { SummaryTtlMin = least }, Declared);
        if (Math.Abs(config.P50Weight + config.P95Weight + config.P99Weight - 1) > 1e-9)
            faults.Add("SLO_P50_WEIGHT: with SLO_P95_WEIGHT and SLO_P99_WEIGHT must add up to 1");
        return config with { SummaryTtlMin = Default.SummaryTtlMin };
    }
}

/// <summary>How many times its goal each percentile is.</summary>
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

    /// <summary>Larger ratios and scores count as this.</summary>
    public const double RatioMax = 1_000_000;

    /// <summary>Requests whose latencies a manager keeps.</summary>
    public const int RequestsKeptMax = 1024;

    /// <summary>Findings that a gate keeps for a datacenter, and that it tells the others at once.</summary>
    public const int FindingsMax = 256;

    /// <summary>Works whose parts a gate keeps.</summary>
    public const int WorksMax = 512;

    /// <summary>Requests of a part: the worst ones.</summary>
    public const int PartRequestsMax = 20;

    /// <summary>Parts that a gate tells the others at once.</summary>
    public const int SharedPartsMax = 64;

    /// <summary>Each doubles the time to the next trial, so that is at most 4 hours.</summary>
    public const int BadTrialsMax = 3;

    /// <summary>Longer times count as this.</summary>
    public const long AgeMsMax = WindowsMax * 3_600_000L;
}

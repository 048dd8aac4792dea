using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Decides whether the delays of a load generator matter for a result.</summary>
/// <remarks>They do if they are large enough to have crossed a threshold on latency, or to make up a tenth of
/// p50, p95 or p99.</remarks>
internal static class GeneratorDelay
{
    /// <summary>A timer is not more exact than this.</summary>
    public static readonly Duration OnTime = Duration.FromMilliseconds(1);

    /// <summary>Even on an idle machine, a process now and then waits some time slices for a core.</summary>
    public static readonly Duration Rare = Duration.FromMilliseconds(10);

    /// <summary>A process that starts is late up to so many times, which is a large share of a short
    /// job.</summary>
    private const int LateMin = 30;

    /// <summary>What the delays can have changed, as text; null for nothing.</summary>
    /// <param name="stats">Of one generator.</param>
    /// <param name="thresholds">Those that judge its workflow.</param>
    public static string? EffectOf(AttemptStats stats, IEnumerable<ThresholdVerdict> thresholds)
    {
        var lag = stats.Lag;
        if (lag.Max <= OnTime) return null;
        var crossed = thresholds.FirstOrDefault(verdict =>
            CanExplain(ThresholdVerdict.LatencyOf(verdict.Threshold, lag), verdict));
        if (crossed is not null) return $"the verdict on {crossed.Threshold.Described}";
        var latency = stats.Latency;
        return Changes(500_000, OnTime) ? "p50"
            : Changes(950_000, Rare) ? "p95"
            : Changes(990_000, Rare) ? "p99"
            : null;

        bool Changes(int perMillion, Duration harmless) =>
            lag.Quantile(perMillion) > Duration.Longer(harmless, latency.Quantile(perMillion) / 10)
            && lag.CountAbove(harmless) >= LateMin;
    }

    /// <summary>Whether a crossed threshold would hold without the delay.</summary>
    /// <param name="lag">The threshold's metric of the delays; null if it is not about latency.</param>
    public static bool CanExplain(Duration? lag, ThresholdVerdict verdict)
    {
        var threshold = verdict.Threshold;
        // A nanosecond is a millionth of a millisecond.
        return verdict is { IsCrossed: true, MeasuredMillionths: { } measured } && threshold.WantsLess
            && threshold.OwnMetric is null
            && lag is { } delay && delay > OnTime
            && measured - delay.Nanoseconds <= threshold.LimitMillionths;
    }
}

using System.Diagnostics;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>How well latencies meet their targets, best first.</summary>
public enum SloLevel : byte { Exceeding, Meeting, Warning, Violating, Critical }

/// <summary>Observed percentiles divided by their targets. Below 1 is better than the target.</summary>
/// <param name="Samples">How many latencies they include.</param>
public readonly record struct SloRatios(double P50, double P95, double P99, long Samples)
{
    /// <summary>Without latencies, all targets count as met.</summary>
    public static readonly SloRatios None = new(1, 1, 1, 0);

    /// <summary>A percentile without a target counts as met.</summary>
    public static SloRatios Of(LatencyObservation observed, LatencySlo target)
    {
        target.CheckInvariants();
        return observed.Samples == 0
            ? None
            : new SloRatios(
                RatioOf(observed.P50Ms, target.P50Ms),
                RatioOf(observed.P95Ms, target.P95Ms),
                RatioOf(observed.P99Ms, target.P99Ms),
                observed.Samples);
    }

    /// <summary>The mean over requests, weighted by their latencies.</summary>
    public static SloRatios Mean(IEnumerable<SloRatios> parts)
    {
        double p50 = 0, p95 = 0, p99 = 0;
        var samples = 0L;
        foreach (var part in parts)
        {
            p50 += part.P50 * part.Samples;
            p95 += part.P95 * part.Samples;
            p99 += part.P99 * part.Samples;
            samples += part.Samples;
        }

        return samples == 0 ? None : new SloRatios(p50 / samples, p95 / samples, p99 / samples, samples);
    }

    private static double RatioOf(double observedMs, int? targetMs) =>
        targetMs is { } target ? Math.Min(observedMs / target, SloLimits.RatioMax) : 1;
}

/// <summary>Combines the ratios into one number.</summary>
/// <param name="Composite">The weighted sum of the three ratios.</param>
/// <param name="Confidence">0 to 1; rises with the number of samples.</param>
/// <param name="Score">The composite, moved towards 1 if the confidence is low.</param>
public readonly record struct SloComplianceScore(
    SloRatios Ratios,
    double Composite,
    double Confidence,
    double Score,
    SloLevel Level)
{
    public static SloComplianceScore Of(SloRatios ratios, SloConfig config)
    {
        var composite = (config.P50Weight * ratios.P50) + (config.P95Weight * ratios.P95)
            + (config.P99Weight * ratios.P99);
        var confidence = Math.Min(1, (double)ratios.Samples / config.MinSampleCount);
        var score = (confidence * composite) + (1 - confidence);
        return new SloComplianceScore(ratios, composite, confidence, score, LevelOf(score, config.Levels));
    }

    public static SloLevel LevelOf(double score, SloLevelBounds bounds) =>
        score < bounds.Exceeding ? SloLevel.Exceeding
        : score < bounds.Meeting ? SloLevel.Meeting
        : score < bounds.Warning ? SloLevel.Warning
        : score < bounds.Violating ? SloLevel.Violating
        : SloLevel.Critical;

    public static string NameOf(SloLevel level) => level switch
    {
        SloLevel.Exceeding => "exceeding",
        SloLevel.Meeting => "meeting",
        SloLevel.Warning => "warning",
        SloLevel.Violating => "violating",
        SloLevel.Critical => "critical",
        _ => throw new UnreachableException($"unhandled {level}"),
    };
}

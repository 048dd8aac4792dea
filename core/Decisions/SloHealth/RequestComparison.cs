namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Whether a request does clearly worse in one datacenter than its jobs want, and than in
/// another.</summary>
/// <param name="Ratios">How many times slower it is than expected; all 0 without enough successes.</param>
/// <param name="IsFailing">Whether it fails more often.</param>
internal readonly record struct RequestComparison(SlowRatios Ratios, bool IsFailing, bool IsWorse)
{
    // Chance hardly ever gives such a difference, even with only 100 requests on each side.
    private const double FailingTimes = 3;
    private const double FailingMargin = 0.1;

    private const long TailTimes = 10;

    /// <param name="other">Null to judge only by the request's own targets.</param>
    public static RequestComparison Of(RequestLatency own, RequestLatency? other, SloConfig config)
    {
        // Fewer requests need a larger difference.
        var fewer =
            Math.Max(1.0, (double)config.MinSampleCount / Math.Min(own.Samples, (other ?? own).Samples));
        var isFailing =
            GetFailedShare(own) >= (GetFailedShare(other) * FailingTimes) + (FailingMargin * fewer);
        if (!HasLatencies(own, config) || (other is not null && !HasLatencies(other, config)))
            return new RequestComparison(default, isFailing, IsWorse: isFailing);
        var ratios = new SlowRatios(
            GetRatio(own.Summary.P50Ms, own.Target.P50Ms, other?.Summary.P50Ms),
            GetRatio(own.Summary.P95Ms, own.Target.P95Ms, other?.Summary.P95Ms),
            GetRatio(own.Summary.P99Ms, own.Target.P99Ms, other?.Summary.P99Ms));
        var isSlow = IsSlow(ratios, config) && (other is null || IsNoChance(own, other, config));
        return new RequestComparison(ratios, isFailing, isFailing || isSlow);
    }

    /// <summary>Whether enough requests show that it is not clearly worse.</summary>
    public static bool IsWell(RequestLatency own, RequestLatency? other, SloConfig config) =>
        HasLatencies(own, config) && GetFailedShare(own) < FailingMargin
        && !IsSlow(Of(own, other, config).Ratios, config);

    /// <summary>How it did by itself. That blames nobody: the target may have been bad for all.</summary>
    public static RequestGrade Grade(RequestLatency own, SloConfig config) =>
        own.Failed == own.Samples || Of(own, other: null, config).IsFailing ? RequestGrade.Failing
        : !own.Target.IsNone
            && SloComplianceScore.LevelOf(own.Summary.Score, config.Levels) >= SloLevel.Violating
            ? RequestGrade.Slow
        : RequestGrade.Well;

    private static bool IsSlow(SlowRatios ratios, SloConfig config) =>
        ratios.P50 >= config.Slow.P50 || ratios.P95 >= config.Slow.P95 || ratios.P99 >= config.Slow.P99;

    /// <summary>The tail of few requests is a handful, so their median must be slower too.</summary>
    private static bool IsNoChance(RequestLatency own, RequestLatency other, SloConfig config) =>
        Math.Min(own.Samples, other.Samples) >= TailTimes * config.MinSampleCount
        || own.Summary.P50Ms >= config.Slow.P50 * other.Summary.P50Ms;

    /// <summary>A percentile by its target, or by the other latency if that is higher.</summary>
    private static double GetRatio(float observedMs, int? targetMs, float? otherMs) =>
        targetMs is { } target ? observedMs / (double)Math.Max(target, otherMs ?? 0) : 0;

    private static double GetFailedShare(RequestLatency? latency) =>
        latency is null ? 0 : (double)latency.Failed / latency.Samples;

    // Some failures must not keep a datacenter with just enough requests from being compared.
    private static bool HasLatencies(RequestLatency latency, SloConfig config) =>
        (latency.Samples - latency.Failed) * 2 >= config.MinSampleCount;
}

/// <summary>Best first.</summary>
internal enum RequestGrade : byte { Well, Slow, Failing }

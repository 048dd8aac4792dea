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

    /// <param name="other">Null to judge only by the request's own targets.</param>
    public static RequestComparison Of(RequestLatency own, RequestLatency? other, SloConfig config)
    {
        var isFailing = GetFailedShare(own) >= (GetFailedShare(other) * FailingTimes) + FailingMargin;
        if (!HasLatencies(own, config) || (other is not null && !HasLatencies(other, config)))
            return new RequestComparison(default, isFailing, IsWorse: isFailing);
        var ratios = new SlowRatios(
            GetRatio(own.P50Ms, own.Target.P50Ms, other?.P50Ms),
            GetRatio(own.P95Ms, own.Target.P95Ms, other?.P95Ms),
            GetRatio(own.P99Ms, own.Target.P99Ms, other?.P99Ms));
        var slow = config.Slow;
        var isSlow = ratios.P50 >= slow.P50 || ratios.P95 >= slow.P95 || ratios.P99 >= slow.P99;
        return new RequestComparison(ratios, isFailing, isFailing || isSlow);
    }

    /// <summary>The other measurement that makes this one look worst; null if none is clearly better.
    /// </summary>
    public static RequestLatency? FindBetter(
        RequestLatency own, IEnumerable<RequestLatency> others, SloConfig config) =>
        others.Select(other => (Other: other, By: Of(own, other, config))).Where(one => one.By.IsWorse)
            .OrderByDescending(one => one.By.Ratios.P50 + one.By.Ratios.P95 + one.By.Ratios.P99)
            .Select(one => one.Other).FirstOrDefault();

    /// <summary>A percentile by its target, or by the other latency if that is higher.</summary>
    private static double GetRatio(float observedMs, int? targetMs, float? otherMs) =>
        targetMs is { } target ? observedMs / (double)Math.Max(target, otherMs ?? 0) : 0;

    private static double GetFailedShare(RequestLatency? latency) =>
        latency is null ? 0 : (double)latency.Failed / latency.Samples;

    // Some failures must not keep a datacenter with just enough requests from being compared.
    private static bool HasLatencies(RequestLatency latency, SloConfig config) =>
        (latency.Samples - latency.Failed) * 2 >= config.MinSampleCount;
}

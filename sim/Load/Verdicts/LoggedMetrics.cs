using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Verdicts;

/// <summary>Computes the metric of a threshold from the targets' log.</summary>
/// <remarks>A log lacks some things, such as the time to connect. So each metric gets the best value that the
/// log allows. A threshold that this value crosses is crossed for sure.</remarks>
internal static class LoggedMetrics
{
    // Of the histogram of latencies.
    private const decimal Precision = 0.996m;

    /// <summary>Null if the log sets no bound on the side that the threshold is about.</summary>
    /// <param name="isLossless">Whether every request has reached a server.</param>
    public static decimal? BestOf(Threshold threshold, List<LoggedWorkflow> workflows, bool isLossless)
    {
        var scope = workflows.FindAll(one => (threshold.Workflow ?? one.Spec.Name) == one.Spec.Name);
        if (threshold.Phase is not null || !scope.TrueForAll(workflow => workflow.IsLineByLine)) return null;
        List<LoggedStep> lines =
        [
            .. scope.SelectMany(workflow => workflow.Load)
                .Where(line => threshold.Step is null || line.Step?.Name == threshold.Step),
        ];
        var wantsLess = WantsLess(threshold);
        // A request without a line is an error that fails its checks, but it can have any latency.
        return (threshold.Metric, wantsLess) switch
        {
            (ThresholdMetric.Requests, _) when isLossless || wantsLess => lines.Count,
            _ when lines.Count == 0 => null,
            (ThresholdMetric.ErrorRate, true) => (decimal)lines.Count(line => line.HasFailed) / lines.Count,
            (ThresholdMetric.CheckRate, false) => CheckRateOf(lines, threshold.Check),
            (ThresholdMetric.Rate, false) when isLossless && scope.Count == 1 => RateOf(lines, scope[0].Spec),
            (_, true) when isLossless || threshold.Metric == ThresholdMetric.MaxMs =>
                LatencyOf(threshold, [.. lines.Select(line => line.LatencyMin.Nanoseconds / 1e6m).Order()])
                * Precision,
            _ => null,
        };
    }

    public static bool Holds(Threshold threshold, decimal value)
    {
        var limit = threshold.LimitMillionths / 1e6m;
        return threshold.Operator switch
        {
            ThresholdOperator.Below => value < limit,
            ThresholdOperator.AtMost => value <= limit,
            ThresholdOperator.Above => value > limit,
            ThresholdOperator.AtLeast => value >= limit,
        };
    }

    /// <summary>Reports round down to millionths.</summary>
    public static bool IsBetter(Threshold threshold, decimal reported, decimal than) =>
        WantsLess(threshold) ? reported + 0.000001m < than : reported > than;

    private static bool WantsLess(Threshold threshold) =>
        threshold.Operator is ThresholdOperator.Below or ThresholdOperator.AtMost;

    private static decimal? CheckRateOf(List<LoggedStep> lines, string? name)
    {
        List<bool> failed =
        [
            .. from line in lines
               from check in line.Step?.Checks ?? []
               where (name ?? check.Name) == check.Name
               select !line.MayBeFollowed && line.HasFailedAt(check),
        ];
        return failed.Count == 0 ? null : (decimal)failed.Count(one => !one) / failed.Count;
    }

    // Each generator has run at least until its last request began, or the end of its duration.
    private static decimal? RateOf(List<LoggedStep> lines, WorkflowSpec workflow) =>
        lines.GroupBy(
                line => line.Line.Generator,
                line => Duration.Shorter(line.At - (line.Line.Sent - line.Line.Began), workflow.Duration))
            .Min(times => times.Max()).Milliseconds is > 0 and var milliseconds
            ? lines.Count * 1000m / milliseconds
            : null;

    private static decimal? LatencyOf(Threshold threshold, List<decimal> rising)
    {
        return threshold.Metric switch
        {
            ThresholdMetric.MinMs => rising[0],
            ThresholdMetric.MaxMs => rising[^1],
            ThresholdMetric.AvgMs => rising.Average(),
            ThresholdMetric.P50Ms => At(0.5m),
            ThresholdMetric.P95Ms => At(0.95m),
            ThresholdMetric.P99Ms => At(0.99m),
            ThresholdMetric.PercentileMs => At(threshold.PerMillion / 1e6m),
            _ => null,
        };

        decimal At(decimal share) => rising[Math.Max(0, (int)Math.Ceiling(share * rising.Count) - 1)];
    }
}

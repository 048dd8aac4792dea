using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>An own counter or trend of a script, over all its workers.</summary>
/// <remarks>A figure is null if values were beyond what it can hold.</remarks>
/// <param name="Count">How many values the script has added.</param>
public sealed record ScriptMetricJson(
    string Name, long Count, decimal? Sum, decimal? Avg, decimal? Min, decimal? P50, decimal? P95,
    decimal? P99, decimal? Max)
{
    /// <summary>Null if there are none.</summary>
    internal static IReadOnlyList<ScriptMetricJson>? In(AttemptStats stats) =>
        stats.Metrics.Count == 0 ? null : [.. stats.Metrics.Where(one => one.Values.Count > 0).Select(Of)];

    private static ScriptMetricJson Of(ScriptMetric metric)
    {
        var values = metric.Values;
        decimal? sum = metric.IsSumClamped ? null : metric.Thousandths / 1000m;
        return new(
            metric.Name, values.Count, sum, sum is null ? null : decimal.Round(sum.Value / values.Count, 6),
            Known(values.Min), Known(values.Quantile(500_000)), Known(values.Quantile(950_000)),
            Known(values.Quantile(990_000)), Known(values.Max));

        decimal? Known(Duration value) => metric.IsClamped ? null : value.Nanoseconds / 1e6m;
    }
}

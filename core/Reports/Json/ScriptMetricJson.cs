using System.Text.Json.Serialization;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Reports.Json;

/// <summary>An own counter or trend of a script, over all its workers.</summary>
/// <param name="Count">How many values the script has added.</param>
public sealed record ScriptMetricJson(
    string Name, long Count, decimal Sum, decimal Avg, decimal Min, decimal P50, decimal P95, decimal P99,
    decimal Max)
{
    /// <summary>Whether only count, sum and average are right, because some values were negative or too
    /// large; absent if not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsClamped { get; init; }

    /// <summary>Null if there are none.</summary>
    internal static IReadOnlyList<ScriptMetricJson>? In(RunStats stats) => stats.Metrics.Count == 0 ? null :
    [
        .. from metric in stats.Metrics
           let sum = metric.Thousandths / 1000m
           let values = LatencyJson.Of(metric.Values)
           where values is not null
           select new ScriptMetricJson(
               metric.Name, values.Count, sum, decimal.Round(sum / values.Count, 3), values.MinMs,
               values.P50Ms, values.P95Ms, values.P99Ms, values.MaxMs)
           { IsClamped = metric.IsClamped },
    ];
}

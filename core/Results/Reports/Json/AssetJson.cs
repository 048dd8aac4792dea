using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>One of the slowest assets, or of those that fail most.</summary>
/// <param name="Url">Without its query.</param>
/// <param name="Error">One of its errors; absent without any.</param>
public sealed record AssetJson(
    string Url,
    long Requests,
    long Errors,
    decimal MeanMs,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    string? Error = null)
{
    /// <summary>The slowest comes first; null if there are none.</summary>
    internal static IReadOnlyList<AssetJson>? In(JobReport report) =>
        report.Totals.Stats.Assets.Count == 0 ? null :
        [
            .. from asset in report.Totals.Stats.Assets
               let mean = LatencyJson.Ms(new Duration(Math.Min(asset.MeanMicroseconds, 1L << 50) * 1000))
               let error = asset.Errors > 0 ? asset.Error : null
               select new AssetJson(asset.Url, asset.Requests, asset.Errors, mean, error),
        ];
}

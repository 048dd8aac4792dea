using System.Collections.Immutable;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>The latency that so many percent of the requests did not exceed.</summary>
public sealed record PercentileJson(decimal Percent, decimal Ms)
{
    private const int Million = 1_000_000;

    // How many of a million requests are slower. The steps get finer towards the slowest ones.
    private static readonly ImmutableArray<int> Tails =
    [
        Million, 900_000, 750_000, 500_000, 400_000, 300_000, 250_000, 200_000, 150_000, 100_000,
        .. ((int[])[10_000, 1_000, 100, 10, 1]).SelectMany(unit =>
            (int[])[7 * unit, 5 * unit, 3 * unit, 2 * unit, unit]),
    ];

    /// <summary>The latencies at 0, 1, 2 and so on up to 100 percent; null without any.</summary>
    public static IReadOnlyList<decimal>? EachOf(LatencyHistogram latency) => latency.Count == 0
        ? null
        : [.. Enumerable.Range(0, 101).Select(percent => LatencyJson.Ms(latency.Quantile(percent * 10_000)))];

    /// <summary>From 0 to 99.9999, as far as at least one request is left above; null without
    /// latencies.</summary>
    public static IReadOnlyList<PercentileJson>? Of(LatencyHistogram latency) => latency.Count == 0
        ? null
        :
        [
            .. Tails.Where(tail => (Int128)latency.Count * tail >= Million).Select(tail => new PercentileJson(
                (Million - tail) / 10_000m, latency.Quantile(Million - tail).Nanoseconds / 1_000 / 1000m)),
        ];
}

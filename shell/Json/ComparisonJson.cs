using Hyperscale.Det.Kernel;
using Hyperscale.Det.Measurement;

namespace Hyperscale.Det.Shell.Json;

/// <summary>Two results side by side.</summary>
public sealed record ComparisonJson(RunJson A, RunJson B, IReadOnlyList<DifferenceJson> Differences)
{
    // The first and the last interval are mostly cut off.
    private const int CutOff = 1;

    private static readonly Metric[] Metrics =
    [
        new("requests/s", null, (interval, seconds) => (decimal)interval.Requests / seconds),
        new("error rate", numbers => numbers.ErrorRate, (interval, _) =>
            interval.Requests == 0 ? null : (decimal)interval.Errors / interval.Requests),
        new("p50 ms", numbers => numbers.P50Ms, (interval, _) => interval.P50Ms),
        new("p95 ms", numbers => numbers.P95Ms, (interval, _) => interval.P95Ms),
        new("p99 ms", numbers => numbers.P99Ms, (interval, _) => interval.P99Ms),
    ];

    public static ComparisonJson Of(ReportJson a, ReportJson b) => new(
        RunJson.Of(a), RunJson.Of(b),
        [
            .. Compare(null, a.Totals, a.Timeline, b.Totals, b.Timeline),
            .. from part in a.Datacenters
               where a.Datacenters.Count > 1
               join other in b.Datacenters on part.Name equals other.Name
               from difference in Compare(
                   part.Name, part.Numbers, part.Timeline, other.Numbers, other.Timeline)
               select difference,
        ]);

    private static IEnumerable<DifferenceJson> Compare(
        string? datacenter, NumbersJson a, TimelineJson? timelineA, NumbersJson b, TimelineJson? timelineB)
    {
        foreach (var metric in Metrics)
        {
            var (seriesA, seriesB) = (Series(timelineA, metric), Series(timelineB, metric));
            var verdict = SeriesComparison.Compare(
                [.. seriesA.Select(value => (double)value)], [.. seriesB.Select(value => (double)value)]);
            yield return new DifferenceJson(
                datacenter, metric.Name, Value(metric, a, seriesA), Value(metric, b, seriesB), verdict);
        }
    }

    private static decimal? Value(Metric metric, NumbersJson numbers, List<decimal> series) =>
        numbers.IsUnknown ? null
        : metric.Whole is { } whole ? whole(numbers)
        : series.Count > 0 ? decimal.Round(series.Average(), 1) : null;

    private static List<decimal> Series(TimelineJson? timeline, Metric metric) => timeline is null
        ? []
        :
        [
            .. timeline.Intervals.Skip(CutOff).SkipLast(CutOff)
                .Select(interval => metric.Each(interval, timeline.Seconds)).OfType<decimal>(),
        ];

    /// <param name="Whole">Of the whole run; null for the average of its intervals.</param>
    private sealed record Metric(
        string Name, Func<NumbersJson, decimal?>? Whole, Func<IntervalJson, int, decimal?> Each);
}

public sealed record RunJson(JobId Id, string Name, WallTime Submitted)
{
    internal static RunJson Of(ReportJson report) => new(report.Id, report.Name, report.Submitted);
}

/// <param name="Datacenter">Null for the whole job.</param>
/// <param name="Verdict">Whether the runs differ by more than each of them varied.</param>
public sealed record DifferenceJson(
    string? Datacenter, string Metric, decimal? A, decimal? B, SeriesVerdict Verdict);

using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Measurement;

namespace Hyperscale.Det.Shell.Json;

/// <summary>Two results side by side.</summary>
public sealed record ComparisonJson(RunJson A, RunJson B, IReadOnlyList<DifferenceJson> Differences)
{
    /// <summary>A shorter run has too few intervals to show its noise.</summary>
    public const int SecondsMin = SeriesComparison.PartsMin + (2 * CutOff);

    // The first and the last interval are mostly cut off.
    private const int CutOff = 1;

    private static readonly Metric[] Metrics =
    [
        new("requests/s", null, (interval, seconds) => (decimal)interval.Requests / seconds, true),
        new("error rate", numbers => numbers.ErrorRate, (interval, _) =>
            interval.Requests == 0 ? null : (decimal)interval.Errors / interval.Requests),
        new("p50 ms", numbers => numbers.P50Ms, (interval, _) => interval.P50Ms),
        new("p95 ms", numbers => numbers.P95Ms, (interval, _) => interval.P95Ms),
        new("p99 ms", numbers => numbers.P99Ms, (interval, _) => interval.P99Ms),
    ];

    /// <summary>Of the metric that did worst.</summary>
    [JsonConverter(typeof(LowerCamel<ChangeVerdict>))]
    public ChangeVerdict Verdict => RunChange.Worst(Differences.Select(difference => difference.Change));

    /// <summary>What could not be compared, in sentences.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <param name="tolerance">By which share of A's values B may be worse.</param>
    public static ComparisonJson Of(ReportJson a, ReportJson b, decimal tolerance = 0) => new(
        RunJson.Of(a), RunJson.Of(b),
        [
            .. Compare(null, (a.Totals, a.Timeline), (b.Totals, b.Timeline), tolerance),
            .. from part in a.Datacenters
               where a.Datacenters.Count > 1
               join other in b.Datacenters on part.Name equals other.Name
               from difference in Compare(
                   part.Name, (part.Numbers, part.Timeline), (other.Numbers, other.Timeline), tolerance)
               select difference,
        ])
    {
        Notes = [.. OtherLoads(a, b), .. OnlyIn(a, b), .. OnlyIn(b, a)],
    };

    /// <summary>Whether a run has enough intervals to be compared.</summary>
    public static bool IsLongEnough(ReportJson run) => run.Timeline?.Intervals.Count >= SecondsMin;

    private static IEnumerable<string> OtherLoads(ReportJson a, ReportJson b) =>
        (a.Load?.Rate, a.Load?.Vus) == (b.Load?.Rate, b.Load?.Vus) || a.Load is null || b.Load is null
            ? []
            : [$"the loads differ: job {a.Id} had {a.Load.Text}, job {b.Id} had {b.Load.Text}"];

    private static IEnumerable<string> OnlyIn(ReportJson run, ReportJson other) =>
    [
        .. run.Datacenters.ExceptBy(other.Datacenters.Select(part => part.Name), part => part.Name)
            .Select(part => $"only job {run.Id} ran in {part.Name}, so this datacenter is not compared"),
        .. run.Workflows.ExceptBy(other.Workflows.Select(part => part.Name), part => part.Name)
            .Select(part => $"only job {run.Id} has workflow '{part.Name}'; its requests are in the totals"),
    ];

    private static IEnumerable<DifferenceJson> Compare(
        string? datacenter, (NumbersJson, TimelineJson?) a, (NumbersJson, TimelineJson?) b, decimal tolerance)
    {
        foreach (var metric in Metrics)
        {
            var (before, after) = (Measure(metric, a), Measure(metric, b));
            yield return new DifferenceJson(
                datacenter, metric.Name, before.Whole, after.Whole,
                SeriesComparison.Compare(before.Series, after.Series),
                RunChange.Of(before, after, metric.IsMoreBetter, tolerance));
        }
    }

    private static RunMetric Measure(Metric metric, (NumbersJson Numbers, TimelineJson? Timeline) run)
    {
        var series = Series(run.Timeline, metric);
        var value = run.Numbers.IsUnknown ? null
            : metric.Whole is { } whole ? whole(run.Numbers)
            : series.Count > 0 ? decimal.Round(series.Average(), 1) : (decimal?)null;
        return new RunMetric(value, [.. series.Select(one => (double)one)]);
    }

    private static List<decimal> Series(TimelineJson? timeline, Metric metric) => timeline is null
        ? []
        :
        [
            .. timeline.Intervals.Skip(CutOff).SkipLast(CutOff)
                .Select(interval => metric.Each(interval, timeline.Seconds)).OfType<decimal>(),
        ];

    /// <param name="Whole">Of the whole run; null for the average of its intervals.</param>
    private sealed record Metric(
        string Name,
        Func<NumbersJson, decimal?>? Whole,
        Func<IntervalJson, int, decimal?> Each,
        bool IsMoreBetter = false);
}

public sealed record RunJson(JobId Id, string Name, WallTime Submitted)
{
    internal static RunJson Of(ReportJson report) => new(report.Id, report.Name, report.Submitted);
}

/// <param name="Datacenter">Null for the whole job.</param>
/// <param name="Verdict">Whether the runs differ by more than each of them varied.</param>
/// <param name="Change">Whether B is better or worse than A.</param>
public sealed record DifferenceJson(
    string? Datacenter,
    string Metric,
    decimal? A,
    decimal? B,
    SeriesVerdict Verdict,
    [property: JsonConverter(typeof(LowerCamel<ChangeVerdict>))] ChangeVerdict Change);

/// <summary>How a run compares with its baseline. The command line adds it; gates never send it.</summary>
/// <param name="Id">The baseline's job.</param>
/// <param name="Tolerance">A share of the baseline's values: 0.1 is 10%.</param>
/// <param name="Verdict">Of the metric that did worst.</param>
public sealed record BaselineJson(
    JobId Id,
    decimal Tolerance,
    [property: JsonConverter(typeof(LowerCamel<ChangeVerdict>))] ChangeVerdict Verdict,
    IReadOnlyList<DifferenceJson> Differences);

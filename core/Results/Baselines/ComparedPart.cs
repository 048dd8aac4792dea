using System.Collections.Immutable;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Results.Baselines;

/// <summary>A part of a report that is compared with the same part of another one.</summary>
/// <param name="Timeline">Its own, or the whole job's.</param>
internal sealed record ComparedPart(
    (string? Datacenter, string? Workflow, string? Step, int? Stage) Place,
    RunSample Sample,
    ComparedTimeline Timeline)
{
    public const int MetricsMax = 5;

    // The latencies of a timeline are within 6%.
    private const double TimelineCoarseness = 0.13;

    // Two runs begin at different places in an interval, and the edge of a ramp can have most requests.
    private const double BlurredIntervals = 1.5;

    private static readonly ImmutableArray<(string Name, double Rank)> Percentiles =
        [("p50 ms", 0.5), ("p95 ms", 0.95), ("p99 ms", 0.99)];

    // With so many more requests in each iteration, more requests are not more work.
    private const decimal RequestsOfIterationMax = 1.05m;

    /// <summary>Only of the whole job and of a datacenter; null if they were not counted.</summary>
    private IterationsJson? Iterations { get; init; }

    /// <summary>For how long these began.</summary>
    private decimal Seconds { get; init; }

    private decimal? ErrorRate =>
        Sample.Requests == 0 ? null : decimal.Round((decimal)Sample.Errors / Sample.Requests, 6);

    private decimal? Throughput => Sample.Requests > 0 ? Timeline.Throughput : null;

    /// <summary>The whole job first. A part that is the same as the one around it is left out.</summary>
    /// <param name="needsDatacenters">Whether even a single datacenter is a part.</param>
    public static IEnumerable<ComparedPart> In(ReportJson run, bool needsDatacenters)
    {
        var timeline = new ComparedTimeline(run.Timeline);
        var seconds = Math.Min(run.PlannedSeconds, (decimal)timeline.Seconds);
        yield return new(default, SampleOf(run.Totals, run.Distribution, run.Percentiles), timeline)
        {
            Iterations = run.Totals.Iterations,
            Seconds = seconds,
        };
        foreach (var part in run.Datacenters.Where(_ => needsDatacenters || run.Datacenters.Count > 1))
            yield return new(
                (part.Name, null, null, null), SampleOf(part.Numbers, part.Distribution, part.Percentiles),
                new ComparedTimeline(part.Timeline))
            {
                Iterations = part.Numbers.Iterations,
                Seconds = seconds,
            };
        foreach (var part in run.Workflows)
        {
            if (run.Workflows.Count > 1 && part.Numbers.Requests > 0)
                yield return Of(part, null, null, SampleOf(part.Numbers, part.Distribution, null));
            foreach (var step in (part.Steps is { Count: > 1 } steps ? steps : []).Concat(part.Groups ?? []))
                yield return Of(
                    part, step.Name, null,
                    SampleOf(step.Requests, step.Errors, step.Latency, step.Distribution, null));
            foreach (var stage in part.Stages ?? [])
                yield return Of(part, null, stage.Number, SampleOf(stage));
        }

        ComparedPart Of(PartJson workflow, string? step, int? stage, RunSample sample) =>
            new((null, workflow.Name, step, stage), sample, timeline);
    }

    /// <param name="comparisons">How many metrics are compared in the whole run.</param>
    public IEnumerable<DifferenceJson> Against(ComparedPart before, decimal tolerance, int comparisons)
    {
        var change = Timeline.ChangeSince(before.Timeline, tolerance, comparisons);
        if (Place.Workflow is null) yield return OfIterations(before, change) ?? OfRequests(before, change);
        yield return Row("error rate", before.ErrorRate, ErrorRate, change?.OfErrors(before.Sample, Sample));
        foreach (var (name, rank) in Percentiles)
            yield return Row(name, before.At(rank), At(rank), change?.OfLatency(rank, before.Sample, Sample));
    }

    private DifferenceJson OfRequests(ComparedPart before, BaselineChange? change) => Row(
        "requests/s", before.Throughput, Throughput,
        (before.Throughput, Throughput) is ({ } was, { } now)
            ? change?.OfThroughput((double)was, (double)now)
            : null);

    /// <summary>Null if the requests are the work.</summary>
    private DifferenceJson? OfIterations(ComparedPart before, BaselineChange? change)
    {
        if (before.Iterations is not { } a || Iterations is not { } b) return null;
        var hasMore =
            (decimal)Sample.Requests * a.All() > before.Sample.Requests * RequestsOfIterationMax * b.All();
        if (!(a.HasPolls || b.HasPolls || hasMore) || Math.Min(before.Seconds, Seconds) <= 0) return null;

        var (was, now) = ((a.Completed + a.CutOff) / before.Seconds, (b.Completed + b.CutOff) / Seconds);
        // The end falls between other iterations, and the length of a load is known to a second.
        var chance = ((double)was + Math.Max(a.CutOff, b.CutOff) + Math.Sqrt(a.Completed)) / (double)Seconds;
        return Row(
            "iterations/s", decimal.Round(was, 1), decimal.Round(now, 1),
            change?.OfThroughput((double)was, (double)now, chance));
    }

    private decimal? At(double rank) =>
        Sample.Latencies.Where(point => point.Rank == rank).Select(point => (decimal?)point.Ms)
            .LastOrDefault();

    private DifferenceJson Row(string metric, decimal? was, decimal? now, ChangeVerdict? change) =>
        new(Place.Datacenter, metric, was, now, change ?? ChangeVerdict.Unknown)
        {
            Workflow = Place.Workflow,
            Step = Place.Step,
            Stage = Place.Stage,
        };

    private static RunSample SampleOf(StageJson stage) =>
        SampleOf(stage.Requests, stage.Errors, stage.Latency, stage.Distribution, null) with
        {
            Blur = BlurredIntervals / Math.Max(2, stage.Intervals),
            Coarseness = TimelineCoarseness,
        };

    private static RunSample SampleOf(
        NumbersJson numbers, IReadOnlyList<decimal>? distribution, IReadOnlyList<PercentileJson>? percentiles)
    {
        // A report need not count its latencies.
        var timed = (numbers.Succeeded?.Count + (numbers.Failed?.Count ?? 0)) ?? numbers.Failed?.Count;
        var latency = numbers is { MinMs: { } min, P50Ms: { } p50, P95Ms: { } p95, P99Ms: { } p99 }
            ? new LatencyJson(timed ?? numbers.Requests, min, p50, p95, p99, numbers.MaxMs ?? p99)
            : null;
        return SampleOf(numbers.Requests, numbers.Errors, latency, distribution, percentiles);
    }

    // A report without a distribution has fewer points. That only makes it harder to fail.
    private static RunSample SampleOf(
        long requests, long errors, LatencyJson? latency, IReadOnlyList<decimal>? distribution,
        IReadOnlyList<PercentileJson>? percentiles)
    {
        if (latency is null) return new RunSample(requests, errors, 0, []);
        IEnumerable<(decimal Percent, decimal Ms)> points =
        [
            .. (distribution ?? []).Select((ms, percent) => ((decimal)percent, ms)),
            .. (percentiles ?? []).Select(one => (one.Percent, one.Ms)),
            (0, latency.MinMs), (50, latency.P50Ms), (95, latency.P95Ms), (99, latency.P99Ms),
            (100, latency.MaxMs),
        ];
        var ranks =
            points.OrderBy(one => one.Percent).Select(one => ((double)one.Percent / 100, (double)one.Ms));
        return new RunSample(requests, errors, latency.Count, [.. ranks]);
    }
}

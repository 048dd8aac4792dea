using Hyperscale.Det.Results.Series;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Hyperscale.Det.Shell.Io.Telemetry;

internal enum LoadMetricKind { Counter, Gauge, Histogram }

/// <summary>One series of a metric about jobs.</summary>
/// <param name="Step">Null for a metric of whole workflows.</param>
internal readonly record struct LoadPoint(LoadSeries Of, StepSeries? Step, long Value)
{
    /// <summary>Prometheus keeps the label <c>job</c> for itself. Each new cluster gives the same ids
    /// again, so the time of the submission tells their jobs apart.</summary>
    public Tag[] Tags =>
    [
        new("job.name", Of.JobName), new("job.id", Of.JobId.ToString()),
        new("job.start", $"{Of.Since.UnixMilliseconds}"), new("workflow", Of.Workflow),
        new("datacenter", Of.Datacenter), .. Step is { Name: not "" } ? [new("step", Step.Name)] : (Tag[])[],
    ];
}

/// <summary>A metric about the load of jobs, for Prometheus and for OTLP.</summary>
/// <remarks>They are no instruments of a meter: its histograms take only single values, and its series never
/// end.</remarks>
internal sealed record LoadMetric(
    string Name, string Unit, LoadMetricKind Kind, string Help,
    Func<LoadSeries, IEnumerable<LoadPoint>> PointsOf)
{
    public static readonly IReadOnlyList<LoadMetric> All =
    [
        new("hyperscale.load.requests", "{request}", LoadMetricKind.Counter,
            "Requests of a job that have ended, including errors", OfSteps(step => step.Requests)),
        new("hyperscale.load.errors", "{request}", LoadMetricKind.Counter,
            "Requests of a job that failed", OfSteps(step => step.Errors)),
        new("hyperscale.load.request.duration", "s", LoadMetricKind.Histogram,
            "Latencies of a job's responses and timeouts", OfSteps(step => step.UpTo[^1])),
        new("hyperscale.load.group.duration", "s", LoadMetricKind.Histogram,
            "Times of a job's groups, and of its pages with their assets",
            Of(one => one.Groups, group => group.UpTo[^1])),
        new("hyperscale.load.group.errors", "{pass}", LoadMetricKind.Counter,
            "Groups and pages in which a request failed", Of(one => one.Groups, group => group.Errors)),
        new("hyperscale.load.asset.requests", "{request}", LoadMetricKind.Counter,
            "Requests for the assets of a job's pages", Of(one => one.Assets, step => step.Requests)),
        new("hyperscale.load.asset.errors", "{request}", LoadMetricKind.Counter,
            "Requests for assets that failed", Of(one => one.Assets, step => step.Errors)),
        new("hyperscale.load.dropped", "{run}", LoadMetricKind.Counter,
            "Iterations or requests that were due and not sent", one => [new(one, null, one.Dropped)]),
        new("hyperscale.load.users", "{user}", LoadMetricKind.Gauge,
            "Virtual users of a job; with a rate, those in an iteration",
            one => one.Users is { } users ? [new(one, null, users)] : []),
    ];

    private static Func<LoadSeries, IEnumerable<LoadPoint>> OfSteps(Func<StepSeries, long> valueOf) =>
        Of(series => series.Steps, valueOf);

    private static Func<LoadSeries, IEnumerable<LoadPoint>> Of(
        Func<LoadSeries, IEnumerable<StepSeries>> rowsOf, Func<StepSeries, long> valueOf) =>
        series => rowsOf(series).Select(step => new LoadPoint(series, step, valueOf(step)));
}

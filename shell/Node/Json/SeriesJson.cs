using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Series;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>The numbers of a job as dashboards get them.</summary>
/// <param name="BoundsSeconds">The upper ends of the buckets of latencies.</param>
public sealed record SeriesJson(IReadOnlyList<decimal> BoundsSeconds, IReadOnlyList<LoadSeries> Series)
{
    public static SeriesJson Of(JobStatus job) => new([.. StepSeries.BoundsSeconds], [.. LoadSeries.Of(job)]);
}

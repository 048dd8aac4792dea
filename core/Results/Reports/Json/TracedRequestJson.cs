namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>One of the slowest requests that were traced.</summary>
/// <param name="AfterMs">When it began, since the load began.</param>
public sealed record TracedRequestJson(string Workflow, string Step, decimal Ms, long AfterMs, string TraceId)
{
    /// <summary>Since the job's first load, as in the plots. A workflow can begin later.</summary>
    /// <remarks>Reports of earlier releases have only <see cref="AfterMs"/>.</remarks>
    public long? AfterJobMs { get => field ?? AfterMs; init; }

    /// <summary>Those of all workflows, the slowest first; null if there are none.</summary>
    internal static IReadOnlyList<TracedRequestJson>? In(JobReport report)
    {
        if (report.Totals.Stats.Slowest.Count == 0) return null;

        var axis = new JobTimeAxis(report.Runs);
        return
        [
            .. from row in report.Workflows
               from request in row.Stats.Slowest
               orderby request.Latency.Nanoseconds descending
               select Of(row.Workflow!, request) with { AfterJobMs = axis.Place(request).Milliseconds },
        ];
    }

    private static TracedRequestJson Of(string workflow, TracedRequest request) => new(
        workflow, request.Step, LatencyJson.Ms(request.Latency), request.After.Milliseconds, request.TraceId);
}

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>One of the slowest requests that were traced.</summary>
/// <param name="AfterMs">When it began, since the load began.</param>
public sealed record TracedRequestJson(string Workflow, string Step, decimal Ms, long AfterMs, string TraceId)
{
    /// <summary>Since the job's first load, as in the plots. A workflow can begin later.</summary>
    public long? AfterJobMs { get; init; }

    /// <summary>Those of all workflows, the slowest first; null if there are none.</summary>
    internal static IReadOnlyList<TracedRequestJson>? In(JobReport report) =>
        report.Totals.Stats.Slowest.Count == 0 ? null :
        [
            .. from row in report.Workflows
               from one in row.Stats.Slowest
               orderby one.Latency.Nanoseconds descending
               select new TracedRequestJson(
                   row.Workflow!, one.Step, LatencyJson.Ms(one.Latency), one.After.Milliseconds, one.TraceId),
        ];
}

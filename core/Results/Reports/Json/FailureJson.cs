using System.Text.Json.Serialization;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>One failed request as it was on the wire. All its texts can come from the target.</summary>
/// <param name="Step">Null for a workflow without steps.</param>
/// <param name="AfterMs">Since the load began.</param>
/// <param name="Request">Method and URL; empty if no request could be made.</param>
/// <param name="Status">Null without a response.</param>
/// <param name="Body">The beginning of the response's body.</param>
/// <param name="Expected">What the failed check or extract wanted; null if none failed.</param>
public sealed record FailureJson(
    string Workflow,
    string? Step,
    string Kind,
    long AfterMs,
    string Request,
    IReadOnlyList<string> RequestHeaders,
    int? Status,
    IReadOnlyList<string> Headers,
    string Body,
    string? Expected,
    string? Actual)
{
    /// <summary>Since the job's first load, as in the plots. A workflow can begin later.</summary>
    /// <remarks>Reports of earlier releases have only <see cref="AfterMs"/>.</remarks>
    public long? AfterJobMs { get => field ?? AfterMs; init; }

    /// <summary>Absent unless the request was traced.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TraceId { get; init; }

    /// <summary>The failures so far, without the cost of a whole report. Null if there are none.</summary>
    public static IReadOnlyList<FailureJson>? In(JobStatus status) =>
        Of(WorkflowFailure.In(status), status.Slots.SelectMany(slot => SlotWorkflows.Of(status, slot)));

    internal static IReadOnlyList<FailureJson>? Of(
        IReadOnlyList<WorkflowFailure> failures, IEnumerable<SlotWorkflow> runs)
    {
        if (failures.Count == 0) return null;

        var axis = new JobTimeAxis(runs);
        return [.. failures.Select(failure => Of(failure.Workflow, failure.Sample, axis))];
    }

    private static FailureJson Of(string workflow, FailureSample sample, JobTimeAxis axis) => new(
        workflow,
        sample.Step == "" ? null : sample.Step,
        sample.Kind,
        sample.After.Milliseconds,
        sample.Request,
        sample.RequestHeaders.Split('\n', StringSplitOptions.RemoveEmptyEntries),
        sample.Status,
        sample.Headers.Split('\n', StringSplitOptions.RemoveEmptyEntries),
        sample.Body,
        sample.Expected,
        sample.Actual)
    {
        AfterJobMs = axis.Place(sample).Milliseconds,
        TraceId = sample.TraceId,
    };
}

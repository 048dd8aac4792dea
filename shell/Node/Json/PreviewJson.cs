using Hyperscale.Det.Load.Previews;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>What <c>preview</c> has found. Times are in milliseconds.</summary>
public sealed record PreviewJson(
    decimal LatencyMs, long LengthMs, long Requests, IReadOnlyList<WorkflowPreviewJson> Workflows)
{
    public static PreviewJson Of(JobPreview preview, PreviewSetting setting) => new(
        setting.Latency.Nanoseconds / 1_000_000m,
        preview.Length.Milliseconds,
        preview.Requests,
        [.. preview.Workflows.Select(Of)]);

    private static WorkflowPreviewJson Of(WorkflowPreview workflow) => new(
        workflow.Name,
        workflow.Start.Milliseconds,
        workflow.Length.Milliseconds,
        workflow.IsExact,
        workflow.IsWhole,
        workflow.Requests,
        workflow.Users,
        [.. workflow.Steps.Select((name, i) => new StepPreviewJson(name, workflow.RequestsOf(i)))],
        [
            .. workflow.Intervals.Select(one =>
                new IntervalPreviewJson(one.From.Milliseconds, one.To.Milliseconds, one.Requests, one.Users)),
        ],
        [.. workflow.Rows.Select(rows => new RowsPreviewJson(rows.Data.File, rows.Rows, rows.Needed))],
        workflow.Notes);
}

/// <inheritdoc cref="WorkflowPreview"/>
public sealed record WorkflowPreviewJson(
    string Name,
    long StartMs,
    long LengthMs,
    bool Exact,
    bool Whole,
    long Requests,
    long UsersNeeded,
    IReadOnlyList<StepPreviewJson> Steps,
    IReadOnlyList<IntervalPreviewJson> Intervals,
    IReadOnlyList<RowsPreviewJson> Data,
    IReadOnlyList<string> Notes);

public sealed record StepPreviewJson(string Name, long Requests);

/// <inheritdoc cref="PreviewInterval"/>
public sealed record IntervalPreviewJson(long FromMs, long ToMs, IReadOnlyList<long> Requests, long Users);

public sealed record RowsPreviewJson(string File, long Rows, long RowsNeeded);

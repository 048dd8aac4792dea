using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>The load of a workflow over time: what its job file plans, and what was sent.</summary>
/// <param name="Unit"><c>runs/s</c> or <c>users</c>.</param>
/// <param name="Planned">One for each interval, like <paramref name="Sent"/>.</param>
public sealed record SentLoadJson(
    WallTime Start, int Seconds, string Unit, IReadOnlyList<decimal> Planned, IReadOnlyList<decimal> Sent)
{
    /// <summary>Null if either is unknown.</summary>
    internal static SentLoadJson? Of(JobStatus status, WorkflowSpec workflow, ReportRow row, JobReport report)
    {
        var (timeline, hasRate) = (row.Stats.Timeline, workflow.Rate is not null);
        var sent = timeline.Intervals.Select(one => hasRate ? one.Runs : one.UserMilliseconds / 1000m)
            .Select(sum => decimal.Round(sum / timeline.Seconds, 1)).ToList();
        var cells = report.Cells.Where(cell => cell.Workflow == row.Workflow);
        // Some load tools tell neither runs nor users.
        if (sent is [] || (workflow.Tool is not null && sent.Sum() == 0)
            || PlannedLoad.In(status, workflow, timeline, cells) is not [_, ..] planned) return null;
        return new(
            timeline.Start, timeline.Seconds, hasRate ? "runs/s" : "users", planned,
            [.. planned.Select((_, i) => sent.ElementAtOrDefault(i))]);
    }
}

using System.Text.Json.Serialization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>The load of a workflow over time: what its job file plans, and what was sent.</summary>
/// <param name="Unit"><c>runs/s</c> or <c>users</c>.</param>
/// <param name="Planned">One for each interval, like <paramref name="Sent"/>.</param>
public sealed record SentLoadJson(
    WallTime Start, int Seconds, string Unit, IReadOnlyList<decimal> Planned, IReadOnlyList<decimal> Sent)
{
    /// <summary>The part of <see cref="Sent"/> that is not missing; absent if that is all of it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<decimal>? Proven { get; init; }

    /// <summary>Null if either is unknown.</summary>
    internal static SentLoadJson? Of(JobStatus status, WorkflowSpec workflow, ReportRow row, JobReport report)
    {
        var (timeline, hasRate) = (row.Stats.Timeline, workflow.Rate is not null);
        var missing = report.Missing.FirstOrDefault(one => one.Workflow == row.Workflow);
        var sent = Levels(
            timeline.Intervals.Select(one => (decimal)(hasRate ? one.Runs : one.UserMilliseconds)));
        var proven = missing is null ? sent : Levels(ProvenLoad.In(timeline, hasRate, missing.Shares));
        var cells = report.Cells.Where(cell => cell.Workflow == row.Workflow);
        // Some load tools tell neither runs nor users.
        if (sent is [] || (workflow.Tool is not null && sent.Sum() == 0)
            || PlannedLoad.In(status, workflow, timeline, cells) is not [_, ..] planned) return null;
        return new(
            timeline.Start, timeline.Seconds, hasRate ? "runs/s" : "users", planned,
            [.. planned.Select((_, i) => sent.ElementAtOrDefault(i))])
        {
            Proven = proven.SequenceEqual(sent)
                ? null
                : [.. planned.Select((_, i) => proven.ElementAtOrDefault(i))],
        };

        List<decimal> Levels(IEnumerable<decimal> sums) =>
            [.. sums.Select(sum => decimal.Round(sum / (hasRate ? 1 : 1000) / timeline.Seconds, 1))];
    }
}

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports;

/// <summary>The load that a workflow was to make at each time, from all its datacenters.</summary>
internal static class PlannedLoad
{
    /// <summary>What each run of a rate adds to <see cref="Until"/>.</summary>
    public const int OfOneRun = 2 * 1000 * 1000;

    /// <summary>Twice the load of one datacenter up to a time: its level, added up over the milliseconds.
    /// </summary>
    public static Int128 Until(WorkflowSpec workflow, Duration time)
    {
        var peak = workflow.Rate?.Thousandths ?? workflow.Vus ?? 1;
        List<LoadStage> stages = workflow.Stages.Count > 0
            ? [.. workflow.Stages]
            : [new(workflow.Ramp ?? Duration.Zero, peak), new(workflow.Duration, peak)];
        var (left, level, doubled) = (time.Milliseconds, 0L, Int128.Zero);
        foreach (var stage in stages)
        {
            var length = stage.Duration.Milliseconds;
            var passed = Math.Min(length, left);
            if (passed > 0)
                doubled += ((Int128)2 * level * passed)
                    + ((Int128)(stage.Level - level) * passed * passed / length);
            (left, level) = (left - passed, stage.Level);
        }

        return doubled;
    }

    /// <summary>Runs a second, or users, in each interval of the timeline. It goes on to the planned end if
    /// the load has ended early. Empty if the workflow has no plan, or the times are unknown.</summary>
    /// <param name="cells">The workflow in each datacenter. One that is missing was due with the first.
    /// </param>
    public static List<decimal> In(
        JobStatus status, WorkflowSpec workflow, Timeline timeline, IEnumerable<ReportRow> cells)
    {
        List<long> starts =
            [.. cells.Select(cell => cell.Stats.Began?.UnixMilliseconds).OfType<long>().Order()];
        // With iterations, the target decides when the load ends.
        if (starts is [] || workflow is { Iterations: not null } or { Rate: null, Vus: null }) return [];
        // A datacenter that took a part over adds nothing to the plan.
        var places = status.Spec.Datacenters;
        starts = [.. starts.Take(places.Count)];
        while (starts.Count < places.Count) starts.Add(starts[0]);
        var (first, length) = (timeline.Start.UnixMilliseconds, timeline.Seconds * 1000L);
        var warmUp = (workflow.WarmUp ?? Duration.Zero).Milliseconds;
        var whole = (starts.Max() + workflow.Duration.Milliseconds - warmUp - first + length - 1) / length;
        var count = status.State is JobState.Completed or JobState.Failed
            ? (int)Math.Clamp(whole, timeline.Intervals.Length, 2 * Timeline.IntervalsMax)
            : timeline.Intervals.Length;
        var unit = 2m * length * (workflow.Rate is null ? 1 : 1000) * (places.Count / places.Copies);
        var sums = Enumerable.Range(0, count + 1).Select(i => SumAt(first + (i * length))).ToList();
        return [.. sums.Zip(sums.Skip(1), (from, to) => decimal.Round((to - from) / unit, 1))];

        decimal SumAt(long at) => starts.Sum(start => (decimal)Until(workflow, Duration.FromMilliseconds(
            Math.Clamp(at - start + warmUp, warmUp, workflow.Duration.Milliseconds))));
    }
}

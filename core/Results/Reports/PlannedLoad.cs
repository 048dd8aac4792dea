using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Waits;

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

    /// <summary>The load of one datacenter between two times in milliseconds, as runs or as milliseconds of
    /// users.</summary>
    public static decimal Between(WorkflowSpec workflow, long from, long to)
    {
        var (first, last) = (workflow.WarmUp?.Milliseconds ?? 0, workflow.Duration.Milliseconds);
        return (decimal)(At(to) - At(from)) / (workflow.Rate is null ? 2 : OfOneRun);

        Int128 At(long time) =>
            Until(workflow, Duration.FromMilliseconds(Math.Min(Math.Max(time, first), last)));
    }

    /// <summary>The load of one worker, in the units of <see cref="Between"/>.</summary>
    public static decimal Of(WorkflowSpec own)
    {
        var peak = own.Rate?.Thousandths ?? own.Vus ?? 1;
        return Between(own, 0, long.MaxValue) * own.OwnOf(peak) / peak;
    }

    /// <summary>The most load that one worker makes in this time.</summary>
    public static decimal AtPeakFor(WorkflowSpec own, Duration time) => time.Milliseconds
        * (own.Rate is { } rate ? own.OwnOf(rate.Thousandths) / 1_000_000m : own.OwnOf(own.Vus ?? 0));

    /// <summary>The stages after the warm-up in milliseconds, grouped by their mean load, the highest first.
    /// </summary>
    public static IEnumerable<List<(long From, long To)>> Levels(WorkflowSpec workflow)
    {
        var (from, to, stages) = (workflow.WarmUp?.Milliseconds ?? 0, 0L, new List<(long From, long To)>());
        foreach (var length in workflow.Stages.Select(one => one.Duration).DefaultIfEmpty(workflow.Duration))
        {
            to += length.Milliseconds;
            if (to > from) stages.Add((from, to));
            from = Math.Max(from, to);
        }
        return stages.GroupBy(one => MeanLevel(workflow, one))
            .OrderByDescending(same => same.Key).Select(same => same.ToList());
    }

    /// <summary>The highest stages; empty without stages, and with <c>iterations</c>.</summary>
    public static List<LoadSpan> FindPeak(WorkflowSpec workflow) =>
        workflow is { Stages: [] } or { Iterations: not null } ? [] :
        [
            .. Levels(workflow).FirstOrDefault([]).Select(stage => new LoadSpan(
                Duration.FromMilliseconds(stage.From), Duration.FromMilliseconds(stage.To),
                Math.Max(1, (long)MeanLevel(workflow, stage)))),
        ];

    private static Int128 MeanLevel(WorkflowSpec workflow, (long From, long To) stage) =>
        Capped(workflow, stage.From, stage.To) / (stage.To - stage.From);

    /// <summary>The difference of <see cref="Until"/> between two times in milliseconds, as far as
    /// <c>iterations</c> allow.</summary>
    public static Int128 Capped(WorkflowSpec workflow, long from, long to)
    {
        return to <= from ? 0 : At(to) - At(from);

        Int128 At(long time) => Int128.Min(
            Until(workflow, Duration.FromMilliseconds(time)),
            (Int128)(workflow.Iterations ?? long.MaxValue) * OfOneRun);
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

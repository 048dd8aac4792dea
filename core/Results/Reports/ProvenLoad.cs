using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports;

/// <summary>The proven load of a workflow over time, for its plot and for its highest stages.</summary>
internal static class ProvenLoad
{
    /// <summary>For each interval, in runs or in milliseconds of users.</summary>
    public static List<decimal> In(Timeline timeline, bool hasRate, GapShares shares)
    {
        var all = timeline.Intervals.Sum(SentIn);
        var anyTime = shares.AnyTime / 1e6m;
        var ofFailed = Spread(shares.Failures, timeline.Intervals.Sum(one => one.Failed));
        var silent = FindSilence(timeline);
        var ofSilent = Spread(shares.Silence, silent.Sum());
        return
        [
            .. timeline.Intervals.Select((one, i) => Math.Max(0, (SentIn(one) * (1 - anyTime)) - one.Lost
                - (ofFailed * one.Failed) - (ofSilent * silent[i]))),
        ];

        long SentIn(TimelineInterval one) => hasRate ? one.Runs : one.UserMilliseconds;

        // A script does not say when its failed iterations began, and other workers can fill a silence.
        decimal Spread(int share, long places)
        {
            if (places == 0) anyTime += share / 1e6m;
            return places == 0 ? 0 : share / 1e6m * all / places;
        }
    }

    /// <summary>For each interval with under a quarter of the mean responses, the users' time that does not
    /// count as lost already.</summary>
    public static List<long> FindSilence(Timeline timeline)
    {
        var all = timeline.Intervals;
        var time = all.Sum(one => (decimal)one.UserMilliseconds);
        var mean = time == 0 ? 0 : all.Sum(one => (decimal)one.Requests) / time;
        return
        [
            .. all.Select(one => one.Requests < mean * 0.25m * one.UserMilliseconds
                ? Math.Max(0, one.UserMilliseconds - one.Lost)
                : 0),
        ];
    }

    /// <summary>The gaps as shares of the highest stages, if these lack more than the whole plan. So a long
    /// test cannot hide the loss of a short spike.</summary>
    public static List<LoadGap> AtPeak(
        JobSpec job, WorkflowSpec workflow, List<SlotWorkflow> runs, List<LoadGap> gaps)
    {
        var open = gaps.FindAll(gap => !gap.IsJudged);
        var share = open.Sum(gap => gap.Millionths);
        if (share == 0 || workflow is { Stages: [] } or { Iterations: not null }) return gaps;
        if (runs.Min(run => run.Stats.Began?.UnixMilliseconds) is not { } began) return gaps;
        if (runs.Exists(run => run.Stats is { Timeline.IsEmpty: true, Requests: > 0 } && run.Part.Index == 0))
            return gaps;

        var timeline = runs.Select(run => run.Stats.Timeline).Aggregate((a, b) => a.Merge(b));
        var uncounted = open.FindAll(gap => gap.AtPeak is null);
        var proven = In(timeline, workflow.Rate is not null, GapShares.Of(uncounted));
        var mayDrop = workflow.Rate is not null
            && gaps.Exists(gap => gap is { Cause: MissingCause.Dropped, IsJudged: true });
        var copies = runs.DistinctBy(run => run.PartName).Sum(run => run.WeightIn(job) / 1e6m);
        var peak = PlannedLoad.Levels(workflow).FirstOrDefault([]);
        var start = FindStart(workflow, timeline, began);
        var length = timeline.Seconds * 1000L;
        var lacking = 0m;
        foreach (var (from, to) in Joined(peak, start, length))
        {
            lacking += copies * PlannedLoad.Between(workflow, start + (from * length), start + (to * length));
            for (var i = (int)Math.Min(from, proven.Count); i < Math.Min(to, proven.Count); i++)
                lacking -= proven[i] + (mayDrop ? timeline.Intervals[i].Dropped : 0);
        }

        // Workers begin at different times, so the timeline alone could make a gap up.
        var planned = copies * PlannedLoad.Between(workflow, 0, long.MaxValue);
        lacking = Math.Clamp(lacking, 0, planned * uncounted.Sum(gap => gap.Millionths) / 1e6m)
            + open.Sum(gap => gap.AtPeak ?? 0);
        var due = copies * peak.Sum(stage => PlannedLoad.Between(workflow, stage.From, stage.To));
        var factor = (decimal)LoadGap.ShareOf(lacking, due) / share;
        return factor <= 1 ? gaps : [.. gaps.Select(gap => gap.IsJudged
            ? gap
            : gap with { Millionths = (int)(gap.Millionths * factor), PeakFactor = factor })];
    }

    /// <summary>The intervals of a workflow's timeline that touch its highest stages.</summary>
    public static List<TimelineInterval> ListPeakIntervals(WorkflowSpec workflow, List<SlotWorkflow> runs)
    {
        if (workflow.Stages is []) return [];
        if (runs.Min(run => run.Stats.Began?.UnixMilliseconds) is not { } began) return [];

        var timeline = runs.Select(run => run.Stats.Timeline).Aggregate((a, b) => a.Merge(b));
        var peak = PlannedLoad.Levels(workflow).FirstOrDefault([]);
        var ranges = Joined(peak, FindStart(workflow, timeline, began), timeline.Seconds * 1000L).ToList();
        return [.. timeline.Intervals.Where((_, index) => ranges.Exists(range => Covers(range, index)))];

        static bool Covers((long From, long To) range, int index) => range.From <= index && index < range.To;
    }

    /// <summary>When the first interval begins, in milliseconds of the plan.</summary>
    private static long FindStart(WorkflowSpec workflow, Timeline timeline, long began) =>
        timeline.Start.UnixMilliseconds - began + (workflow.WarmUp?.Milliseconds ?? 0);

    /// <summary>The numbers of the intervals that touch these stages, each once.</summary>
    private static IEnumerable<(long From, long To)> Joined(
        List<(long From, long To)> stages, long start, long length)
    {
        var next = 0L;
        foreach (var stage in stages)
        {
            var from = Math.Max(next, (stage.From - start) / length);
            next = Math.Max(from, (stage.To - start + length - 1) / length);
            yield return (from, next);
        }
    }
}

/// <summary>The shares of the whole plan, in millionths, that the timeline does not show by itself.</summary>
internal readonly record struct GapShares(int Failures, int Silence, int AnyTime)
{
    public static GapShares Of(List<LoadGap> gaps)
    {
        return new(
            Sum(gap => gap.Cause == MissingCause.FailedRuns), Sum(gap => gap.Place == GapPlace.Silence),
            Sum(gap => gap.Place == GapPlace.AnyTime));

        int Sum(Func<LoadGap, bool> counts) => (int)Math.Min(
            LoadGap.Whole, gaps.Where(counts).Sum(gap => gap.Millionths / (gap.PeakFactor ?? 1)));
    }
}

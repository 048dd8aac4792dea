using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Finds the time that a workflow's <c>vus</c> lost in very long waits. A user who waits sends
/// nothing, so percentiles hide a hang.</summary>
/// <remarks>A wait stalls beyond 2 seconds, twice the strictest threshold on it, and five times its step's
/// median. A looser threshold allows single waits up to its value, but no <see cref="Silence"/>.
/// Without a threshold, the slowest success does that.</remarks>
internal sealed class Stalls(JobSpec job, WorkflowSpec workflow, List<SlotWorkflow> runs)
{
    private const int TimesThreshold = 2;
    private const int TimesMedian = 5;
    private const int Median = 500_000;
    private const int TailFrom = 900_000;
    private const string ScriptIterations = "iteration_duration";

    // In a job without a threshold on a time, a silence may last so long if it ends with an answer.
    private static readonly Duration AnsweredSilenceMax = Duration.FromSeconds(10);

    private readonly IReadOnlyList<WaitStats> _waits =
        runs.Select(run => run.Stats.Waits).Aggregate(WaitStats.Merge);

    private readonly long _userTime = runs.Sum(run => run.Stats.Unsent?.UserTime ?? 0);

    // A pace counts its own delay, and a stall takes nothing from a number of iterations.
    private bool PlansTime => workflow is { Rate: null, Pace: null, Iterations: null };

    private bool HasTimeLimit => StepNames.Any(step => FindThresholdsOnResponses(step).Any());

    private IEnumerable<string> StepNames => runs.SelectMany(run => run.Stats.Steps).Select(step => step.Name)
        .DefaultIfEmpty("").Distinct(StringComparer.Ordinal);

    /// <summary>Long waits, silences or a collapse, whichever loses most.</summary>
    public LoadGap FindGap()
    {
        if (!PlansTime) return CreateGap(lost: 0, text: "", atPeak: 0);

        var timelines = Timeline.MergeNear(runs.SelectMany(run => run.Parts, (_, one) => one.Stats.Timeline));
        LoadGap[] gaps = [FindLongWaits(), FindSilences(timelines), FindCollapse(timelines)];
        var largest = gaps.OrderByDescending(gap => gap.Millionths).First();
        return largest with { AtPeak = gaps.Max(gap => gap.AtPeak) };
    }

    private LoadGap FindLongWaits()
    {
        // Without a threshold, a long iteration may be a session, and a stream may have nothing to say.
        var judged = _waits.Where(one => one.Phase is null || FindThresholds(one).Any()).ToList();
        var (lost, text) = Sum(judged.Where(one => one.PeakLevel == 0));
        var peak = PlannedLoad.FindPeak(workflow) is [var first, ..] ? first.PeakLevel : long.MaxValue;
        var (atPeak, _) = Sum(judged.Where(one => one.PeakLevel >= peak));
        return CreateGap(lost, text, atPeak);
    }

    /// <summary>A high percentile can hold although most requests were slower for much of the time, because
    /// the users then sent few.</summary>
    private LoadGap FindCollapse(List<Timeline> timelines)
    {
        var onTail = FindThresholds(new WaitStats("", Phase: null)).Where(IsOnTail);
        if (onTail.Max(ThresholdVerdict.FindTimeLimit) is not { } limit) return CreateGap(0, "", 0);

        // Users who wait beyond the end lose no planned time.
        var all = timelines.Sum(timeline => timeline.Intervals.Sum(interval => interval.UserMilliseconds));
        var afterEnd = Math.Max(0, all - _userTime);
        var slow = timelines.Sum(timeline => SumSlowTime(timeline, limit)) - afterEnd;
        var text = $"most requests were slower than {limit} for much of the time, and so users sent few";
        return CreateGap(3 * slow > _userTime ? slow : 0, text, atPeak: 0);
    }

    private static bool IsOnTail(Threshold threshold) =>
        threshold.Metric is ThresholdMetric.P95Ms or ThresholdMetric.P99Ms or ThresholdMetric.MaxMs
        || threshold is { Metric: ThresholdMetric.PercentileMs, PerMillion: >= TailFrom };

    /// <summary>The users' milliseconds in the intervals whose median is above the limit.</summary>
    private static long SumSlowTime(Timeline timeline, Duration limit)
    {
        var (slow, unanswered) = (0L, 0L);
        foreach (var interval in timeline.Intervals)
        {
            // An interval without an answer belongs to the next one.
            unanswered += interval.UserMilliseconds;
            if (interval.Latency.IsEmpty) continue;
            if (interval.Latency.Quantile(Median) > limit) slow += unanswered;
            unanswered = 0;
        }

        return slow;
    }

    private LoadGap CreateGap(long lost, string text, long atPeak) =>
        new(LoadGap.Share(lost, _userTime), MissingCause.Unfinished, text)
        {
            Place = GapPlace.Silence,
            AtPeak = atPeak,
            Cure = Cures.OfStalls,
        };

    private LoadGap FindSilences(List<Timeline> timelines)
    {
        var limits = StepNames.ToLookup(ComputeSilenceLimit);
        var (least, largest) = (limits.Min(same => same.Key), limits.Max(same => same.Key));
        // A rare slow step explains no more silence than its own requests took.
        var explained = runs.SelectMany(run => run.Stats.Steps)
            .Where(step => !limits[least].Contains(step.Name))
            .Sum(step => step.Latency.MillisecondsAbove(Duration.Zero));
        var sure = CreateGap(timelines, largest, explained: 0);
        var rest = CreateGap(timelines, least, explained);
        return rest.Millionths > sure.Millionths ? rest : sure;
    }

    private LoadGap CreateGap(List<Timeline> timelines, Duration limit, long explained)
    {
        var silences = timelines.Select(timeline => new Silence(timeline, limit)).ToList();
        var atPeak = timelines.Zip(silences, SumAtPeak).Sum();
        var length = silences.Aggregate(Duration.Zero, (sum, one) => sum + one.Length);
        var count = silences.Sum(one => one.Count);
        var time = ReportNotes.Seconds(Duration.Shorter(length, workflow.Duration));
        var text = $"no request succeeded for {time}" + (count > 1 ? $" in {count} pauses" : "");
        var lost = silences.Sum(one => one.Lost.Sum());
        return CreateGap(lost - explained, text, Math.Max(0, atPeak - explained));
    }

    private long SumAtPeak(Timeline timeline, Silence silence)
    {
        var began = runs.Min(run => run.Stats.Began?.UnixMilliseconds) ?? timeline.Start.UnixMilliseconds;
        var (length, peak) = (Duration.FromSeconds(timeline.Seconds), PlannedLoad.FindPeak(workflow));
        // The middle of the first interval, in the time of the plan.
        var first = timeline.Start - new WallTime(began) + (workflow.WarmUp ?? Duration.Zero) + (length / 2);
        return silence.Lost.Where((_, i) => IsAtPeak(first + (length * i))).Sum();

        bool IsAtPeak(Duration at) => peak.Exists(stage => stage.From <= at && at < stage.To);
    }

    // Nothing says that a step without a threshold is too slow, as long as it is answered.
    private Duration ComputeSilenceLimit(string step)
    {
        var strictest = FindThresholdsOnResponses(step).Min(ThresholdVerdict.FindTimeLimit);
        var successes = MergeLatencies(new WaitStats(step, null));
        var answered = HasTimeLimit ? successes.Max : Duration.Shorter(successes.Max, AnsweredSilenceMax);
        var stated = strictest * TimesThreshold ?? answered;
        return Duration.Longer(
            Duration.Longer(WaitStats.StallMin, stated), successes.Quantile(Median) * TimesMedian);
    }

    // The steps of a user follow each other, so their stalls add up. Requests, phases and iterations overlap.
    private (long Milliseconds, string Text) Sum(IEnumerable<WaitStats> waits) => (
        from one in waits
        let loosest = FindThresholds(one).Max(ThresholdVerdict.FindTimeLimit) ?? MergeLatencies(one).Max
        let limit = Duration.Longer(ComputeLimit(one), loosest)
        group (Waits: one, Limit: limit, Lost: one.SumBeyond(limit)) by one.Phase into same
        let worst = same.MaxBy(one => one.Lost)
        select (Lost: same.Sum(one => one.Lost), Text: Describe(worst.Waits, worst.Limit)))
        .DefaultIfEmpty((Lost: 0, Text: "")).MaxBy(sum => sum.Lost);

    private string Describe(WaitStats waits, Duration limit)
    {
        var what = waits.Phase switch
        {
            Phase.Run => "iterations took",
            Phase.FirstEvent or Phase.BetweenEvents => "streams were silent for",
            _ when waits.Step == "" && workflow.Tool?.Tool == LoadTool.K6 =>
                "k6 cut off iterations that hung or slept for",
            _ => "requests stalled for",
        };
        return $"{what} over {ReportNotes.Seconds(limit)}"
            + (waits.Step == "" ? "" : $", mostly in step '{waits.Step}'");
    }

    private Duration ComputeLimit(WaitStats waits)
    {
        var threshold = FindThresholds(waits).Min(ThresholdVerdict.FindTimeLimit);
        var stated = Duration.Longer(WaitStats.StallMin, (threshold ?? Duration.Zero) * TimesThreshold);
        // The median spares a rare step that is always slow. Iterations have no step.
        return waits.Phase == Phase.Run && threshold is not null
            ? stated
            : Duration.Longer(stated, MergeLatencies(waits).Quantile(Median) * TimesMedian);
    }

    private IEnumerable<Threshold> FindTimeLimits(string step) => job.Thresholds.Where(one =>
        (one.Workflow ?? workflow.Name) == workflow.Name && ThresholdVerdict.FindTimeLimit(one) is not null
        // What must hold at the peak can be expected of less load too.
        && (one.Stage is null || workflow.IsPeak(one.Stage))
        && (one.Step is null || one.Step == step || FindGroupsAround(step).Contains(one.Step)));

    private IEnumerable<string> FindGroupsAround(string name) => (workflow.Scenario?.Steps ?? [])
        .Where(step => step.Name == name || step.PageName == name).SelectMany(step => step.GroupNames);

    private IEnumerable<Threshold> FindThresholds(WaitStats waits) => FindTimeLimits(waits.Step).Where(one =>
        one.OwnMetric is null
            ? one.Phase == waits.Phase
            : one.OwnMetric == ScriptIterations && waits.Phase == Phase.Run);

    /// <summary>Those on a time that includes whole requests.</summary>
    private IEnumerable<Threshold> FindThresholdsOnResponses(string step) =>
        FindTimeLimits(step).Where(one =>
            one is { OwnMetric: null, Phase: null or Phase.Run } or { OwnMetric: ScriptIterations });

    private LatencyHistogram MergeLatencies(WaitStats waits)
    {
        IEnumerable<RequestCounts> steps = runs.SelectMany(run => run.Stats.Steps.Concat(run.Stats.Groups))
            .Where(step => step.Name == waits.Step && (waits.Phase is null || step.Traffic is not null));
        // Timeouts must not excuse themselves, so a request's median is that of its successes.
        return (steps.Any() ? steps : runs.Select(run => run.Stats))
            .Select(one => waits.Phase is { } phase ? one.Traffic?.Of(phase) : one.Succeeded)
            .OfType<LatencyHistogram>().Aggregate(LatencyHistogram.Empty, (a, b) => a.Merge(b));
    }
}

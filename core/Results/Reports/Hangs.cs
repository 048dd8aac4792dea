using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Finds the time in which the target hardly answered a datacenter's <c>vus</c>, and then
/// went on. Each user has only one slow request from that, so percentiles do not show it.</summary>
internal static class Hangs
{
    // A wait is a hang only if it is so many times the median of the slowest step.
    private const int TimesUsual = 10;

    // Users get under this share of their mean rate of answers. New users still get their first pages.
    private const decimal SilentBelow = 0.25m;

    /// <summary>In milliseconds of users.</summary>
    public static long In(JobSpec job, WorkflowSpec workflow, List<SlotWorkflow> runs)
    {
        if (runs.TrueForAll(run => run.Stats.Succeeded.Max <= LoadBalance.Slack)) return 0;
        List<AttemptStats> slots =
            [.. runs.GroupBy(run => run.Slot, (_, same) => AttemptStats.Sum(same.Select(run => run.Stats)))];
        var all = AttemptStats.Sum(slots);
        var tolerated = job.Thresholds
            .Where(one => one is { IsOnLatency: true, WantsLess: true, OwnMetric: null })
            .Where(one => (one.Workflow ?? workflow.Name) == workflow.Name)
            .Select(one => new Duration(one.LimitMillionths))
            .Concat(all.Steps.Select(step => step.Succeeded).Append(all.Succeeded)
                .Select(latencies => latencies.Quantile(500_000) * TimesUsual))
            .Aggregate(LoadBalance.Slack, Duration.Longer);
        // Users who think at the same time are silent too, so requests must have waited for that long.
        return slots.Sum(stats =>
            Math.Min(SilentIn(stats.Timeline).Sum(), stats.Succeeded.MillisecondsAbove(tolerated)));
    }

    /// <summary>For each interval, the users' time in silence that does not count as lost already.</summary>
    public static List<long> SilentIn(Timeline timeline)
    {
        var all = timeline.Intervals;
        var time = all.Sum(one => (decimal)one.UserMilliseconds);
        var mean = time == 0 ? 0 : all.Sum(one => (decimal)one.Requests) / time;
        return
        [
            .. all.Select(one => one.Requests < mean * SilentBelow * one.UserMilliseconds
                ? Math.Max(0, one.UserMilliseconds - one.Lost)
                : 0),
        ];
    }
}

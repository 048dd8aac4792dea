using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Finds the time in which the target answered none of a datacenter's <c>vus</c>, and then went
/// on. Each user has only one slow request from that, so percentiles do not show it.</summary>
internal static class Hangs
{
    // A wait is a hang only if it is so many times the median of the slowest step.
    private const int TimesUsual = 10;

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
            Math.Min(stats.Timeline.Intervals.Sum(SilentIn), stats.Succeeded.MillisecondsAbove(tolerated)));
    }

    /// <summary>The users' time without an answer that does not count as lost already.</summary>
    public static long SilentIn(TimelineInterval one) =>
        one.Requests > 0 ? 0 : Math.Max(0, one.UserMilliseconds - one.Lost);
}

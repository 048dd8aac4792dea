using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports;

/// <summary>A rule that only jobs of data formats 14 and 15 have. Reports are not stored, so these jobs need
/// it to keep their conclusion. It must not change.</summary>
internal static class EarlierGaps
{
    /// <summary>The time in which a datacenter's users got hardly an answer, and waited long.</summary>
    public static LoadGap FindSilence(
        JobSpec job, WorkflowSpec workflow, List<SlotWorkflow> runs, long userTime)
    {
        var gap = new LoadGap(
            0, MissingCause.Unfinished, "for seconds, the target hardly answered the waiting users");
        if (workflow.Pace is not null || runs.TrueForAll(run => run.Stats.Succeeded.Max <= LoadBalance.Slack))
            return gap;
        List<AttemptStats> slots =
            [.. runs.GroupBy(run => run.Slot, (_, same) => AttemptStats.Sum(same.Select(run => run.Stats)))];
        var all = AttemptStats.Sum(slots);
        var tolerated = job.Thresholds
            .Where(one => one is { IsOnLatency: true, WantsLess: true, OwnMetric: null })
            .Where(one => (one.Workflow ?? workflow.Name) == workflow.Name)
            .Select(one => new Duration(one.LimitMillionths))
            .Concat(all.Steps.Select(step => step.Succeeded).Append(all.Succeeded)
                .Select(latencies => latencies.Quantile(500_000) * 10))
            .Aggregate(LoadBalance.Slack, Duration.Longer);
        var lost = slots.Sum(stats => Math.Min(
            ProvenLoad.FindSilence(stats.Timeline).Sum(), stats.Succeeded.MillisecondsAbove(tolerated)));
        return gap with { Millionths = LoadGap.Share(lost, userTime), Place = GapPlace.Silence };
    }
}

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results;

/// <summary>Adds up the timelines, steps, checks, notes and failures of the workers that share a
/// workflow.</summary>
/// <remarks>They are most of a result's size, and no report shows them by worker. So the first part carries
/// their sum to the gates, and the other parts carry none. Every sum over a workflow stays exact.</remarks>
internal static class PooledParts
{
    public static IReadOnlyList<WorkflowProgress> Of(JobSpec spec, IReadOnlyList<WorkflowProgress> parts)
    {
        if (spec.Thresholds.Any(NeedsEachPart)) return parts;
        return Pooled(
            spec, parts, part => (part.Workflow, part.Stats), (part, own) => part with { Stats = own });
    }

    public static SlotOutcome Of(JobSpec spec, SlotOutcome outcome) => outcome with
    {
        Workflows = Pooled(
            spec,
            outcome.Workflows,
            part => (part.Workflow, part.Outcome.Stats),
            (part, own) => part with { Outcome = part.Outcome with { Stats = own } }),
    };

    private static IReadOnlyList<T> Pooled<T>(
        JobSpec spec,
        IReadOnlyList<T> parts,
        Func<T, (int Index, AttemptStats Stats)> read,
        Func<T, AttemptStats, T> change)
    {
        if (spec.Workflows.All(workflow => workflow.Part.Count == 1)) return parts;
        var pooled = new List<T>(parts.Count);
        foreach (var workflow in parts.GroupBy(part => FirstPartOf(spec, read(part).Index)))
        {
            Invariant.Holds(spec.Workflows[workflow.Key].Part.Index == 0);
            // A part that completed before it moved is in no report, so it must not be the first.
            var all = workflow.Select(read).OrderBy(one => spec.Workflows[one.Index].IsDone).ToList();
            var first = all.Select(one => one.Stats).Aggregate((a, b) => a.WithPartsOf(b));
            // The parts run at the same time.
            var stages = first.Stages.Select(stage => stage with { Ran = Longest(all, stage) });
            first = first with { Stages = [.. stages] };
            if (!IsWithinLimits(first)) return parts;
            if (first.Timeline.Blurs(all.Select(one => one.Stats.Timeline))) return parts;
            pooled.AddRange(workflow.Select(part =>
                change(part, read(part).Index == all[0].Index ? first : read(part).Stats.WithoutParts())));
        }

        Invariant.Holds(pooled.Count == parts.Count);
        return pooled;
    }

    private static Duration Longest(List<(int Index, AttemptStats Stats)> parts, StageCounts stage) =>
        parts.SelectMany(part => part.Stats.Stages).Where(own => own.Name == stage.Name).Max(own => own.Ran);

    // The gate estimates what is still to come from the steps, checks and metrics of each running part.
    private static bool NeedsEachPart(Threshold threshold) => threshold.Abort
        && ((threshold.WrittenStep ?? threshold.OwnMetric) is not null
            || threshold.Metric == ThresholdMetric.CheckRate);

    // A gate cannot read a part with larger counts.
    private static bool IsWithinLimits(AttemptStats stats) =>
        stats.Steps.Concat(stats.Groups).All(step => step.BytesReceived <= JobLimits.BytesReceivedMax)
        && stats.Stages.SelectMany(stage => stage.Steps)
            .All(step => step.BytesReceived <= JobLimits.BytesReceivedMax)
        && stats.Stages.All(stage => stage.Steps.Sum(step => step.Requests) <= JobLimits.CountMax)
        && stats.Groups.Sum(group => group.Requests) <= JobLimits.CountMax
        && stats.Steps.Sum(step => step.Requests) + stats.Checks.Sum(check => check.Passed + check.Failed)
        + stats.Timeline.Intervals.Sum(one => one.Requests + one.Dropped + one.UserMilliseconds + one.Runs)
        + stats.Timeline.Intervals.Sum(one => one.Lost + one.Failed)
            + stats.Steps.Sum(step => step.Timeline.Intervals.Sum(one => one.Requests))
        + stats.Metrics.Sum(metric => metric.Values.Count) + stats.Waits.Sum(waits => waits.Count)
        <= JobLimits.CountMax;

    private static int FirstPartOf(JobSpec spec, int index) => index - spec.Workflows[index].Part.Index;
}

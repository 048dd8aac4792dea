using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Ends a job early if one of its thresholds with <c>abort</c> can no longer hold.</summary>
internal sealed class ThresholdWatch(NodeReplicas replicas, JobWorks works, JobDeadlines deadlines)
{
    /// <summary>A job is judged at most this often.</summary>
    private static readonly Duration Interval = Duration.FromSeconds(1);

    /// <summary>A datacenter told how its slot of the job is doing.</summary>
    public void OnProgress(LedgerJob job, Turn turn)
    {
        if (job.State != JobState.Running || !job.Spec.Thresholds.Any(threshold => threshold.Abort)) return;
        var work = works.GetOrAdd(job);
        if (work.IsProposed(JobEntry.Cancel) || !work.TryBeginThresholdCheck(Interval, turn.Now)) return;
        if (LostThreshold.In(works.GetNumbers(job)) is not { } lost) return;
        var text = LostThreshold.Describe(lost, replicas.Clock.At(turn.Now) - job.Since);
        var cancel = new JobCommand.CancelRequested(job.Id) { Crossed = text };
        // If the log has no room, the next progress tries again.
        deadlines.TryCancel(job, cancel, turn);
    }
}

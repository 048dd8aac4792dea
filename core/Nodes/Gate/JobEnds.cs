using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate;

/// <summary>Reports that jobs ended or expired, and lets the routing learn from their ends.</summary>
/// <remarks>Only one gate of a group reports an entry, so that the metrics of all gates can be added
/// up.
/// If that leader dies at this moment, the end can be reported twice or not at all. The ledger is right in
/// any case.</remarks>
internal sealed class JobEnds(
    NodeId self, Topology topology, JobLedger jobs, NodeReplicas replicas, DatacenterRouting routing)
{
    /// <summary>Whether no earlier leader has applied this entry, as far as this gate can know: it was
    /// committed in this gate's own view. False for a gate that keeps the group alone, because it was always
    /// the leader.</summary>
    public bool IsFirstToApply(LogEntry entry) =>
        replicas.LeaderOf(entry.Group) == self
        && topology.ReplicasOfGroup(entry.Group).Count > 1
        && !replicas.WasCommittedBefore(entry.Group, entry.Op);

    /// <summary>Reports the jobs that the entry is about to delete.</summary>
    public void TellExpiry(LogEntry entry, JobCommand.JobsExpired limits, Turn turn)
    {
        if (!(replicas.Leads(entry.Group) || IsFirstToApply(entry))) return;
        var (byAge, bySize) = jobs.Archive.CountExpiring(entry.Group, limits, entry.Stamp);
        if (byAge > 0) turn.Tell(new TelemetryEvent.JobsExpiredByAge(entry.Group, byAge, limits.Retention));
        if (bySize > 0) turn.Tell(new TelemetryEvent.JobsExpiredBySize(entry.Group, bySize));
    }

    /// <summary>Reports the end of a job, and results that came after it.</summary>
    public void Tell(AppliedEntry applied, Turn turn)
    {
        var (_, command, verdict, before, after) = applied;
        if (before?.IsEnded != true && after is { IsEnded: true })
        {
            turn.Tell(new TelemetryEvent.JobEnded(after.Id, after.State, after.Reason));
            var isTimeout = command is JobCommand.DeadlineReached && !after.HasEnoughResults;
            LearnFromEnd(after, isTimeout, turn.Now);
            if (after.BestEffort.Enabled && after.Completion != CompletionReason.Waiting)
                turn.Tell(new TelemetryEvent.BestEffortCompleted(
                    after.Id, after.Completion, after.State == JobState.Completed,
                    after.BestEffort.Completed, after.Parts.Count()));
        }

        // A child leaves the ledger at its end.
        if (before?.Parent is not null && after is null && command is not JobCommand.SlotReported)
            LearnFromEnd(before, isTimeout: command is JobCommand.DeadlineReached, turn.Now);

        if (after is not null && JobArchive.IsTooLarge(after) && !JobArchive.IsTooLarge(before))
            turn.Tell(new TelemetryEvent.ResultTooLarge(after.Id, after.Bytes, JobArchive.JobBytesMax));

        // A datacenter that confirms a cancellation is not late.
        if (command is JobCommand.SlotReported { Outcome.State: not SlotState.Cancelled } late
            && verdict == JobVerdict.Late && before is { } ended)
            turn.Tell(new TelemetryEvent.LateResult(
                late.Slot, ended.Slots[late.Slot.Slot].Datacenter, late.Outcome.State,
                after?.Slots[late.Slot.Slot].Outcome is not null));
    }

    /// <summary>Learns from the end of a job about slots that did not report.</summary>
    private void LearnFromEnd(LedgerJob ended, bool isTimeout, Instant now)
    {
        foreach (var slot in ended.Slots)
            if (slot.Outcome is null)
                routing.OnEndedWithout(ended.Id, slot.Slot, slot.Datacenter, isTimeout, now);
    }
}

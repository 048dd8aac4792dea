using System.Diagnostics;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Ledgers.Gate;
using Hyperscale.Det.Nodes.Gate.Archive;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Gate.Requests;
using Hyperscale.Det.Nodes.Gate.Slots;
using Hyperscale.Det.Nodes.Gate.Submissions;
using Hyperscale.Det.Reliability;
using Hyperscale.Det.Replication;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate;

/// <summary>Applies committed entries to the jobs of this gate's groups, and has the other parts of the gate
/// act on them.</summary>
internal sealed class GateLedger(
    NodeId self,
    Topology topology,
    JobLedger jobs,
    NodeReplicas replicas,
    JobWorks works,
    JobDeadlines deadlines,
    SlotMoves moves,
    SlotDriver slots,
    ManagerReports reports,
    JobRequests requests,
    JobSubmissions submissions,
    KeyedSubmissions keyed,
    KeyExpiry expiry,
    DatacenterRouting routing,
    SubmissionFiles files,
    GateArchive archive) : IReplicatedState
{
    /// <inheritdoc/>
    public ReadOnlyMemory<byte> StateOf(int group) => jobs.Encode(group);

    /// <inheritdoc/>
    public FrozenState Freeze(int group)
    {
        var encode = jobs.Freeze(group);
        return () => encode();
    }

    /// <inheritdoc/>
    public string? Restore(int group, ReadOnlyMemory<byte> state)
    {
        if (!jobs.TryRestore(group, state.Span, out var fault))
            return $"the state of ledger group {group} cannot be read: {fault}";
        foreach (var job in jobs.In(group))
            if (!job.IsEnded) files.Review(job.Spec, Instant.Zero);
        archive.OnRestored(group);
        return null;
    }

    /// <inheritdoc/>
    public string? Apply(LogEntry entry, Turn turn)
    {
        if (JobCommandCodec.Decode(entry.Command.Span, out var fault, jobs.Specs) is not { } command)
            return $"entry {entry.Op} of ledger group {entry.Group} cannot be read: {fault}";
        if (command is JobCommand.JobsExpired limits) TellExpiry(entry, limits, turn);
        if (command is JobCommand.JobRefused or JobCommand.KeysExpired) keyed.Apply(entry, command, turn);
        else if (command is JobCommand.JobsExpired or JobCommand.JobsArchived)
            archive.Apply(entry, command, turn);
        else Apply(entry, command, turn);
        if (command is JobCommand.JobCreated created) files.Review(created.Spec, turn.Now);
        return null;
    }

    /// <summary>This gate now leads the group. It continues all open jobs in the ledger.</summary>
    public void Lead(int group, Turn turn)
    {
        foreach (var job in jobs.In(group))
        {
            if (!job.IsEnded && job.Stored.Files.Length > 0) files.Review(job.Spec, turn.Now);
            if (!job.IsEnded || job.Slots.Any(slot => slot.IsOpen)) slots.Inherit(job, turn.Now);
        }

        expiry.Follow(group, turn.Now);
        archive.Moves.Follow(group, turn.Now);
    }

    /// <summary>The next leader continues the open jobs, and answers those who ask for them.</summary>
    public void StopLeading(int group, Turn turn)
    {
        submissions.Leave(group, turn);
        keyed.Leave(group, turn);
        archive.Moves.Forget(group);
        foreach (var id in works.Jobs.Where(id => id.Group == group).ToList())
            requests.Leave(id, slots.Release(id), turn);
        requests.Leave(group, turn);
    }

    private void Apply(LogEntry entry, JobCommand command, Turn turn)
    {
        var slot = SlotOf(command);
        var id = slot?.Job ?? JobOf(command, entry);
        jobs.TryGet(id, out var before);
        var verdict = jobs.Apply(entry.Group, entry.Op, entry.Stamp, command);
        jobs.TryGet(id, out var after);
        if (!replicas.Leads(entry.Group))
        {
            if (IsFirstToApply(entry)) TellEnd(command, verdict, before, after, turn);
            return;
        }

        Conclude(id, command, verdict, before, turn);
        TellEnd(command, verdict, before, after, turn);
        if (!ReferenceEquals(before, after)) works.NoteEntry(id, after);
        if ((before ?? after)?.Key is { } key) keyed.Follow(key, after, command, verdict, turn);
        if (after is { IsEnded: true } || jobs.ArchiveOf(id.Group) is null)
            archive.Moves.Follow(id.Group, turn.Now);
        if (after is null) slots.Forget(id);
        else if (slot is { } changed && !after.IsEnded)
        {
            deadlines.FollowDeadline(after, turn.Now);
            slots.Drive(new SlotPlace(id, changed.Slot), turn);
        }
        else slots.Resume(after, turn);
    }

    /// <summary>Whether no earlier leader has applied this entry, as far as this gate can know: it was
    /// committed in this gate's own view. False for a gate that keeps the group alone, because it was always
    /// the leader.</summary>
    private bool IsFirstToApply(LogEntry entry) =>
        replicas.LeaderOf(entry.Group) == self
        && topology.ReplicasOfGroup(entry.Group).Count > 1
        && !replicas.WasCommittedBefore(entry.Group, entry.Op);

    /// <summary>The job of an entry that is not about a slot.</summary>
    private static JobId JobOf(JobCommand command, LogEntry entry) => command switch
    {
        JobCommand.JobCreated => new JobId(entry.Group, entry.Op),
        JobCommand.CancelRequested cancel => cancel.Job,
        JobCommand.DeadlineReached deadline => deadline.Job,
        JobCommand.JobUnplaceable unplaceable => unplaceable.Job,
        JobCommand.JobWithdrawn withdrawn => withdrawn.Job,
        _ => throw new UnreachableException($"unhandled {command}"),
    };

    private static SlotKey? SlotOf(JobCommand command) => command switch
    {
        JobCommand.SlotAssigned assigned => assigned.Slot,
        JobCommand.SlotWaiting waiting => waiting.Slot,
        JobCommand.SlotMoved moved => moved.Slot,
        JobCommand.SlotStarting starting => starting.Slot,
        JobCommand.SlotReleased released => released.Slot,
        JobCommand.SlotReported reported => reported.Slot,
        JobCommand.RetryCounted counted => counted.Attempt.Slot,
        JobCommand.BudgetShare share => share.Slot,
        _ => null,
    };

    /// <summary>An entry was committed: whoever proposed it stops waiting for it, whatever its
    /// verdict.</summary>
    private void Conclude(JobId id, JobCommand command, JobVerdict verdict, LedgerJob? before, Turn turn)
    {
        switch (command)
        {
            case JobCommand.JobCreated { Reserved: not null } created:
                keyed.Conclude(id, created, verdict, turn);
                break;
            case JobCommand.JobCreated created:
                submissions.Conclude(id, created, verdict, turn);
                break;
            case JobCommand.SlotAssigned assigned:
                if (verdict == JobVerdict.Applied)
                    turn.Tell(new TelemetryEvent.SlotAssigned(assigned.Slot, assigned.Datacenter));
                works.EndProposal(assigned.Slot);
                break;
            case JobCommand.SlotWaiting or JobCommand.SlotStarting:
                works.EndProposal(SlotOf(command)!.Value);
                break;
            case JobCommand.SlotMoved moved:
                moves.ConcludeMove(moved, verdict, before, turn);
                break;
            case JobCommand.SlotReleased released:
                slots.ConcludeRelease(released, verdict, before, turn);
                break;
            case JobCommand.SlotReported reported:
                reports.ConcludeReport(reported, verdict, before, turn);
                break;
            case JobCommand.RetryCounted counted:
                reports.ConcludeRetry(counted.Attempt, turn);
                break;
            case JobCommand.CancelRequested:
                requests.ConcludeCancel(id, turn);
                break;
            case JobCommand.DeadlineReached:
                if (works.Find(id) is { } late) late.IsDeadlineProposed = false;
                break;
            case JobCommand.JobUnplaceable:
                if (works.Find(id) is { } unplaceable) unplaceable.IsUnplaceableProposed = false;
                break;
            case JobCommand.JobWithdrawn:
                if (works.Find(id) is { } withdrawn) withdrawn.IsWithdrawProposed = false;
                break;
            case JobCommand.BudgetShare:
                break;
            default:
                throw new UnreachableException($"unhandled {command}");
        }
    }

    /// <summary>Reports the jobs that the entry is about to delete.</summary>
    private void TellExpiry(LogEntry entry, JobCommand.JobsExpired limits, Turn turn)
    {
        if (!(replicas.Leads(entry.Group) || IsFirstToApply(entry))) return;
        var (byAge, bySize) = jobs.CountExpiring(entry.Group, limits, entry.Stamp);
        if (byAge > 0) turn.Tell(new TelemetryEvent.JobsExpiredByAge(entry.Group, byAge, limits.Retention));
        if (bySize > 0) turn.Tell(new TelemetryEvent.JobsExpiredBySize(entry.Group, bySize));
    }

    /// <summary>Reports the end of a job, and results that came after it.</summary>
    private void TellEnd(
        JobCommand command, JobVerdict verdict, LedgerJob? before, LedgerJob? after, Turn turn)
    {
        if (before?.IsEnded != true && after is { IsEnded: true })
        {
            turn.Tell(new TelemetryEvent.JobEnded(after.Id, after.State, after.Reason));
            LearnFromEnd(after, isTimeout: command is JobCommand.DeadlineReached, turn.Now);
            if (after.BestEffort.Enabled && after.Completion != CompletionReason.Waiting)
                turn.Tell(new TelemetryEvent.BestEffortCompleted(
                    after.Id, after.Completion, after.State == JobState.Completed,
                    after.BestEffort.Completed, after.Slots.Count));
        }

        if (JobLedger.IsTooLarge(after) && !JobLedger.IsTooLarge(before))
            turn.Tell(new TelemetryEvent.ResultTooLarge(after!.Id, after.Bytes, JobLedger.ArchivedBytesMax));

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

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Ends a job that is complete, cancelled or out of time, once its <c>after</c> steps are
/// over.</summary>
internal sealed class JobCompletion(SpecCache specs)
{
    public JobVerdict OnCancelRequested(JobCommand.CancelRequested cancel, GroupEntry entry)
    {
        if (!entry.Group.TryGet(cancel.Job, out var job)) return JobVerdict.UnknownJob;
        var isOver = job.IsEnded || job.CancelledAt is not null || job.Once?.Verdict is not null;
        if (isOver && cancel.EndsSearch && job.CancelledBy is null)
        {
            entry.Group.Put(job with { CancelledBy = cancel.By, ChangedOp = entry.Op });
            return JobVerdict.Applied;
        }

        if (isOver) return job.CancelledAt is null ? JobVerdict.Late : JobVerdict.Duplicate;

        // The earlier cluster may have ended the job and cleaned up.
        if (cancel.SkipsAfter && job is { IsHeld: true, OwesAfter: true })
            job = BeforeAfterSteps.WithoutAfter(job, job.Once, JobReasons.Restored, entry);
        Settle(
            job.In(JobState.Cancelling, job.Reason, entry.Stamp) with
            {
                CancelledAt = entry.Stamp,
                IsHeld = false,
                Crossed = cancel.Crossed,
                CancelledBy = cancel.By,
                ChangedOp = entry.Op,
            },
            entry, isDeadlineReached: false);
        if (job.Once?.Child is { } child) OnCancelRequested(new JobCommand.CancelRequested(child), entry);
        return JobVerdict.Applied;
    }

    public JobVerdict OnDeadlineReached(JobCommand.DeadlineReached deadline, GroupEntry entry)
    {
        if (!entry.Group.TryGet(deadline.Job, out var job)) return JobVerdict.UnknownJob;
        if (job.IsEnded) return JobVerdict.Late;
        // A child has its own deadline.
        if (job.Once?.Child is not null) return JobVerdict.Conflict;

        Settle(job with { ChangedOp = entry.Op }, entry, isDeadlineReached: true, deadline.Waiting);
        Invariant.Holds(!entry.Group.TryGet(job.Id, out var after) || after.IsEnded || after.AwaitsAfter);
        return JobVerdict.Applied;
    }

    public JobVerdict OnJobUnplaceable(JobCommand.JobUnplaceable unplaceable, GroupEntry entry)
    {
        if (!entry.Group.TryGet(unplaceable.Job, out var job)) return JobVerdict.UnknownJob;
        if (job.IsEnded) return JobVerdict.Late;
        if (unplaceable.IsInternalError) return EndBroken(job, unplaceable.Reason, entry);
        if (job.IsCancelling) return JobVerdict.Cancelling;
        if (job.Slots.Any(slot => slot.Stage > SlotStage.Assigned)) return JobVerdict.Conflict;
        if (job.Once?.Child is not null) return JobVerdict.Conflict;

        EndLoad(job, JobState.Failed, JobLimits.Clip(unplaceable.Reason), entry);
        return JobVerdict.Applied;
    }

    /// <summary>Stores a changed job, and ends it if it is now complete.</summary>
    public void Settle(
        LedgerJob job, GroupEntry entry, bool isDeadlineReached, IReadOnlyList<string>? waiting = null)
    {
        if (job.IsCancelling)
        {
            SettleCancelled(job, entry, isDeadlineReached);
            return;
        }

        var check = job.BestEffort.CheckCompletion(isDeadlineReached);
        if (check.IsComplete)
            EndLoad(
                job with { Completion = check.Reason },
                check.IsSuccess ? JobState.Completed : JobState.Failed,
                JobReasons.Of(job, check, waiting ?? []),
                entry);
        else
            entry.Group.Put(job);
    }

    public void End(LedgerJob job, JobState state, string reason, GroupEntry entry)
    {
        Invariant.Holds(!job.IsEnded);
        if (job.Parent is not null)
        {
            EndChild(job, entry.Group.Jobs[job.Parent.Value], reason, entry);
            return;
        }

        job = WithoutSecrets(BeforeAfterSteps.Ended(job, ref reason, entry));
        entry.Group.PutEnded(job.In(state, reason, entry.Stamp) with
        {
            Ended = entry.Stamp,
            IsHeld = false,
            ChangedOp = entry.Op,
        });
    }

    /// <summary>Nothing more of the job runs, because it may stop the next node.</summary>
    private JobVerdict EndBroken(LedgerJob job, string reason, GroupEntry entry)
    {
        if (job.Once is { Child: { } child } once)
        {
            entry.Group.Remove(child);
            var stopped = new BeforeAfterStatus(BeforeAfterState.Failed, "the job ended; some may have run");
            job = job.With(once.With(stopped, child: null), entry.Op);
        }

        if (job.OwesAfter)
            job = BeforeAfterSteps.WithoutAfter(job, job.Once, "the job met an internal error", entry);
        End(job with { IsBroken = true }, JobState.Failed, reason, entry);
        return JobVerdict.Applied;
    }

    private void SettleCancelled(LedgerJob job, GroupEntry entry, bool isDeadlineReached)
    {
        var open = job.Slots.Where(slot => slot.IsOpen).Select(slot => slot.Datacenter).ToList();
        var why = job.Crossed ?? "cancelled on request";
        if (job.OwesAfter || job.Once?.Child is not null)
            SettleOnce(job, job.Once, open, entry, isDeadlineReached);
        else if (job.Once?.Verdict is { } verdict)
            End(job, verdict.State, verdict.Reason, entry);
        else if (open.Count == 0)
            End(job, JobState.Cancelled, why, entry);
        else if (isDeadlineReached)
            End(job, JobState.Cancelled,
                $"{why}; {string.Join(", ", open)} did not confirm it", entry);
        else
            entry.Group.Put(job with { Reason = JobReasons.WaitingFor(open) });
    }

    /// <summary>Ends a job whose load is over, unless its <c>after</c> steps must run first. Then it stops
    /// its open slots as a cancelled job does.</summary>
    private void EndLoad(LedgerJob job, JobState state, string reason, GroupEntry entry)
    {
        if (!job.OwesAfter)
        {
            End(job, state, reason, entry);
            return;
        }

        var unreported = job.Slots.Where(slot => slot.Outcome is null).Select(slot => slot.Slot);
        var verdict = new LoadVerdict(state, JobLimits.Clip(reason), [.. unreported]);
        var once = job.Once with { Verdict = verdict };
        Settle(job.With(once, entry.Op).In(JobState.Cancelling, reason, entry.Stamp), entry, false);
    }

    /// <summary>Settles a stopping job that has steps to run or to wait for.</summary>
    /// <param name="open">The datacenters that have not stopped.</param>
    private void SettleOnce(
        LedgerJob job, LedgerBeforeAfter once, List<string> open, GroupEntry entry, bool isDeadlineReached)
    {
        var unconfirmed = $"{string.Join(", ", open)} did not confirm the end of the load";
        if (once.Child is not null && job.AwaitsBefore)
            entry.Group.Put(job with { Reason = "waiting for its before steps to stop" });
        else if (once.Child is not null || open.Count == 0)
            entry.Group.Put(job with { Reason = JobReasons.AfterRuns });
        else if (!isDeadlineReached)
            entry.Group.Put(job with { Reason = JobReasons.WaitingFor(open) });
        else
            Settle(BeforeAfterSteps.WithoutAfter(job, once, unconfirmed, entry), entry, true);
    }

    /// <summary>Drops a child, and gives its result to the parent.</summary>
    private void EndChild(LedgerJob child, LedgerJob parent, string reason, GroupEntry entry)
    {
        Invariant.Holds(parent.Once is not null);
        entry.Group.Remove(child.Id);
        var (status, given) = BeforeAfterSteps.ResultOf(child, reason, parent.AwaitsBefore);
        var once = parent.Once.With(status, child: null);
        if (!parent.AwaitsBefore)
        {
            Settle(parent.With(once, entry.Op), entry, isDeadlineReached: true);
            return;
        }

        var hasSucceeded = status.State == BeforeAfterState.Completed;
        parent = parent.With(once with { Given = given, HasBegun = hasSucceeded }, entry.Op);
        if (parent.IsCancelling) Settle(parent, entry, isDeadlineReached: false);
        else if (hasSucceeded)
            entry.Group.Put(parent with { Reason = JobReasons.Unplaced, ResumedAt = entry.Stamp });
        else End(parent, JobState.Failed, $"its before steps failed: {status.Reason}", entry);
    }

    // Snapshots and archive files are made of what stays here.
    private LedgerJob WithoutSecrets(LedgerJob job)
    {
        if (!JobSecrets.AreIn(job.Spec)) return job;
        var erased = specs.Store(JobSecrets.Erased(job.Spec));
        var saved = job.Stored.Bytes.Length - erased.Bytes.Length;
        return job with { Stored = erased, Bytes = job.Bytes - saved };
    }
}

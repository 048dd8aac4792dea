using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Holds the open jobs of a restored cluster. A backup cannot know which of them were cancelled or
/// have ended since.</summary>
internal sealed class JobHolds(JobCompletion completion)
{
    public JobVerdict OnJobHeld(JobCommand.JobHeld held, GroupEntry entry)
    {
        if (!entry.Group.TryGet(held.Job, out var job)) return JobVerdict.UnknownJob;
        if (job.IsEnded) return JobVerdict.Late;
        if (job.IsHeld) return JobVerdict.Duplicate;
        // Its parent's entry drops it.
        if (job.Parent is not null) return JobVerdict.Conflict;

        // Otherwise the job would be withdrawn because no datacenter takes it.
        if (entry.Group.IsKeyPending(job)) entry.Group.CommitKey(job, entry.Stamp);
        job = WithOnceHeld(job, entry) with { IsRestored = true, ChangedOp = entry.Op };
        foreach (var slot in job.Slots.Where(slot => slot.IsOpen))
            job = job.With(slot.In(SlotStage.Unassigned, entry.Stamp) with { Datacenter = "" }, entry.Op);
        if (job.IsCancelling) completion.Settle(job, entry, isDeadlineReached: false);
        else entry.Group.Put(Held(job, entry));
        return JobVerdict.Applied;
    }

    public static JobVerdict OnJobResumed(JobCommand.JobResumed resumed, GroupEntry entry)
    {
        if (!entry.Group.TryGet(resumed.Job, out var job)) return JobVerdict.UnknownJob;
        if (!job.IsHeld) return JobVerdict.Duplicate;

        job = job with { IsHeld = false, ResumedAt = entry.Stamp };
        entry.Group.Put(job with { Reason = JobReasons.Unplaced, ChangedOp = entry.Op });
        return JobVerdict.Applied;
    }

    private static LedgerJob Held(LedgerJob job, GroupEntry entry)
    {
        var state = job.Slots.Any(slot => slot.Outcome is not null) ? job.State : JobState.Accepted;
        var reason = $"held after a restore; use 'hyperscale resume {job.Id}' to run it, or cancel it";
        return job.In(state, reason, entry.Stamp) with { IsHeld = true };
    }

    /// <summary>A backup cannot know how far a child has come since. So <c>before</c> waits for the operator
    /// and runs again, and a job that was stopping sends nothing more.</summary>
    private static LedgerJob WithOnceHeld(LedgerJob job, GroupEntry entry)
    {
        if (job.Once is { Child: { } child } once)
        {
            entry.Group.Remove(child);
            job = job.With(once.With(BeforeAfterStatus.Waiting, child: null), entry.Op);
        }

        return job.AwaitsAfter
            ? BeforeAfterSteps.WithoutAfter(job, job.Once, JobReasons.Restored, entry)
            : job;
    }
}

using Hyperscale.Det.Idempotency;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Ledgers.Gate;

/// <content>Holds the open jobs of a restored cluster. A backup cannot know which of them were cancelled or
/// have ended since.</content>
public sealed partial class JobLedger
{
    private JobVerdict OnJobHeld(JobCommand.JobHeld held, Position entry)
    {
        if (!TryGet(held.Job, entry, out var job)) return JobVerdict.UnknownJob;
        if (job.IsEnded) return JobVerdict.Late;
        if (job.IsHeld) return JobVerdict.Duplicate;
        // Its parent's entry drops it.
        if (job.Parent is not null) return JobVerdict.Conflict;

        // Otherwise the job would be withdrawn because no datacenter takes it.
        var keys = _groups[entry.Group].Keys;
        if (job.Key is { } key && keys.Look(key).Entry!.Status == IdempotencyStatus.Pending)
            keys.Commit(new IdempotencyCommittedEvent(key, job.Id), entry.Stamp);
        job = WithOnceHeld(job, entry) with { IsRestored = true, ChangedOp = entry.Op };
        foreach (var slot in job.Slots.Where(slot => slot.IsOpen))
            job = job.With(slot.In(SlotStage.Unassigned, entry.Stamp) with { Datacenter = "" }, entry.Op);
        if (job.IsCancelling) Settle(job, entry, isDeadlineReached: false);
        else Put(Held(job, entry));
        return JobVerdict.Applied;
    }

    private JobVerdict OnJobResumed(JobCommand.JobResumed resumed, Position entry)
    {
        if (!TryGet(resumed.Job, entry, out var job)) return JobVerdict.UnknownJob;
        if (!job.IsHeld) return JobVerdict.Duplicate;

        Put(job with { IsHeld = false, ResumedAt = entry.Stamp, Reason = Unplaced, ChangedOp = entry.Op });
        return JobVerdict.Applied;
    }

    private static LedgerJob Held(LedgerJob job, Position entry)
    {
        var state = job.Slots.Any(slot => slot.Outcome is not null) ? job.State : JobState.Accepted;
        var reason = $"held after a restore; use 'hyperscale resume {job.Id}' to run it, or cancel it";
        return job.In(state, reason, entry.Stamp) with { IsHeld = true };
    }
}

using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Takes a slot from one <see cref="SlotStage"/> to the next.</summary>
internal sealed class SlotTransitions(JobCompletion completion)
{
    public static JobVerdict OnSlotAssigned(JobCommand.SlotAssigned assigned, GroupEntry entry)
    {
        var key = assigned.Slot;
        if (!entry.Group.TryLocate(key, out var job, out var slot, out var fault)) return fault;
        if (key.Epoch == slot.Epoch && slot.Stage == SlotStage.Unassigned) return JobVerdict.Stale;
        if (key.Epoch == slot.Epoch)
            return slot.Datacenter == assigned.Datacenter ? JobVerdict.Duplicate : JobVerdict.Conflict;
        if (job.IsEnded) return JobVerdict.Late;
        if (job.IsCancelling) return JobVerdict.Cancelling;
        if (job.IsHeld || job.AwaitsBefore) return JobVerdict.Conflict;
        // The slot must be free first, or two datacenters could run it.
        if (key.Epoch != slot.Epoch + 1 || slot.Stage != SlotStage.Unassigned) return JobVerdict.Conflict;
        if (key.Epoch > JobLimits.EpochMax || assigned.Datacenter.Length == 0) return JobVerdict.Conflict;
        if (job.RivalsOf(slot).Any(one => one.Datacenter == assigned.Datacenter)) return JobVerdict.Conflict;

        if (assigned.Notes.Count > 0) job = WithNotes(job, assigned.Notes);
        entry.Group.Put(job.With(slot.For(assigned.Datacenter, key.Epoch, entry.Stamp), entry.Op));
        return JobVerdict.Applied;
    }

    public static JobVerdict OnSlotWaiting(JobCommand.SlotWaiting waiting, GroupEntry entry)
    {
        if (!TryLocateReserved(waiting.Slot, entry, out var job, out _, out var fault)) return fault;
        if (!entry.Group.IsKeyPending(job)) return JobVerdict.Duplicate;

        // The job has its place in a queue, so the client gets its answer now.
        entry.Group.CommitKey(job, entry.Stamp);
        entry.Group.Put(job with { ChangedOp = entry.Op });
        return JobVerdict.Applied;
    }

    public static JobVerdict OnSlotMoved(JobCommand.SlotMoved moved, GroupEntry entry)
    {
        if (!TryLocateReserved(moved.Slot, entry, out var job, out var slot, out var fault)) return fault;
        if (slot.Epoch >= JobLimits.EpochMax || moved.Datacenter.Length == 0) return JobVerdict.Conflict;
        if (job.RivalsOf(slot).Any(one => one.Datacenter == moved.Datacenter)) return JobVerdict.Conflict;

        if (moved.Note is { } note) job = WithNotes(job, [note]);
        entry.Group.Put(job.With(slot.For(moved.Datacenter, slot.Epoch + 1, entry.Stamp), entry.Op));
        return JobVerdict.Applied;
    }

    public static JobVerdict OnSlotStarting(JobCommand.SlotStarting starting, GroupEntry entry)
    {
        if (!TryLocateReserved(starting.Slot, entry, out var job, out var slot, out var fault)) return fault;

        if (job.Once is { HasBegun: false } once) job = job.With(once with { HasBegun = true }, entry.Op);
        entry.Group.Put(job.With(slot.In(SlotStage.Starting, entry.Stamp), entry.Op)
            .In(JobState.Running, "running", entry.Stamp));
        // The datacenter holds the cores, so the client gets its answer now.
        entry.Group.CommitKey(job, entry.Stamp);
        return JobVerdict.Applied;
    }

    public JobVerdict OnSlotReleased(JobCommand.SlotReleased released, GroupEntry entry)
    {
        if (!entry.Group.TryLocate(released.Slot, out var job, out var slot, out var fault)) return fault;
        if (released.Slot.Epoch > slot.Epoch) return JobVerdict.Conflict;
        if (slot.Stage == SlotStage.Unassigned) return JobVerdict.Duplicate;
        if (!slot.IsOpen) return JobVerdict.Conflict;
        if (job.IsEnded) return CloseLate(job, slot, entry);

        var refusal = new SlotRefusal(slot.Datacenter, JobLimits.Clip(released.Reason));
        var freed = slot.In(SlotStage.Unassigned, entry.Stamp) with
        {
            Datacenter = "",
            Refusals = [.. slot.Refusals.Where(old => old.Datacenter != slot.Datacenter), refusal],
        };
        completion.Settle(job.With(freed, entry.Op), entry, isDeadlineReached: false);
        return JobVerdict.Applied;
    }

    public JobVerdict OnSlotReported(JobCommand.SlotReported reported, GroupEntry entry)
    {
        if (!entry.Group.TryLocate(reported.Slot, out var job, out var slot, out var fault)) return fault;
        if (reported.Slot.Epoch > slot.Epoch) return JobVerdict.Conflict;
        if (slot.Stage == SlotStage.Unassigned) return JobVerdict.Stale;
        if (slot.Stage == SlotStage.Lost) return LostSlots.OnReported(job, slot, reported.Outcome, entry);
        if (!slot.IsOpen) return JobVerdict.Duplicate;
        job = job with { Retries = job.Retries.WithoutUnused(slot.Slot, reported.Outcome.RetriesGranted) };
        if (reported.SharedWith.Count > 0 && !job.IsEnded)
            job = job with { SharedWith = OtherJob.Merge(job.SharedWith, reported.SharedWith) };
        if (job.IsEnded && (IsMergedLate(job, reported.Outcome) || JoinsCancelled(job, reported)))
            return MergeLate(job, slot, reported.Outcome, entry);
        if (job.IsEnded)
        {
            entry.Group.LateOutcomes++;
            return CloseLate(job, slot, entry);
        }

        // A datacenter that was never told to start can only give the slot up.
        if (slot.Stage == SlotStage.Assigned && !job.IsCancelling) return JobVerdict.Conflict;

        completion.Settle(WithOutcome(job, slot, reported.Outcome, entry), entry, isDeadlineReached: false);
        return JobVerdict.Applied;
    }

    /// <summary>Finds a slot that was never started; false, with a fault, for any other.</summary>
    private static bool TryLocateReserved(
        SlotKey key, GroupEntry entry, [NotNullWhen(true)] out LedgerJob? job,
        [NotNullWhen(true)] out LedgerSlot? slot, out JobVerdict fault)
    {
        if (!entry.Group.TryLocate(key, out job, out slot, out fault)) return false;
        if (WhyNotReserved(key, job, slot) is not { } verdict) return true;
        fault = verdict;
        return false;
    }

    private static JobVerdict? WhyNotReserved(SlotKey key, LedgerJob job, LedgerSlot slot)
    {
        if (key.Epoch > slot.Epoch) return JobVerdict.Conflict;
        if (slot.Stage == SlotStage.Unassigned) return JobVerdict.Stale;
        if (slot.Stage != SlotStage.Assigned) return JobVerdict.Duplicate;
        if (job.IsEnded) return JobVerdict.Late;
        return job.IsCancelling ? JobVerdict.Cancelling : null;
    }

    /// <summary>A datacenter answered after the job's end. Its result is not merged, and the slot is
    /// closed.</summary>
    private static JobVerdict CloseLate(LedgerJob job, LedgerSlot slot, GroupEntry entry)
    {
        var kept = job.GetKeptNumbers(slot).Count > 0 ? slot.Saved : null;
        entry.Group.Put(job.With(slot.In(SlotStage.Closed, entry.Stamp) with { Saved = kept }, entry.Op));
        return JobVerdict.Late;
    }

    // A datacenter that confirms a cancellation has no result.
    private static bool IsMergedLate(LedgerJob job, SlotOutcome outcome) =>
        outcome.State != SlotState.Cancelled
        && BestEffortState.MergesLate(job.Terms.LateResults, job.Completion);

    /// <summary>The target has seen the load of a datacenter that heard of the cancellation late. Its numbers
    /// cannot change the conclusion.</summary>
    private static bool JoinsCancelled(LedgerJob job, JobCommand.SlotReported reported) =>
        job.IsBroken || (reported.JoinsCancelled && job.State == JobState.Cancelled);

    private static JobVerdict MergeLate(LedgerJob job, LedgerSlot slot, SlotOutcome outcome, GroupEntry entry)
    {
        entry.Group.LateOutcomes++;
        entry.Group.Put(WithOutcome(job, slot, outcome, entry));
        return JobVerdict.Late;
    }

    private static LedgerJob WithOutcome(
        LedgerJob job, LedgerSlot slot, SlotOutcome outcome, GroupEntry entry) =>
        job.With(slot.Ended(SlotStage.Reported, outcome, job, entry.Stamp), entry.Op);

    private static LedgerJob WithNotes(LedgerJob job, IReadOnlyList<DecisionNote> notes) =>
        job with { Notes = [.. job.Notes.Concat(notes).TakeLast(DecisionNote.StoredMax)] };
}

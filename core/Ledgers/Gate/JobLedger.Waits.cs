using Hyperscale.Det.Idempotency;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Ledgers.Gate;

/// <content>Slots that are reserved and wait for cores.</content>
public sealed partial class JobLedger
{
    private JobVerdict OnSlotWaiting(JobCommand.SlotWaiting waiting, Position entry)
    {
        if (LocateReserved(waiting.Slot, entry, out var job, out _) is { } fault) return fault;
        if (job.Key is not { } key) return JobVerdict.Duplicate;
        var keys = _groups[entry.Group].Keys;
        if (keys.Look(key).Entry!.Status != IdempotencyStatus.Pending) return JobVerdict.Duplicate;

        // The job has its place in a queue, so the client gets its answer now.
        keys.Commit(new IdempotencyCommittedEvent(key, job.Id), entry.Stamp);
        Put(job with { ChangedOp = entry.Op });
        return JobVerdict.Applied;
    }

    private JobVerdict OnSlotMoved(JobCommand.SlotMoved moved, Position entry)
    {
        if (LocateReserved(moved.Slot, entry, out var job, out var slot) is { } fault) return fault;
        if (slot.Epoch >= JobLimits.EpochMax || moved.Datacenter.Length == 0) return JobVerdict.Conflict;
        if (job.Slots.Any(other => other.Datacenter == moved.Datacenter)) return JobVerdict.Conflict;

        Put(job.With(slot.For(moved.Datacenter, slot.Epoch + 1, entry.Stamp), entry.Op));
        return JobVerdict.Applied;
    }

    /// <summary>Finds a slot that was never started; returns a verdict for any other.</summary>
    private JobVerdict? LocateReserved(SlotKey key, Position entry, out LedgerJob job, out LedgerSlot slot)
    {
        if (Locate(key, entry, out job, out slot) is { } fault) return fault;
        if (key.Epoch > slot.Epoch) return JobVerdict.Conflict;
        if (slot.Stage == SlotStage.Unassigned) return JobVerdict.Stale;
        if (slot.Stage != SlotStage.Assigned) return JobVerdict.Duplicate;
        if (job.IsEnded) return JobVerdict.Late;
        return job.IsCancelling ? JobVerdict.Cancelling : null;
    }
}

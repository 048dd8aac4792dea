using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Entries about a slot that runs.</summary>
internal static class RunningSlots
{
    public static JobVerdict OnRetryCounted(JobCommand.RetryCounted counted, GroupEntry entry)
    {
        var next = counted.Attempt;
        if (Locate(next.Slot, entry, out var job, out _) is { } fault) return fault;
        if (next.Workflow < 0 || next.Workflow >= job.Spec.Workflows.Count) return JobVerdict.Conflict;
        var decision = job.Retries.Decide(next);
        if (decision == RetryDecision.Granted) return JobVerdict.Duplicate;
        if (decision is not null) return JobVerdict.Conflict;

        entry.Group.Put(job with { Retries = job.Retries.Count(next), ChangedOp = entry.Op });
        return JobVerdict.Applied;
    }

    /// <summary>Finds a running slot; returns a verdict for any other.</summary>
    public static JobVerdict? Locate(SlotKey key, GroupEntry entry, out LedgerJob job, out LedgerSlot slot)
    {
        if (entry.Group.Locate(key, out job, out slot) is { } fault) return fault;
        if (key.Epoch > slot.Epoch) return JobVerdict.Conflict;
        if (job.IsEnded) return JobVerdict.Late;
        if (job.IsCancelling) return JobVerdict.Cancelling;
        return slot.Stage == SlotStage.Starting ? null : JobVerdict.Conflict;
    }
}

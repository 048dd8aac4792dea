using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Entries about a slot that runs.</summary>
internal static class RunningSlots
{
    public static JobVerdict OnRetryCounted(JobCommand.RetryCounted counted, GroupEntry entry)
    {
        var next = counted.Attempt;
        if (!TryLocate(next.Slot, entry, out var job, out _, out var fault)) return fault;
        if (next.Workflow < 0 || next.Workflow >= job.Spec.Workflows.Count) return JobVerdict.Conflict;
        var decision = job.Retries.Decide(next);
        if (decision == RetryDecision.Granted) return JobVerdict.Duplicate;
        if (decision is not null) return JobVerdict.Conflict;

        entry.Group.Put(job with { Retries = job.Retries.Count(next), ChangedOp = entry.Op });
        return JobVerdict.Applied;
    }

    /// <summary>Finds a running slot; false, with a fault, for any other.</summary>
    public static bool TryLocate(
        SlotKey key, GroupEntry entry, [NotNullWhen(true)] out LedgerJob? job,
        [NotNullWhen(true)] out LedgerSlot? slot, out JobVerdict fault)
    {
        if (!entry.Group.TryLocate(key, out job, out slot, out fault)) return false;
        if (WhyNotRunning(key, job, slot) is not { } verdict) return true;
        fault = verdict;
        return false;
    }

    private static JobVerdict? WhyNotRunning(SlotKey key, LedgerJob job, LedgerSlot slot)
    {
        if (key.Epoch > slot.Epoch) return JobVerdict.Conflict;
        if (job.IsEnded) return JobVerdict.Late;
        if (job.IsCancelling) return JobVerdict.Cancelling;
        return slot.Stage == SlotStage.Starting ? null : JobVerdict.Conflict;
    }
}

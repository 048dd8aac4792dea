using Hyperscale.Det.Jobs;
using Hyperscale.Det.Reliability;

namespace Hyperscale.Det.Ledgers.Gate;

/// <content>Counts the retries of a job over all its datacenters.</content>
public sealed partial class JobLedger
{
    private JobVerdict OnRetryCounted(JobCommand.RetryCounted counted, Position entry)
    {
        var next = counted.Attempt;
        if (LocateRunning(next.Slot, entry, out var job, out var slot) is { } fault) return fault;
        if (next.Workflow < 0 || next.Workflow >= job.Spec.Workflows.Count) return JobVerdict.Conflict;
        var decision = job.DecideRetry(next);
        if (decision == RetryDecision.Granted) return JobVerdict.Duplicate;
        if (decision is not null) return JobVerdict.Conflict;

        Put(job.With(slot with { Share = slot.Share + 1 }, entry.Op) with
        {
            Retries =
            [
                .. job.Retries.Where(known => known.Slot != next.Slot || known.Workflow != next.Workflow),
                next,
            ],
        });
        return JobVerdict.Applied;
    }

    /// <summary>Finds a running slot; returns a verdict for any other.</summary>
    private JobVerdict? LocateRunning(SlotKey key, Position entry, out LedgerJob job, out LedgerSlot slot)
    {
        if (Locate(key, entry, out job, out slot) is { } fault) return fault;
        if (key.Epoch > slot.Epoch) return JobVerdict.Conflict;
        if (job.IsEnded) return JobVerdict.Late;
        if (job.IsCancelling) return JobVerdict.Cancelling;
        return slot.Stage == SlotStage.Starting ? null : JobVerdict.Conflict;
    }
}

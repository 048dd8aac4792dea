using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>The status of a job, for clients and for lists. It is a function of the ledger's job and, while
/// that is open, of live facts. So that of an ended job changes only if the ledger takes a late result.
/// </summary>
internal static class JobStatuses
{
    /// <param name="live">Null for an ended job.</param>
    public static JobStatus Create(LedgerJob job, LiveFacts? live)
    {
        Invariant.Holds(job.IsEnded == (live is null));
        var after = CreateStepsStatus(job.Once?.After, live);
        var waitsForAfter =
            after?.State == BeforeAfterState.Waiting && job.Once?.After?.State == BeforeAfterState.Running;
        return new JobStatus(
            job.Id,
            job.Spec,
            job.ShownState,
            waitsForAfter ? "waiting to run its after steps" : job.Reason,
            live?.Revision ?? ToRevision(HashStored(job)),
            job.Submitted,
            job.Ended,
            [.. job.Slots.Select(slot => SlotStatuses.Create(job, slot, live))])
        {
            Since = job.Since,
            Owner = job.Owner,
            IsRestored = job.IsRestored,
            IsHeld = job.IsHeld,
            MaxMissingLoad = job.Terms.MaxMissingLoad,
            Verdict = job.Verdict,
            IsFromBeforeUpgrade = job is { IsEnded: true, Verdict: null, AwaitsVerdict: false },
            IsAborted = job.Crossed is not null,
            CancelledBy = job.CancelledBy,
            SharedWith = live?.SharedWith ?? job.SharedWith,
            Before = CreateStepsStatus(job.Once?.Before, live),
            After = after,
            Decisions = ListDecisions(job, live),
            Slo = live?.Slo ?? [],
        };
    }

    /// <summary>The retries that a slot has used. Unless it has reported its result itself, all that the
    /// gates have granted count.</summary>
    public static int CountRetries(LedgerJob job, LedgerSlot slot, LiveFacts? live)
    {
        var share = job.Retries.ShareOf(slot.Slot);
        var told = slot.Outcome?.RetriesGranted
            ?? live?.Slots[slot.Slot].Workflows.Sum(one => one.RetriesGranted)
            ?? 0;
        var granted = slot.Stage switch
        {
            SlotStage.Reported => told,
            // A slot that was closed after its job's end keeps only the part of its share that it used.
            SlotStage.Closed => share,
            _ => Math.Max(told, job.Retries.CountedIn(slot.Slot)),
        };
        // Another slot has its part now, and that move took one.
        if (job.Parts.All(one => one.Slot != slot.Slot)) granted++;
        return Math.Min(granted, share);
    }

    /// <summary>The ledger's part of the job's revision.</summary>
    public static Fingerprint HashStored(LedgerJob job)
    {
        var hash = default(Fingerprint);
        job.Id.AddTo(ref hash);
        hash.Add(job.ChangedOp);
        return hash;
    }

    /// <summary>A revision has 52 bits, so that every JSON reader keeps it exactly.</summary>
    public static long ToRevision(Fingerprint hash) => (long)(hash.Value >> 12);

    /// <summary>Steps that run are as far as the job's child is.</summary>
    private static BeforeAfterStatus? CreateStepsStatus(BeforeAfterStatus? steps, LiveFacts? live)
    {
        if (steps?.State != BeforeAfterState.Running || live?.Child is not var (child, ofChild)) return steps;
        var slot = child.Slots[0];
        var isRunning = SlotStatuses.GetPhase(child, slot, ofChild) == SlotPhase.Running;
        var state = isRunning ? BeforeAfterState.Running : BeforeAfterState.Waiting;
        return new BeforeAfterStatus(state, JobLimits.Clip(SlotStatuses.Explain(child, slot, ofChild) ?? ""))
        {
            Datacenter = slot.Datacenter.Length > 0 ? slot.Datacenter : null,
        };
    }

    private static List<DecisionNote> ListDecisions(LedgerJob job, LiveFacts? live)
    {
        List<DecisionNote> notes = [.. job.Notes];
        var refused = job.Slots.FirstOrDefault(slot =>
            slot is { Datacenter.Length: > 0, Refusals: [var first, ..] }
            && first.Datacenter != slot.Datacenter);
        if (refused is not null)
            notes.Add(DecisionNote.DescribeFallback(refused.Refusals[0].Datacenter, refused.Datacenter));

        var used = job.Slots.Sum(slot => CountRetries(job, slot, live));
        if (used > 0) notes.Add(new DecisionNote(DecisionNote.Retries, DescribeRetries(job, used)));
        return notes;
    }

    private static string DescribeRetries(LedgerJob job, int used)
    {
        var (all, each) = (job.Terms.RetryBudget, job.Terms.RetryBudgetPerWorkflow);
        var exhausted = job.Slots.SelectMany(slot => slot.Outcome?.Workflows ?? [])
            .FirstOrDefault(result => result.Outcome.IsExhausted);
        if (exhausted is null)
            return $"retries: {used} of {all} used, {all - used} left; a workflow may use {each}";

        var workflow = job.Spec.Workflows[exhausted.Workflow].Name;
        return used >= all
            ? $"retries: {used} of {all} used, which is the job's limit; raise retryBudget"
            : $"retries: workflow {workflow} has used its limit of {each}, "
                + $"and the job {used} of {all}; raise retryBudgetPerWorkflow";
    }
}

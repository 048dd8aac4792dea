using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

// All that the gates' ledger knows about entries of older releases. In data formats 1 and 2, a job's retry
// budget was split evenly among its slots, and further entries moved retries to a slot. Today a datacenter
// asks for each retry. The entry that creates a job is converted when it is decoded. The rest cannot be,
// because its effect depends on what the ledger has left of the budget.

public abstract partial record JobCommand
{
    public sealed partial record JobCreated
    {
        /// <summary>Retries that each slot gets at once. Only old entries have any.</summary>
        public int EvenShare { get; init; }
    }

    /// <summary>Gives a slot retries of the job's budget. Only old logs have it.</summary>
    /// <param name="Revision">The slot's next revision, so that a repeated entry changes nothing.</param>
    public sealed record BudgetShare(
        [Field(1)] SlotKey Slot,
        [Field(2, Min = 1, Max = JobLimits.RetryBudgetMax)] int Amount,
        [Field(3, Min = 1)] long Revision) : JobCommand, IAboutSlot;
}

public sealed partial record LedgerSlot
{
    /// <summary>Counts the <see cref="JobCommand.BudgetShare"/> entries of the slot.</summary>
    public long ShareRevision { get; init; }
}

public static partial class JobCommandCodec
{
    private const int NewMark = 5;

    /// <summary>The terms of a job that was stored without any: its own wishes, and no retries.</summary>
    public static JobTerms TermsOfOld(JobSpec spec)
    {
        var terms = spec.BestEffort is { Enabled: true } effort
            ? new JobTerms(
                0, 0, BestEffortState.MinDcsOf(effort.MinDcs ?? 1, spec.Datacenters.Count), effort.Deadline,
                LateResultPolicy.LogOnly)
            : new JobTerms(0, 0, spec.Datacenters.Count, Deadline: null, LateResultPolicy.LogOnly);
        return terms with { EndsWithoutNumbers = true, IgnoresRejection = true, IsBeforeProofs = true };
    }

    /// <summary>Fills in what an old entry lacks.</summary>
    private static JobCommand.JobCreated CreatedOf(
        JobSpec spec, IdempotencyReservedEvent? reserved, JobTerms? terms, bool isNew)
    {
        terms ??= TermsOfOld(spec);
        return new JobCommand.JobCreated(spec, reserved, terms)
        {
            EvenShare = isNew ? 0 : terms.RetryBudget / Math.Max(1, spec.Datacenters.Count),
        };
    }

    // Every release reads an entry without this flag as an old one.
    private static void MarkIfNew(FieldWriter writer, JobCommand.JobCreated created)
    {
        if (created.EvenShare == 0) writer.Flag(NewMark, true);
    }
}

/// <summary>Gives retries of an old job's budget to its slots.</summary>
internal static class BudgetShares
{
    public static JobVerdict OnBudgetShare(JobCommand.BudgetShare share, GroupEntry entry)
    {
        if (!RunningSlots.TryLocate(share.Slot, entry, out var job, out var slot, out var fault))
            return fault;
        if (share.Revision <= slot.ShareRevision) return JobVerdict.Duplicate;
        if (share.Revision != slot.ShareRevision + 1) return JobVerdict.Conflict;
        if (share.Amount < 1 || share.Amount > job.Retries.Left) return JobVerdict.Conflict;

        job = job with { Retries = job.Retries.Take(slot.Slot, share.Amount) };
        entry.Group.Put(job.With(slot with { ShareRevision = share.Revision }, entry.Op));
        return JobVerdict.Applied;
    }
}

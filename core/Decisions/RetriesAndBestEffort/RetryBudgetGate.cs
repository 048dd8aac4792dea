using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>Grants the retries of a job within its budget, or stops the part if <see cref="RetryOrMove"/>
/// says so (AD-44).</summary>
/// <remarks>A grant leaves only after a committed entry has counted it. Every answer comes from
/// <see cref="CountedRetries"/>, so any later leader gives the same one.</remarks>
[Fingerprinted]
public sealed partial class RetryBudgetGate(IBudgetLedger ledger)
    : IMachine<BudgetInput, BudgetEffect, BudgetVerdict>
{
    // Who asked for the retries whose entries are proposed and not committed.
    private readonly SortedMap<AttemptKey, NodeId> _askers = [];

    /// <summary>It has no timers, because managers ask again.</summary>
    public Instant NextDeadline => Instant.Never;

    /// <summary>Its entries that are not committed yet.</summary>
    public int Proposed => _askers.Count;

    /// <summary>How many entries about the job are proposed and not committed.</summary>
    public int ProposedFor(JobId job) =>
        _askers.Count == 0 ? 0 : _askers.Keys.Count(next => next.Slot.Job == job);

    public BudgetVerdict Step(BudgetInput input, Instant now, Outbox<BudgetEffect> outbox) => input switch
    {
        BudgetInput.Asked asked => OnAsked(asked, outbox),
        BudgetInput.Held held => OnHeld(held, outbox),
        BudgetInput.Committed committed => OnCommitted(committed.Next, outbox),
        BudgetInput.NotProposed refused => Forget(next => next == refused.Next),
        BudgetInput.LeadLost lost => Forget(next => next.Slot.Job.Group == lost.Group),
        _ => throw new UnreachableException($"unhandled {input}"),
    };

    // The first attempt is free.
    public void CheckInvariants() => Invariant.Holds(_askers.Keys.All(next => next.Attempt > 1));

    private BudgetVerdict OnAsked(BudgetInput.Asked asked, Outbox<BudgetEffect> outbox)
    {
        var (manager, next) = asked;
        if (_askers.ContainsKey(next)) return BudgetVerdict.Duplicate;
        if (ledger.RetriesOf(next.Slot.Job) is not { } retries) return BudgetVerdict.Late;

        var decision = retries.Decide(next);
        if (decision == RetryDecision.Granted)
        {
            Answer(manager, next, outbox);
            return BudgetVerdict.Duplicate;
        }

        var isLast = retries.Left - ProposedFor(next.Slot.Job) <= 1;
        if (RetryOrMove.MustStop(asked.Part, isLast)) return StopPart(manager, next.Slot, outbox);
        if (decision is not null) return Answer(manager, next, outbox);
        if (asked.HasNoWorker) return BudgetVerdict.Waiting;

        _askers.Add(next, manager);
        outbox.Emit(new BudgetEffect.ProposeCount(next));
        return BudgetVerdict.Counting;
    }

    private static BudgetVerdict OnHeld(BudgetInput.Held held, Outbox<BudgetEffect> outbox) =>
        RetryOrMove.MustStop(held.Part, wantsLastRetry: false)
            ? StopPart(held.Manager, held.Slot, outbox)
            : BudgetVerdict.Staying;

    private static BudgetVerdict StopPart(NodeId manager, SlotKey slot, Outbox<BudgetEffect> outbox)
    {
        outbox.Emit(new BudgetEffect.StopPart(manager, slot));
        return BudgetVerdict.Moving;
    }

    private BudgetVerdict OnCommitted(AttemptKey next, Outbox<BudgetEffect> outbox) =>
        _askers.Remove(next, out var manager) ? Answer(manager, next, outbox) : BudgetVerdict.Late;

    private BudgetVerdict Answer(NodeId manager, AttemptKey next, Outbox<BudgetEffect> outbox)
    {
        var retries = ledger.RetriesOf(next.Slot.Job);
        if (retries?.Decide(next) is not { } decision) return BudgetVerdict.Late;
        outbox.Emit(new BudgetEffect.Answer(manager, next, decision, retries.Left));
        return decision == RetryDecision.Granted ? BudgetVerdict.Granted : BudgetVerdict.Denied;
    }

    private BudgetVerdict Forget(Func<AttemptKey, bool> isGone)
    {
        foreach (var next in _askers.Keys.Where(isGone).ToList()) _askers.Remove(next);
        return BudgetVerdict.Dropped;
    }
}

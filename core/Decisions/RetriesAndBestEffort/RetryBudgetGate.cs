using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>Decides where lost load goes on: with a retry in its datacenter, or with its whole part in
/// another one (AD-44).</summary>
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
        BudgetInput.Lacking lacking => OnLacking(lacking, outbox),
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
        if (decision == RetryDecision.Granted) return Answer(manager, next, outbox);
        // A move brings back all lost workflows for one retry, so the last one is kept for that.
        var isLast = asked.Part.Lack != PartLack.None && retries.Left - ProposedFor(next.Slot.Job) <= 1;
        if (isLast || IsLost(asked.Part)) return StopPart(manager, next.Slot, outbox);
        if (decision is not null) return Answer(manager, next, outbox);
        if (asked.HasNoWorker) return BudgetVerdict.Waiting;

        _askers.Add(next, manager);
        outbox.Emit(new BudgetEffect.ProposeCount(next));
        return BudgetVerdict.Accepted;
    }

    private static BudgetVerdict OnLacking(BudgetInput.Lacking lacking, Outbox<BudgetEffect> outbox) =>
        IsLost(lacking.Part) ? StopPart(lacking.Manager, lacking.Slot, outbox) : BudgetVerdict.Accepted;

    /// <summary>A part that still makes some load stops only for a place where it can make all.</summary>
    private static bool IsLost(MovablePart part) =>
        part is { Lack: PartLack.Everything } or { Lack: PartLack.Cores, HasRoomElsewhere: true };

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
        return decision == RetryDecision.Granted ? BudgetVerdict.Duplicate : BudgetVerdict.Denied;
    }

    private BudgetVerdict Forget(Func<AttemptKey, bool> isGone)
    {
        foreach (var next in _askers.Keys.Where(isGone).ToList()) _askers.Remove(next);
        return BudgetVerdict.Accepted;
    }
}

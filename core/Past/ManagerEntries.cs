using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Nodes.Ledgers.Manager;

// All that the managers' ledger knows about entries of older releases. In data formats 1 and 2, the gates
// raised a slot's share of retries with entries of their own. Older releases also kept a key with its first
// job. Neither can be converted when it is decoded, because the effect depends on the ledger's state.

public abstract partial record DispatchCommand
{
    public sealed partial record SlotReserved
    {
        /// <summary>Whether a job that has ended here still holds its key. Only old entries say so. Gates
        /// decide about keys, and forget them early if there are too many.</summary>
        public bool NeverReusesKey { get; init; }

        // Every release reads an entry without this flag as an old one.
        [Field(20)]
        internal bool MayReuseKey
        {
            get => !NeverReusesKey;
            init => NeverReusesKey = !value;
        }
    }

    /// <summary>Gates gave the slot a larger share of the retry budget. Only old logs have it.</summary>
    /// <param name="Share">Total retries that the slot may use.</param>
    /// <param name="IsFinal">Whether the slot gets no more.</param>
    public sealed record BudgetShared(
        [Field(2)] SlotKey Slot,
        [Field(3, Min = long.MinValue)] long Fence,
        [Field(4)] NodeId Gate,
        [Field(15, Max = JobLimits.RetryBudgetMax)] int Share,
        [Field(17)] bool IsFinal) : DispatchCommand;
}

public sealed partial class DispatchLedger
{
    private DispatchVerdict OnBudgetShared(DispatchCommand.BudgetShared shared)
    {
        if (IsStale(shared.Slot, shared.Fence)) return DispatchVerdict.StaleFence;
        if (!_slots.TryGetValue(shared.Slot, out var slot)) return DispatchVerdict.Unknown;
        Raise(shared.Slot, shared.Fence, shared.Gate);
        var raised = slot.Budget.Raise(shared.Share, shared.IsFinal);
        if (raised == slot.Budget) return DispatchVerdict.Duplicate;
        slot.Budget = raised;
        return DispatchVerdict.Accepted;
    }

    /// <summary>Whether a larger share was committed between the proposal of a denial and its
    /// entry.</summary>
    private static bool IsOvertakenByShare(SlotRecord slot, DispatchCommand.RetryDenied denied) =>
        slot.Budget.MayGrant(denied.Attempt.Workflow, isCounted: false);

    private bool IsKeyKeptByEndedJob(DispatchCommand.SlotReserved reserved) =>
        reserved is { NeverReusesKey: true, Key: { } key }
        && _keys.Check(key, reserved.Slot.Job) == DispatchStanding.Reserved
        && _keys.GetByKey(key) is { Status: not IdempotencyStatus.Rejected };
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>The retry budget of a job, and what its datacenters have taken of it. It is part of the gates'
/// ledger, so only committed entries change it.</summary>
/// <param name="total">All retries of the job.</param>
/// <param name="perWorkflow">The most retries of one workflow, over all datacenters.</param>
/// <param name="shares">By slot; later slots have none.</param>
[Fingerprinted]
public sealed partial class CountedRetries(
    int total, int perWorkflow, IReadOnlyList<int> shares, IReadOnlyList<AttemptKey> newest)
{
    // Without zeros at its end, so that equal budgets have equal fingerprints.
    private readonly int[] _shares =
        shares.Count == 0 ? [] : [.. shares.Reverse().SkipWhile(share => share == 0).Reverse()];

    /// <summary>The newest counted attempt of each workflow in each slot.</summary>
    public IReadOnlyList<AttemptKey> Newest { get; } = newest;

    public int Left => total - _shares.Sum();

    /// <summary>Retries that a slot has taken of the budget.</summary>
    public int ShareOf(int slot) => slot < _shares.Length ? _shares[slot] : 0;

    /// <summary>Retries that were counted for attempts of a slot.</summary>
    public int CountedIn(int slot) =>
        Newest.Where(known => known.Slot.Slot == slot).Sum(known => known.Attempt - 1);

    /// <summary>Retries of a workflow, over all datacenters.</summary>
    public int OfWorkflow(int workflow) =>
        Newest.Where(known => known.Workflow == workflow).Sum(known => known.Attempt - 1);

    /// <summary>The answer to a datacenter that asks for this attempt; null if its retry must be counted
    /// first.</summary>
    public RetryDecision? Decide(AttemptKey next)
    {
        var newest = NewestOf(next.Slot, next.Workflow);
        if (next.Attempt <= newest) return RetryDecision.Granted;
        if (Left == 0) return RetryDecision.JobExhausted;
        return OfWorkflow(next.Workflow) + next.Attempt - newest > perWorkflow
            ? RetryDecision.WorkflowExhausted
            : null;
    }

    /// <summary>Takes one retry for the attempt. It stays counted, also if it is never used.</summary>
    public CountedRetries Count(AttemptKey next)
    {
        Invariant.Holds(Decide(next) is null);
        var others = Newest.Where(known => known.Slot != next.Slot || known.Workflow != next.Workflow);
        return With(next.Slot.Slot, ShareOf(next.Slot.Slot) + 1, [.. others, next]);
    }

    /// <summary>Takes retries for no particular attempt: one to move the part of a lost slot, or the share of
    /// a job of data formats 1 and 2.</summary>
    public CountedRetries Take(int slot, int amount)
    {
        Invariant.Holds(amount <= Left);
        return amount == 0 ? this : With(slot, ShareOf(slot) + amount, Newest);
    }

    /// <summary>Gives back what an ended slot did not use of its share. Counted retries stay, so that a
    /// repeated question gets the same answer.</summary>
    public CountedRetries WithoutUnused(int slot, int used) =>
        Math.Max(used, CountedIn(slot)) is var kept && kept < ShareOf(slot) ? With(slot, kept, Newest) : this;

    /// <summary>Whether a datacenter may hold a retry of a workflow beyond those that it has
    /// reported.</summary>
    public bool MayHoldMore(SlotKey slot, int workflow, int reported) =>
        ShareOf(slot.Slot) > CountedIn(slot.Slot) || NewestOf(slot, workflow) - 1 > reported;

    public void CheckInvariants()
    {
        Invariant.Holds(Left >= 0);
        foreach (var share in _shares) Invariant.Holds(share >= 0);
        foreach (var retry in Newest) Invariant.Holds(OfWorkflow(retry.Workflow) <= perWorkflow);
    }

    private int NewestOf(SlotKey slot, int workflow) => Newest
        .Where(known => known.Slot == slot && known.Workflow == workflow)
        .Select(known => known.Attempt).DefaultIfEmpty(1).Max();

    private CountedRetries With(int slot, int share, IReadOnlyList<AttemptKey> attempts) => new(
        total,
        perWorkflow,
        [.. Enumerable.Range(0, Math.Max(_shares.Length, slot + 1))
            .Select(i => i == slot ? share : ShareOf(i))],
        attempts);
}

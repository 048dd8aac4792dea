using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>The outcome of a slot, as far as completion depends on it.</summary>
public enum TargetOutcome : byte
{
    /// <summary>No result yet.</summary>
    Open,

    Completed,

    /// <summary>Reported, but not completed.</summary>
    Failed,
}

public enum CompletionReason : byte
{
    /// <summary>The job is not complete.</summary>
    Waiting,
    AllDcsReported,
    MinDcsReached,
    MinDcsUnreachable,
    DeadlineExpired,
}

/// <summary>Whether a job is complete, and why.</summary>
/// <param name="IsSuccess">Only valid if <paramref name="Reason"/> is not
/// <see cref="CompletionReason.Waiting"/>.</param>
/// <param name="OpenSlots">The slots without an outcome, ascending.</param>
public sealed record CompletionCheck(
    CompletionReason Reason, bool IsSuccess, int Completed, IReadOnlyList<int> OpenSlots)
{
    public bool IsComplete => Reason != CompletionReason.Waiting;
}

/// <summary>Decides whether a job is complete. The gates' ledger asks after each entry.</summary>
/// <remarks>The entry that completes the job also ends it. So that happens once, and no change of the leader
/// can come between.</remarks>
/// <param name="Enabled">Whether some datacenters are enough.</param>
/// <param name="MinDcs">How many slots must complete; all of them without best effort.</param>
/// <param name="WaitForAll">Whether to wait for the rest until the deadline.</param>
/// <param name="Targets">By slot. A slot keeps its place if it moves to another datacenter.</param>
public sealed record BestEffortState(
    JobId Job,
    bool Enabled,
    int MinDcs,
    bool WaitForAll,
    IReadOnlyList<TargetOutcome> Targets)
{
    /// <summary>Whether a load has run and failed by its own judgement. That is a finding about the target,
    /// and no loss that other datacenters make up for.</summary>
    public bool IsRejected { get; init; }

    public int Completed => Targets.Count(target => target == TargetOutcome.Completed);

    public int Failed => Targets.Count(target => target == TargetOutcome.Failed);

    /// <summary>The slots without an outcome, ascending.</summary>
    public IReadOnlyList<int> Open =>
        [.. Enumerable.Range(0, Targets.Count).Where(slot => Targets[slot] == TargetOutcome.Open)];

    /// <summary>How many of the targets must complete.</summary>
    public static int MinDcsOf(int wanted, int targets) => Math.Clamp(wanted, 1, Math.Max(1, targets));

    /// <summary>Whether a result that comes after the job's end is merged: the job's terms must allow it, and
    /// the job must have waited for it.</summary>
    /// <param name="end">Why the job completed.</param>
    public static bool MergesLate(LateResultPolicy policy, CompletionReason end) =>
        policy == LateResultPolicy.UpdateResult && end != CompletionReason.Waiting;

    /// <remarks>Without best effort, the job waits for every slot. So a failed job still has the results of
    /// slots that completed.</remarks>
    public CompletionCheck CheckCompletion(bool isDeadlineReached)
    {
        var (completed, open) = (Completed, Open);
        var isEnough = Enabled && completed >= MinDcs;
        var isWorthWaiting = WaitForAll && !isDeadlineReached;

        if (open.Count == 0)
            return Complete(CompletionReason.AllDcsReported, isEnough || completed == Targets.Count);
        if (isEnough && !isWorthWaiting) return Complete(CompletionReason.MinDcsReached, true);
        if (Enabled && completed + open.Count < MinDcs)
            return Complete(CompletionReason.MinDcsUnreachable, false);
        if (isDeadlineReached) return Complete(CompletionReason.DeadlineExpired, isEnough);
        return Complete(CompletionReason.Waiting, false);

        CompletionCheck Complete(CompletionReason reason, bool isSuccess)
        {
            Invariant.Holds(!isSuccess || completed >= (Enabled ? 1 : Targets.Count));
            Invariant.Holds(reason != CompletionReason.Waiting || (open.Count > 0 && !isDeadlineReached));
            return new(reason, isSuccess && !IsRejected, completed, open);
        }
    }
}

/// <summary>What happens to results that arrive after the job's end.</summary>
public enum LateResultPolicy : byte
{
    /// <summary>Logged and counted, but not merged.</summary>
    LogOnly,

    /// <summary>Merged into the result. The job's final state stays.</summary>
    UpdateResult,
}

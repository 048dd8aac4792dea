using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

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

/// <summary>The rules for when a job is complete; not a manager node.</summary>
/// <remarks>The committed entry that completes the job also ends it. So it happens once, and the order of the
/// log decides between a result and the deadline.</remarks>
public static class BestEffortManager
{
    /// <summary>Whether the job is complete now.</summary>
    /// <remarks>Without best effort, the job waits for every slot. So a failed job still has the results of
    /// slots that completed.</remarks>
    public static CompletionCheck CheckCompletion(BestEffortState state, bool isDeadlineReached)
    {
        var completed = state.Completed;
        var open = state.Open;
        var isEnough = state.Enabled && completed >= state.MinDcs;
        var isWorthWaiting = state.WaitForAll && !isDeadlineReached;

        if (open.Count == 0)
            return Complete(CompletionReason.AllDcsReported, isEnough || completed == state.Targets.Count);
        if (isEnough && !isWorthWaiting) return Complete(CompletionReason.MinDcsReached, true);
        if (state.Enabled && completed + open.Count < state.MinDcs)
            return Complete(CompletionReason.MinDcsUnreachable, false);
        if (isDeadlineReached) return Complete(CompletionReason.DeadlineExpired, isEnough);
        return Complete(CompletionReason.Waiting, false);

        CompletionCheck Complete(CompletionReason reason, bool isSuccess)
        {
            Invariant.Holds(!isSuccess || completed >= (state.Enabled ? 1 : state.Targets.Count));
            Invariant.Holds(reason != CompletionReason.Waiting || (open.Count > 0 && !isDeadlineReached));
            return new(reason, isSuccess, completed, open);
        }
    }

    public static string NameOf(CompletionReason reason) => reason switch
    {
        CompletionReason.Waiting => "waiting",
        CompletionReason.AllDcsReported => "all_dcs_reported",
        CompletionReason.MinDcsReached => "min_dcs_reached",
        CompletionReason.MinDcsUnreachable => "min_dcs_unreachable",
        CompletionReason.DeadlineExpired => "deadline_expired",
        _ => throw new UnreachableException($"unhandled {reason}"),
    };

    /// <summary>How many of the targets must complete.</summary>
    public static int MinDcs(int wanted, int targets) => Math.Clamp(wanted, 1, Math.Max(1, targets));
}

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>How an attempt has ended, and what follows from that.</summary>
public readonly record struct EndedAttempt(WorkflowEnd End)
{
    /// <summary>Whether its guard has killed it.</summary>
    public bool WasKilled { get; init; }

    /// <summary>Whether its job wants a retry after that.</summary>
    public bool RetriesKilled { get; init; }

    /// <summary>Whether a load tool has made its load, and failed it by its own thresholds.</summary>
    public bool IsJudged { get; init; }

    /// <summary>Whether it has run <c>before</c> or <c>after</c> steps, which may change the target.
    /// </summary>
    public bool HasRunSteps { get; init; }

    /// <summary>Whether nobody knows which of its unique rows are left.</summary>
    public bool HasLostRows { get; init; }

    /// <summary>Whether its worker gave it up in order to stop.</summary>
    public bool IsHandedOver { get; init; }

    /// <summary>Whether another attempt could mend it.</summary>
    public bool IsWorthRepeating => WasKilled
        ? RetriesKilled
        : !IsJudged && (End == WorkflowEnd.Lost || (End == WorkflowEnd.Failed && !HasRunSteps));

    /// <summary>Whether another attempt could mend it, and do no harm.</summary>
    public bool MayRepeat => IsWorthRepeating && !HasLostRows;

    /// <param name="isCancelled">Whether its slot is being stopped.</param>
    public NextAttempt ChooseNext(bool isCancelled) =>
        !MayRepeat || isCancelled ? NextAttempt.None : IsHandedOver ? NextAttempt.Free : NextAttempt.Retry;
}

public enum NextAttempt : byte
{
    /// <summary>The workflow has ended.</summary>
    None,

    /// <summary>It starts at once, and takes nothing of the budgets.</summary>
    Free,

    /// <summary>It starts after a backoff, if the budgets allow it.</summary>
    Retry,
}

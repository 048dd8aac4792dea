namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>How an attempt has ended, and what follows from that.</summary>
/// <param name="MayRepeat">Whether it did not complete, and another attempt could mend that and do no
/// harm.</param>
/// <param name="IsHandedOver">Whether its worker gave it up in order to stop.</param>
/// <param name="IsCancelled">Whether its slot is being stopped.</param>
public readonly record struct EndedAttempt(bool MayRepeat, bool IsHandedOver, bool IsCancelled)
{
    public NextAttempt Next =>
        !MayRepeat || IsCancelled ? NextAttempt.None : IsHandedOver ? NextAttempt.Free : NextAttempt.Retry;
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

using Hyperscale.Det.Decisions.RetriesAndBestEffort;

namespace Hyperscale.Det.Results;

/// <summary>The sentences that stood for causes in older releases. Decoders turn them into causes here, so no
/// decision reads a text.</summary>
/// <remarks>Do not reword them. Stored entries have them, and older nodes read them during an upgrade.
/// </remarks>
public static class CauseTexts
{
    /// <summary>Ends the reason of a workflow that was denied a retry.</summary>
    internal const string NoRetriesLeft = "; no retries left";

    private const string PartMoves = "could not run its part of the load";
    private const string NoGate =
        "stopped the load, because it reached no gate within the time of stopWithoutGate";

    public static string DescribeMove(string datacenter) => $"{datacenter} {PartMoves}";

    public static string DescribeNoGate(string datacenter) => $"{datacenter} {NoGate}";

    /// <param name="decoded">An older node sends no cause, and drops one that passes through it.</param>
    internal static CancelCause ReadCause(CancelCause decoded, string? reason)
    {
        if (decoded != CancelCause.Other || reason is null) return decoded;
        // Other reasons may quote these sentences after a colon.
        if (reason.Contains(": ", StringComparison.Ordinal)) return CancelCause.Other;
        if (reason.EndsWith(PartMoves, StringComparison.Ordinal)) return CancelCause.PartMoves;
        return reason.EndsWith(NoGate, StringComparison.Ordinal) ? CancelCause.NoGate : CancelCause.Other;
    }

    /// <summary>A cancelled attempt only quotes why its job has ended.</summary>
    internal static bool SaysExhausted(AttemptOutcome outcome) =>
        outcome.State != AttemptState.Cancelled
        && outcome.Reason.EndsWith(NoRetriesLeft, StringComparison.Ordinal);

    /// <summary>An older manager says only with an empty reason that an ended workflow has completed.
    /// </summary>
    internal static bool HasCompleted(WorkflowProgress ended) =>
        ended.HasCompleted ?? ended.Reason.Length == 0;
}

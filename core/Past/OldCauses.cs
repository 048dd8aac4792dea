using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>Old entries have a sentence where newer ones have a cause. Decoders turn it into the cause.
/// </summary>
/// <remarks>These copies of the sentences never change, so those in <see cref="CauseTexts"/> can.</remarks>
internal static class OldCauses
{
    private const string NoRetriesLeft = "; no retries left";
    private const string PartMoves = "could not run its part of the load";
    private const string NoGate =
        "stopped the load, because it reached no gate within the time of stopWithoutGate";

    public static CancelCause ReadCause(CancelCause decoded, string? reason)
    {
        if (decoded != CancelCause.Other || reason is null) return decoded;
        // Other reasons may quote these sentences after a colon.
        if (reason.Contains(": ", StringComparison.Ordinal)) return CancelCause.Other;
        if (reason.EndsWith(PartMoves, StringComparison.Ordinal)) return CancelCause.PartMoves;
        return reason.EndsWith(NoGate, StringComparison.Ordinal) ? CancelCause.NoGate : CancelCause.Other;
    }

    /// <summary>A cancelled attempt only quotes why its job has ended.</summary>
    public static bool SaysExhausted(AttemptOutcome outcome) =>
        outcome.State != AttemptState.Cancelled
        && outcome.Reason.EndsWith(NoRetriesLeft, StringComparison.Ordinal);
}

public sealed partial record AttemptOutcome
{
    private AttemptOutcome AfterRead(ref FieldReader _) =>
        OldCauses.SaysExhausted(this) ? this with { IsExhausted = true } : this;
}

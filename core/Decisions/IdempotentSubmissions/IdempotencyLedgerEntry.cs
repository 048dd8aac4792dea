using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>A job that was dispatched to a datacenter, in the datacenter's replicated ledger.</summary>
/// <param name="Key">The submission's key; null without one.</param>
/// <param name="Status">Pending while reserved, committed after a start, rejected if it was released before a
/// start.</param>
/// <param name="Answer">Why it was rejected; empty otherwise.</param>
/// <param name="Created">When it was reserved.</param>
/// <param name="Settled">When it was settled; null while pending.</param>
/// <param name="Ended">When the datacenter released its last slot. Its time to live counts from here.</param>
[Encoded]
public sealed partial record IdempotencyLedgerEntry(
    [Field(1)] IdempotencyKey? Key,
    [Field(2)] JobId Job,
    [Field(3)] IdempotencyStatus Status,
    [Field(4, Presence.Optional, Max = IdempotencyEntry.AnswerLengthMax)] string Answer,
    [Field(5, Min = long.MinValue)] WallTime Created,
    [Field(6, Min = long.MinValue)] WallTime? Settled,
    [Field(7, Min = long.MinValue)] WallTime? Ended)
{
    private void AfterRead(ref FieldReader reader)
    {
        reader.Require(Status == IdempotencyStatus.Pending == Settled is null, "when it was settled");
        reader.Require(Status != IdempotencyStatus.Rejected || Ended is not null, "when it was rejected");
        reader.Require(Status != IdempotencyStatus.Pending || Ended is null, "what its status goes with");
    }
}

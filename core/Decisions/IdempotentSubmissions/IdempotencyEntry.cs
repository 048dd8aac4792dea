using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>The state of a key. A pending key becomes committed or rejected, which is final.</summary>
public enum IdempotencyStatus : byte
{
    /// <summary>Reserved. Its job may still be withdrawn.</summary>
    Pending,

    /// <summary>Its job was accepted. The answer has the job's id.</summary>
    Committed,

    /// <summary>Its submission was refused for good. The answer says why.</summary>
    Rejected,
}

/// <summary>A key in a ledger.</summary>
/// <param name="Fingerprint">Fingerprint of the submission that reserved it.</param>
/// <param name="Job">Null if it was rejected.</param>
/// <param name="Answer">Why it was rejected; empty otherwise.</param>
/// <param name="SourceGate">The gate that received the submission.</param>
/// <param name="Created">When it was reserved.</param>
/// <param name="Settled">When it was settled; null while pending.</param>
/// <param name="Ended">When its job ended or it was rejected. Its time to live counts from here.</param>
[Encoded]
public sealed partial record IdempotencyEntry(
    [Field(1)] IdempotencyKey Key,
    [Field(2)] PayloadFingerprint Fingerprint,
    [Field(3)] IdempotencyStatus Status,
    [Field(4)] JobId? Job,
    [Field(5, Presence.Optional, Max = IdempotencyEntry.AnswerLengthMax)] string Answer,
    [Field(6)] NodeId SourceGate,
    [Field(7, Min = long.MinValue)] WallTime Created,
    [Field(8, Min = long.MinValue)] WallTime? Settled,
    [Field(9, Min = long.MinValue)] WallTime? Ended)
{
    /// <summary>In characters.</summary>
    public const int AnswerLengthMax = 1024;

    private void AfterRead(ref FieldReader reader)
    {
        var isRejected = Status == IdempotencyStatus.Rejected;
        reader.Require(isRejected == Job is null, "what its status goes with");
        reader.Require(Status == IdempotencyStatus.Pending == Settled is null, "when it was settled");
        reader.Require(Ended is not null || !isRejected, "when it was rejected");
        reader.Require(Ended is null || Settled is not null, "when it was settled");
    }
}

/// <summary>A submission takes a key. This is part of the entry that creates the job.</summary>
[Encoded]
public sealed partial record IdempotencyReservedEvent(
    [Field(1)] IdempotencyKey Key,
    [Field(2)] PayloadFingerprint Fingerprint,
    [Field(3)] NodeId SourceGate);

/// <summary>A key's job was accepted, because its first datacenter holds what it needs. This follows from
/// another entry and has none of its own.</summary>
public sealed record IdempotencyCommittedEvent(IdempotencyKey Key, JobId Job);

/// <summary>The answer of a ledger to a lookup.</summary>
public enum KeyStanding : byte
{
    /// <summary>Unknown: a submission may take it.</summary>
    Free,

    /// <summary>The ledger has an entry for it.</summary>
    Held,

    /// <summary>Its entry expired. It never makes a second job.</summary>
    Expired,
}

/// <param name="Entry">Only for a held key.</param>
/// <param name="Job">Job of an expired key, if it is still known.</param>
public readonly record struct KeyFinding(KeyStanding Standing, IdempotencyEntry? Entry, JobId? Job);

/// <summary>The result of taking a key.</summary>
public enum ReservationVerdict : byte
{
    Applied,

    /// <summary>The same submission already has it.</summary>
    Duplicate,

    /// <summary>Another submission already has it.</summary>
    Reused,

    /// <summary>It has expired.</summary>
    Expired,
}

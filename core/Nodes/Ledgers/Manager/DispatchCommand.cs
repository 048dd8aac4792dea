using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Manager;

/// <summary>The entries of a datacenter's dispatch ledger.</summary>
/// <remarks>Commands from a gate carry the fence of the job's ledger group, and the gate that gets answers
/// and results.</remarks>
[Encoded(typeof(DispatchCommandKind))]
public abstract partial record DispatchCommand
{
    private DispatchCommand() { }

    /// <summary>The slot that a primary drives after this entry; null if there is none.</summary>
    internal SlotKey? FindSlot() => this switch
    {
        SlotReserved reserved => reserved.Slot,
        SlotRefused refused => refused.Slot,
        SlotStarted started => started.Slot,
        SlotCancelled cancelled => cancelled.Slot,
        ReservationExpired expired => expired.Slot,
        SlotForgotten forgotten => forgotten.Slot,
        AttemptStarted started => started.Attempt.Slot,
        AttemptEnded ended => ended.Attempt.Slot,
        RetryGranted granted => granted.Attempt.Slot,
        RetryDenied denied => denied.Attempt.Slot,
        _ => null,
    };

    /// <summary>The datacenter reserves the slot, which waits for its start.</summary>
    /// <param name="Key">The idempotency key of the submission.</param>
    /// <param name="Retries">The slot's part of the job's retry budget; null for none.</param>
    public sealed partial record SlotReserved(
        [Field(2)] SlotKey Slot,
        [Field(3, Min = long.MinValue)] long Fence,
        [Field(4)] NodeId Gate,
        [Field(5, Codec = typeof(JobFields))] JobSpec Spec,
        [Field(11)] IdempotencyKey? Key = null,
        [Field(13)] RetryShare? Retries = null) : DispatchCommand
    {
        /// <summary>When the job was submitted; slots queue in that order.</summary>
        [Field(18, Min = long.MinValue)]
        public WallTime? Submitted { get; init; }

        internal bool HasMoved => Spec.Workflows[0].LoadPart is { HasMoved: true };
    }

    /// <summary>The datacenter refuses the slot for good, because the gate may give it to another datacenter.
    /// Nothing that arrives later can reserve or start this epoch.</summary>
    public sealed record SlotRefused(
        [Field(2)] SlotKey Slot,
        [Field(3, Min = long.MinValue)] long Fence,
        [Field(4)] NodeId Gate,
        [Field(6, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason) : DispatchCommand;

    public sealed record SlotStarted(
        [Field(2)] SlotKey Slot,
        [Field(3, Min = long.MinValue)] long Fence,
        [Field(4)] NodeId Gate) : DispatchCommand;

    public sealed record SlotCancelled(
        [Field(2)] SlotKey Slot,
        [Field(3, Min = long.MinValue)] long Fence,
        [Field(4)] NodeId Gate,
        [Field(6, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason,
        [Field(23, Presence.Optional)] CancelCause Cause = CancelCause.Other) : DispatchCommand
    {
        internal SlotCancelled AfterRead(ref FieldReader _) =>
            this with { Cause = OldCauses.ReadCause(Cause, Reason) };
    }

    /// <summary>The reservation was not started in time.</summary>
    public sealed record ReservationExpired([Field(2)] SlotKey Slot) : DispatchCommand;

    /// <summary>The slot's outcome is committed in the job's ledger.</summary>
    public sealed record SlotForgotten(
        [Field(2)] SlotKey Slot,
        [Field(3, Min = long.MinValue)] long Fence) : DispatchCommand;

    /// <summary>Binds the attempt to one boot of one worker.</summary>
    public sealed record AttemptStarted(
        [Field(7)] AttemptKey Attempt,
        [Field(8)] NodeId Worker,
        [Field(9)] BootId Boot) : DispatchCommand
    {
        /// <summary>The workers of the parts after this one, which start with it.</summary>
        [Field(21, CountMax = JobLimits.WorkflowsMax - 1)]
        public IReadOnlyList<BoundWorker> Others { get; init; } = [];

        /// <summary>For how long the workflow has waited for its cores, if its result should say so.
        /// </summary>
        [Field(24, Presence.Optional, Max = JobLimits.NanosecondsMax)]
        public Duration Waited { get; init; }

        /// <summary>The same as one entry for each attempt.</summary>
        public IEnumerable<AttemptStarted> Split() => Others
            .Select((other, i) => new AttemptStarted(
                Attempt with { Workflow = Attempt.Workflow + 1 + i }, other.Worker, other.Boot))
            .Prepend(Others.Count == 0 ? this : this with { Others = [] });
    }

    /// <param name="Backoff">The wait before the next attempt, if there is one.</param>
    public sealed record AttemptEnded(
        [Field(7)] AttemptKey Attempt,
        [Field(8)] NodeId Worker,
        [Field(10, Codec = typeof(JobFields))] AttemptOutcome Outcome,
        [Field(14, Presence.Optional, Max = RetryBackoff.NanosecondsMax)]
        Duration Backoff = default) : DispatchCommand;

    /// <summary>Keeps the numbers of a running attempt, for a later primary that never hears its
    /// worker.</summary>
    /// <param name="Outcome">What the attempt comes to if it is lost now.</param>
    /// <param name="Revision">Of the worker's report.</param>
    public sealed record AttemptSaved(
        [Field(7)] AttemptKey Attempt,
        [Field(10, Codec = typeof(JobFields))] AttemptOutcome Outcome,
        [Field(22)] long Revision) : DispatchCommand;

    /// <summary>Grants the attempt, which uses one retry.</summary>
    /// <param name="Cause">Why the last attempt failed.</param>
    /// <param name="IsCounted">Whether the gates counted the retry. If not, it comes from the slot's
    /// share.</param>
    public sealed record RetryGranted(
        [Field(7)] AttemptKey Attempt,
        [Field(6, Max = JobLimits.ReasonLengthMax, IsClipped = true, After = 7)] string Cause,
        [Field(19, Presence.Optional)] bool IsCounted = false) : DispatchCommand;

    /// <summary>Denies the attempt; the workflow has failed.</summary>
    /// <param name="Reason">The code of the budget that is used up; empty if the job allows no retries.
    /// </param>
    public sealed record RetryDenied(
        [Field(7)] AttemptKey Attempt,
        [Field(6, Max = JobLimits.ReasonLengthMax, IsClipped = true, After = 7)] string Reason)
        : DispatchCommand
    {
        public bool IsExhausted => Reason != ReasonNames.Of(RetryDecision.NoRetries);
    }

    /// <summary>Forgets old keys of jobs that were dispatched here.</summary>
    public sealed record KeysExpired([Field(12)] KeyRetention Retention) : DispatchCommand;
}

/// <summary>One boot of a worker, which gets an attempt.</summary>
[Encoded]
public readonly partial record struct BoundWorker([Field(8)] NodeId Worker, [Field(9)] BootId Boot);

/// <summary>What an entry did to a dispatch ledger.</summary>
public enum DispatchVerdict : byte
{
    Accepted,

    /// <summary>Already known; at most a higher fence was recorded.</summary>
    Duplicate,

    /// <summary>Outdated, because a higher fence of the job is known. Nothing changed.</summary>
    StaleFence,

    /// <summary>This epoch of the slot was refused, expired, replaced, forgotten or never reserved. It can
    /// never start.</summary>
    Gone,

    /// <summary>An older epoch of the slot has started here, so this one never will.</summary>
    Occupied,

    /// <summary>The ledger has no such slot, workflow or attempt; nothing changed.</summary>
    Unknown,

    /// <summary>The slot has not started, the workflow waits for others, or the slot has no outcome yet;
    /// nothing changed.</summary>
    NotReady,

    /// <summary>An earlier entry decided otherwise; at most a higher fence was recorded.</summary>
    Overtaken,

    /// <summary>The attempt belongs to another worker; nothing changed.</summary>
    Foreign,

    /// <summary>No retry is left; nothing changed.</summary>
    Exhausted,

    /// <summary>Another job with the same key is or was here. This epoch of the slot can never
    /// start.</summary>
    KeyTaken,
}

using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Manager;

public enum WorkflowState : byte
{
    /// <summary>Waits for its slot's start or for other workflows.</summary>
    Waiting,

    /// <summary>Waits for a core.</summary>
    Ready,

    /// <summary>A worker has its newest attempt.</summary>
    Running,

    Ended,

    /// <summary>Will not run, because a workflow that it depends on did not complete or the slot was
    /// cancelled.</summary>
    Skipped,

    /// <summary>Its newest attempt failed or was lost. It waits for its backoff, then for a grant.</summary>
    Retrying,
}

/// <summary>A workflow of a slot in the dispatch ledger.</summary>
[Fingerprinted]
public sealed partial class WorkflowRecord
{
    [NotInFingerprint("follows from Outcome")]
    private long _outcomeBytes;
    [NotInFingerprint("follows from Failure")]
    private long _failureBytes;
    [NotInFingerprint("follows from Saved")]
    private long _savedBytes;

    internal WorkflowRecord() { }

    public WorkflowState State { get; internal set; }

    /// <summary>Place in the queue for cores; only valid while <see cref="WorkflowState.Ready"/>.</summary>
    public long ReadySequence { get; internal set; }

    /// <summary>Since when it waits for a core or for its next attempt; only valid while
    /// <see cref="WorkflowState.Ready"/> or <see cref="WorkflowState.Retrying"/>.</summary>
    public WallTime WaitingSince { get; internal set; }

    /// <summary>Number of its newest attempt; 0 before the first.</summary>
    public int Attempts { get; internal set; }

    /// <summary>How many of its attempts were handed over, so that the next one cost no retry.</summary>
    public int Handovers { get; internal set; }

    /// <summary>The worker of the newest attempt.</summary>
    public NodeId Worker { get; internal set; }

    /// <summary>The worker's boot of the newest attempt.</summary>
    public BootId Boot { get; internal set; }

    /// <summary>When the newest attempt started.</summary>
    public WallTime StartedAt { get; internal set; }

    /// <inheritdoc cref="DispatchCommand.AttemptStarted.Waited"/>
    public Duration Waited { get; internal set; }

    internal void Begin(DispatchCommand.AttemptStarted started, WallTime stamp)
    {
        State = WorkflowState.Running;
        ReadySequence = 0;
        WaitingSince = default;
        Attempts = started.Attempt.Attempt;
        Worker = started.Worker;
        Boot = started.Boot;
        StartedAt = stamp;
        Waited = started.Waited;
    }

    /// <summary>How the last attempt ended.</summary>
    public AttemptOutcome? Outcome
    {
        get;
        internal set => (field, _outcomeBytes) = (value, BytesOf(value));
    }

    /// <summary>How the newest attempt ended, if another one will follow.</summary>
    public AttemptOutcome? Failure
    {
        get;
        internal set => (field, _failureBytes) = (value, BytesOf(value));
    }

    /// <summary>The last numbers of its running attempt that a primary has saved; else null.</summary>
    public SavedNumbers? Saved
    {
        get;
        internal set => (field, _savedBytes) = (value, BytesOf(value?.Outcome));
    }

    /// <summary>Bytes of the newest attempt's outcome.</summary>
    public long Bytes => _outcomeBytes + _failureBytes + _savedBytes;

    /// <summary>When the next attempt is due; only valid while
    /// <see cref="WorkflowState.Retrying"/>.</summary>
    public WallTime RetryAt { get; internal set; }

    /// <summary>Attempts before the newest one, by number.</summary>
    public IReadOnlyList<EarlierAttempt> Earlier { get; internal set; } = [];

    /// <summary>Sum of all ended attempts.</summary>
    public AttemptStats Done => AttemptStats.Sum(
        [EarlierAttempt.Sum(Earlier), Failure?.Stats ?? AttemptStats.None,
            Outcome?.Stats ?? AttemptStats.None]);

    /// <summary>Where its running attempt began, or where the one that it waits for will begin.</summary>
    public ResumePoint StartOf(WorkflowSpec spec)
    {
        if (Failure is not null) return Failure.Next ?? ResumePoint.AfterUnknown(spec, Attempts);
        return Earlier is [.., var last]
            ? last.Next ?? ResumePoint.AfterUnknown(spec, last.Attempt)
            : ResumePoint.Start;
    }

    /// <summary>What is left of the workflow from <see cref="StartOf"/> on.</summary>
    public WorkflowSpec GetRest(WorkflowSpec spec) => StartOf(spec).RestOf(spec);

    /// <summary>The retry that waits for its grant; null if there is none.</summary>
    internal WaitingRetry? FindWaitingRetry()
    {
        if (State != WorkflowState.Retrying) return null;
        Invariant.Holds(Failure is not null);
        return new WaitingRetry(Attempts + 1, RetryAt, Failure.Reason);
    }

    private static long BytesOf(AttemptOutcome? outcome) =>
        outcome is null ? 0 : JobFields.Measure(outcome, JobFields.Write).Bytes;
}

/// <inheritdoc cref="DispatchCommand.AttemptSaved"/>
[Encoded]
public sealed partial record SavedNumbers(
    [Field(1, Codec = typeof(JobFields))] AttemptOutcome Outcome,
    [Field(2)] long Revision,
    [Field(3, Min = long.MinValue)] WallTime At);

/// <summary>A slot in this datacenter: reserved, running, or ended and not yet forgotten.</summary>
[Fingerprinted]
public sealed partial class SlotRecord
{
    [NotInFingerprint("follows from Spec")]
    private long _specBytes;
    private ulong _specDigest;

    internal SlotRecord(SlotKey key, JobSpec spec, WallTime reservedAt, long reservedSequence)
    {
        Key = key;
        Spec = spec;
        ReservedAt = reservedAt;
        ReservedSequence = reservedSequence;
        (_specDigest, _specBytes) = JobFields.Measure(spec, JobFields.Write);
        Workflows = [.. spec.Workflows.Select(_ => new WorkflowRecord())];
        Budget = RetryBudgetState.Of(key.Job, RetryShare.None, spec.Workflows.Count);
    }

    public SlotKey Key { get; }

    [field: NotInFingerprint("_specDigest replaces it")]
    public JobSpec Spec { get; private set; }

    [field: NotInFingerprint("follows from Spec")]
    public JobNeeds Needs => field ??= new JobNeeds(Spec.Workflows);

    /// <summary>In the job's order.</summary>
    public IReadOnlyList<WorkflowRecord> Workflows { get; }

    /// <summary>Its part of the job's retry budget.</summary>
    public RetryBudgetState Budget { get; internal set; }

    public WallTime ReservedAt { get; }

    /// <summary>When the job was submitted; null if the reservation does not say.</summary>
    public WallTime? Submitted { get; internal set; }

    /// <summary>Place in the queue of reservations. The order is the same in every datacenter. Otherwise, two
    /// jobs could each hold cores that the other one needs.</summary>
    internal (WallTime Submitted, SlotKey Key) Turn => (Submitted ?? ReservedAt, Key);

    /// <summary>Order of the reservations.</summary>
    public long ReservedSequence { get; }

    public WallTime? StartedAt { get; internal set; }

    public string? CancelReason { get; internal set; }

    public CancelCause CancelCause { get; internal set; }

    /// <summary>The workflow that failed first; null if none failed.</summary>
    public int? FirstFailure { get; internal set; }

    /// <summary>How the slot ended; null while it can still run.</summary>
    public SlotOutcome? Outcome { get; internal set; }

    /// <inheritdoc cref="LoadPart.MayMove"/>
    public bool MayMove => Spec.Workflows[0].LoadPart is { MayMove: true };

    public bool IsStarted => StartedAt is not null;

    /// <summary>Bytes of its spec and outcomes.</summary>
    public long Bytes => _specBytes + Workflows.Sum(workflow => workflow.Bytes);

    /// <summary>The part of these bytes that <see cref="DispatchLedger.Bytes"/> already includes.</summary>
    [field: NotInFingerprint("follows from Bytes")]
    internal long CountedBytes { get; set; }

    /// <summary>Whether it waits for its start.</summary>
    public bool IsReserved => !IsStarted && Outcome is null;

    /// <summary>Whether its running workflows must be stopped.</summary>
    public bool IsCancelling => CancelReason is not null && Outcome is null;

    /// <summary>An ended slot stays until a gate has its result, and that can take long.</summary>
    internal void EraseSecrets()
    {
        if (!JobSecrets.AreIn(Spec)) return;
        Spec = JobSecrets.Erased(Spec);
        (_specDigest, _specBytes) = JobFields.Measure(Spec, JobFields.Write);
    }
}

/// <summary>A workflow that waits for a core. The lowest sequence has waited longest.</summary>
public readonly record struct ReadyWorkflow(long Sequence, SlotKey Slot, int Workflow, int Attempt)
{
    /// <summary>The next attempt.</summary>
    public AttemptKey Key => new(Slot, Workflow, Attempt);
}

/// <summary>What is remembered of a slot's place, over all epochs.</summary>
internal sealed class PlaceRecord
{
    public int NewestEpoch { get; set; }

    /// <summary>Whether any epoch started here.</summary>
    public bool EverStarted { get; set; }

    /// <summary>Why the newest epoch is closed; only valid if it is not held.</summary>
    public string ClosedBecause { get; set; } = "";

    public SlotRecord? Held { get; set; }

    /// <summary>Order among the released places; 0 while it holds a slot.</summary>
    public long ClosedSequence { get; set; }
}

/// <summary>A job with a slot here, and the highest fence of its commands.</summary>
internal sealed class JobRecord(long fence, NodeId gate)
{
    public long Fence { get; set; } = fence;

    public NodeId Gate { get; set; } = gate;

    public SortedMap<int, PlaceRecord> Places { get; } = [];
}

/// <summary>Live attempts of a worker, and their cores.</summary>
internal sealed class WorkerLoad
{
    public int Cores { get; set; }

    public SortedKeys<AttemptKey> Attempts { get; } = [];
}

using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>A job in the ledger.</summary>
/// <param name="CancelledAt">When the cancellation was committed.</param>
/// <param name="ChangedOp">Op of the last entry that changed the job.</param>
/// <param name="Bytes">Encoded size of the spec and the outcomes.</param>
/// <param name="Key">The idempotency key; null if there was none, or if the job was withdrawn.</param>
public sealed record LedgerJob(
    JobId Id,
    StoredSpec Stored,
    WallTime Submitted,
    JobState State,
    string Reason,
    WallTime? CancelledAt,
    WallTime? Ended,
    long ChangedOp,
    [field: NotInFingerprint("follows from Spec and Slots")] long Bytes,
    IReadOnlyList<LedgerSlot> Slots,
    IdempotencyKey? Key,
    JobTerms Terms)
{
    // For a job without a verdict: lists are asked for again and again, and thresholds are dear to judge. A
    // copy that has changed has another ChangedOp.
    [NotInFingerprint("follows from the rest")]
    private KnownEnding? _ending;

    /// <summary>Is decoded on demand. Do not keep it.</summary>
    public JobSpec Spec => Stored.Spec;

    /// <summary>When <see cref="State"/> last changed.</summary>
    public WallTime Since { get; init; }

    /// <inheritdoc cref="JobStatus.Owner"/>
    public string? Owner { get; init; }

    /// <inheritdoc cref="JobStatus.IsRestored"/>
    public bool IsRestored { get; init; }

    /// <inheritdoc cref="JobStatus.IsHeld"/>
    public bool IsHeld { get; init; }

    /// <summary>When an operator ended its hold, its <c>before</c> steps succeeded, or a part moved. Its wait
    /// for cores counts from then.</summary>
    public WallTime? ResumedAt { get; init; }

    /// <summary>Why the job completed; <see cref="CompletionReason.Waiting"/> if it has not, or ended in
    /// another way.</summary>
    public CompletionReason Completion { get; init; }

    /// <summary>Why it went to other datacenters than usual. No rule reads them.</summary>
    public IReadOnlyList<DecisionNote> Notes { get; init; } = [];

    /// <summary>The threshold that ended the job early, as text; null without one.</summary>
    public string? Crossed { get; init; }

    /// <inheritdoc cref="JobStatus.CancelledBy"/>
    public string? CancelledBy { get; init; }

    /// <summary>Whether it is a trial of <c>limit</c> that has its verdict, and nobody has cancelled its
    /// search.</summary>
    public bool MayBeFollowed => CancelledBy is null && TrialNames.IsTrial(Spec.Name)
        && (State == JobState.Completed || Crossed is not null);

    /// <inheritdoc cref="JobStatus.SharedWith"/>
    public IReadOnlyList<OtherJob> SharedWith { get; init; } = [];

    /// <inheritdoc cref="JobStatus.Verdict"/>
    public Verdict? Verdict { get; init; }

    /// <summary>Whether it has ended or got a late result, and its leader has to judge it.</summary>
    public bool AwaitsVerdict { get; init; }

    /// <summary>Whether it has failed with an internal error.</summary>
    public bool IsBroken { get; init; }

    /// <summary>Null for a job without <c>before</c> and <c>after</c> steps.</summary>
    public LedgerBeforeAfter? Once { get; init; }

    /// <summary>The job whose <c>before</c> or <c>after</c> steps this one runs; null if a client submitted
    /// it.</summary>
    public JobId? Parent { get; init; }

    /// <summary>Whether its slots must wait for its <c>before</c> steps.</summary>
    [MemberNotNullWhen(true, nameof(Once))]
    public bool AwaitsBefore => Once?.Before is { IsOpen: true };

    /// <summary>Whether it must not end before its <c>after</c> steps are over.</summary>
    [MemberNotNullWhen(true, nameof(Once))]
    public bool OwesAfter => Once is { HasBegun: true, After.IsOpen: true };

    /// <summary>Whether its load is over or being stopped, and its <c>after</c> steps follow.</summary>
    [MemberNotNullWhen(true, nameof(Once))]
    public bool AwaitsAfter => IsCancelling && OwesAfter;

    /// <summary>The state that clients see. A job that stops its slots only to run its <c>after</c> steps was
    /// not cancelled.</summary>
    public JobState ShownState => IsCancelling && CancelledAt is null ? JobState.Running : State;

    public CountedRetries Retries { get; init; } =
        new(Terms.RetryBudget, Terms.RetryBudgetPerWorkflow, [], []);

    /// <summary>The data that decides whether the job is complete.</summary>
    public BestEffortState BestEffort => new(
        Id,
        Spec.BestEffort is { Enabled: true },
        Terms.MinDcs,
        // The leader brings the deadline forward while the job collects.
        Spec.BestEffort is { WaitForAll: true } || !Terms.EndsWithoutNumbers,
        [
            .. Parts.Select(slot => slot.Outcome?.State switch
            {
                null => TargetOutcome.Open,
                SlotState.Completed => TargetOutcome.Completed,
                _ => TargetOutcome.Failed,
            }),
        ])
    {
        IsRejected = !Terms.IgnoresRejection && Parts.Any(slot => slot.Outcome is { IsRejected: true }),
    };

    /// <summary>Whether enough datacenters have completed, and the job does not want to wait for all.
    /// </summary>
    public bool HasEnoughResults =>
        Spec.BestEffort is { Enabled: true, WaitForAll: false } && BestEffort.Completed >= Terms.MinDcs;

    /// <summary>The last numbers of a slot that a completed job has left out.</summary>
    public IReadOnlyList<WorkflowProgress> GetKeptNumbers(LedgerSlot slot) =>
        this is { State: JobState.Completed, Terms.EndsWithoutNumbers: false }
        && slot.Saved?.Numbers is { } last
            ? [.. last.Workflows.Select(result => result.ToProgress())]
            : [];

    /// <summary>The slots that have its parts now: all but the lost ones.</summary>
    public IEnumerable<LedgerSlot> Parts => Slots is [.., { Moved: not null }]
        ? Slots.Where(slot => Slots.All(other => other.Moved?.From != slot.Slot))
        : Slots;

    public bool IsEnded => State is JobState.Completed or JobState.Failed or JobState.Cancelled;

    public bool IsCancelling => State == JobState.Cancelling;

    /// <summary>Whether the slot may have sent load, and the ledger has no numbers of it.</summary>
    public bool LacksNumbersOf(LedgerSlot slot) => slot.Stage == SlotStage.Starting
        // Only a job that never started fails without a reason for its completion.
        || (slot.Stage == SlotStage.Closed
            && (State, Completion) != (JobState.Failed, CompletionReason.Waiting));

    public LedgerSlot? Slot(int slot) => slot >= 0 && slot < Slots.Count ? Slots[slot] : null;

    /// <inheritdoc cref="MovedPart.WorkflowsOf"/>
    public IReadOnlyList<WorkflowSpec> WorkflowsOf(LedgerSlot slot) =>
        MovedPart.WorkflowsOf(Spec, slot.Slot, slot.Moved);

    /// <summary>The slots that must not share a datacenter with this one. A part that moved may join any.
    /// </summary>
    public IEnumerable<LedgerSlot> RivalsOf(LedgerSlot slot) =>
        slot.Moved is null ? Slots.Where(other => other.Moved is null) : [slot];

    /// <summary>A status that has only the state of the job and its numbers.</summary>
    /// <param name="progressOf">Those of a slot that has not reported.</param>
    internal JobStatus ToNumbers(Func<LedgerSlot, IReadOnlyList<WorkflowProgress>> progressOf) => new(
        Id, Spec, State, Reason, 0, Submitted, Ended,
        [
            .. Slots.Select(slot => new SlotStatus(
                slot.Slot, slot.Datacenter, SlotPhase.Running, "", slot.Outcome,
                slot.Outcome is null ? progressOf(slot) : [])
            {
                Moved = slot.Moved,
            }),
        ]);

    public JobSummary ToSummary()
    {
        if (IsEnded && Verdict is null && _ending?.Op != ChangedOp)
            _ending = new KnownEnding(ChangedOp, Judge()?.Ending);
        return new JobSummary(Id, Spec.Name, ShownState, Reason, Submitted)
        {
            Ending = Verdict?.Ending ?? _ending?.Ending,
            Owner = Owner,
            IsHeld = IsHeld,
        };
    }

    /// <inheritdoc cref="JobJudgement.MakeVerdict"/>
    internal Verdict? Judge() => JobJudgement.MakeVerdict(JobStatuses.Create(this, live: null));

    /// <summary>When the job ended. It must have ended.</summary>
    internal WallTime GetEndTime()
    {
        Invariant.Holds(Ended is not null);
        return Ended.Value;
    }

    internal LedgerJob With(LedgerSlot slot, long op)
    {
        var slots = new LedgerSlot[Slots.Count];
        for (var i = 0; i < slots.Length; i++) slots[i] = i == slot.Slot ? slot : Slots[i];
        var was = Slots[slot.Slot];
        var more = ReferenceEquals(was.Numbers, slot.Numbers) ? 0 : slot.Bytes - was.Bytes;
        return this with { Slots = slots, ChangedOp = op, Bytes = Bytes + more };
    }

    internal LedgerJob With(LedgerBeforeAfter once, long op) =>
        this with { Once = once, ChangedOp = op, Bytes = Bytes + BytesOf(once) - BytesOf(Once) };

    internal static long BytesOf(LedgerBeforeAfter? once) =>
        once is null ? 0 : JobFields.Measure(once, LedgerBeforeAfter.Write).Bytes;

    internal LedgerJob In(JobState state, string reason, WallTime stamp) => this with
    {
        State = state,
        Reason = JobLimits.Clip(reason),
        Since = State == state ? Since : stamp,
    };

    private sealed record KnownEnding(long Op, JobEnding? Ending);
}

/// <summary>The stage of a slot in the ledger.</summary>
public enum SlotStage : byte
{
    /// <summary>No datacenter has it.</summary>
    Unassigned,

    /// <summary>Assigned to a datacenter that was not told to start; it can still move.</summary>
    Assigned,

    /// <summary>The datacenter may have been told to start. The slot moves only after a refusal.</summary>
    Starting,

    /// <summary>Its outcome is part of the job.</summary>
    Reported,

    /// <summary>The datacenter reported after the job had ended.</summary>
    Closed,

    /// <summary>Another slot has its part. Its outcome is its last report, until the datacenter sends the
    /// real one.</summary>
    Lost,
}

/// <summary>A slot of a job.</summary>
/// <param name="Epoch">Number of the assignment, from 1; 0 before the first.</param>
/// <param name="Datacenter">Empty while unassigned.</param>
/// <param name="OutcomeDigest">Replaces <paramref name="Outcome"/> in fingerprints.</param>
/// <param name="Refusals">The last refusal of each datacenter, newest last.</param>
public sealed partial record LedgerSlot(
    int Slot,
    int Epoch,
    SlotStage Stage,
    string Datacenter,
    [field: NotInFingerprint("OutcomeDigest replaces it")] SlotOutcome? Outcome,
    ulong OutcomeDigest,
    IReadOnlyList<SlotRefusal> Refusals)
{
    /// <summary>When the slot reached its stage.</summary>
    public WallTime Since { get; init; }

    /// <inheritdoc cref="SlotStatus.Moved"/>
    public MovedPart? Moved { get; init; }

    /// <summary>Null unless its part may move and may have run, or best effort leaves it out.</summary>
    public SavedSlot? Saved { get; init; }

    /// <summary>The longest load that its outcome tells of; null without an outcome.</summary>
    public Duration? Ran =>
        Outcome?.Workflows.Select(result => result.Outcome.Stats.Ran).DefaultIfEmpty().Max();

    internal SlotOutcome? Numbers => Outcome ?? Saved?.Numbers;

    internal long Bytes => Numbers is { } numbers ? JobFields.Measure(numbers, JobFields.Write).Bytes : 0;

    public static LedgerSlot Fresh(int slot, WallTime since) =>
        new(slot, 0, SlotStage.Unassigned, "", null, 0, []) { Since = since };

    /// <summary>Assigns the slot to a datacenter.</summary>
    internal LedgerSlot For(string datacenter, int epoch, WallTime stamp) =>
        this with { Stage = SlotStage.Assigned, Since = stamp, Epoch = epoch, Datacenter = datacenter };

    /// <summary>Whether a datacenter may still have the slot.</summary>
    public bool IsOpen => Stage is SlotStage.Assigned or SlotStage.Starting;

    public SlotKey KeyIn(JobId job) => new(job, Slot, Epoch);

    internal LedgerSlot In(SlotStage stage, WallTime stamp) =>
        this with { Stage = stage, Since = stamp, Saved = null };

    internal LedgerSlot Ended(SlotStage stage, SlotOutcome outcome, LedgerJob job, WallTime stamp)
    {
        outcome = outcome.WithOutputsWithin(JobLimits.StatusOutputBytesMax / job.Slots.Count);
        var digest = JobFields.Measure(outcome, JobFields.Write).Digest;
        return In(stage, stamp) with { Outcome = outcome, OutcomeDigest = digest };
    }
}

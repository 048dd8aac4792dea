using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Manager;

/// <summary>A <see cref="DispatchLedger"/> as a snapshot stores it.</summary>
[Encoded]
internal sealed partial record DispatchImage(
    [Field(1)] long Sequence,
    [Field(2, CountMax = int.MaxValue)] IReadOnlyList<DispatchedJobImage> Jobs,
    [Field(3)] ManagerIdempotencyLedger? Keys)
{
    /// <param name="contentBytes">The size of its specs and outcomes, which are most of it.</param>
    public ReadOnlyMemory<byte> Encode(long contentBytes)
    {
        var writer = new FieldWriter();
        writer.Reserve(contentBytes + (contentBytes / 8));
        Write(writer, this);
        return writer.Take();
    }
}

[Encoded]
internal sealed partial record DispatchedJobImage(
    [Field(1)] JobId Id,
    [Field(2, Min = long.MinValue)] long Fence,
    [Field(3)] NodeId Gate,
    [Field(4, CountMax = int.MaxValue)] IReadOnlyList<PlaceImage> Places);

[Encoded]
internal sealed partial record PlaceImage(
    [Field(1)] int Slot,
    [Field(2)] int NewestEpoch,
    [Field(3)] bool EverStarted,
    [Field(4, Max = JobLimits.ReasonLengthMax)] string ClosedBecause,
    [Field(5)] long ClosedSequence,
    [Field(6)] SlotImage? Held);

[Encoded]
internal sealed partial record SlotImage(
    [Field(1)] int Epoch,
    [Field(2, Min = long.MinValue)] WallTime ReservedAt,
    [Field(3, Min = 1)] long ReservedSequence,
    [Field(4, Codec = typeof(JobFields))] JobSpec Spec,
    [Field(5, Min = long.MinValue)] WallTime? StartedAt,
    [Field(6, Max = JobLimits.ReasonLengthMax)] string? CancelReason,
    [Field(7)] int? FirstFailure,
    [Field(8, CountMax = int.MaxValue)] IReadOnlyList<WorkflowImage> Workflows,
    [Field(9)] BudgetImage? Budget,
    [Field(10, Min = long.MinValue)] WallTime? Submitted,
    [Field(11, Presence.Optional)] CancelCause CancelCause)
{
    public static SlotImage Of(SlotRecord slot) => new(
        slot.Key.Epoch, slot.ReservedAt, slot.ReservedSequence, slot.Spec, slot.StartedAt, slot.CancelReason,
        slot.FirstFailure, [.. slot.Workflows.Select(WorkflowImage.Of)],
        new BudgetImage(slot.Budget.Share, IsFinal: false, slot.Budget.ConsumedByWorkflow), slot.Submitted,
        slot.CancelCause);

    public SlotRecord ToRecord(JobId job, int slot)
    {
        var record = new SlotRecord(new SlotKey(job, slot, Epoch), Spec, ReservedAt, ReservedSequence)
        {
            StartedAt = StartedAt,
            CancelReason = CancelReason,
            CancelCause = OldCauses.ReadCause(CancelCause, CancelReason),
            FirstFailure = FirstFailure,
            Submitted = Submitted,
        };
        if (Budget is not null) record.Budget = Budget.ToState(job);
        foreach (var (image, workflow) in Workflows.Zip(record.Workflows)) image.CopyTo(workflow);
        return record;
    }

    private void AfterRead(ref FieldReader reader)
    {
        var count = Spec.Workflows.Count;
        if (Workflows.Count != count) reader.Fail($"it has {Workflows.Count} workflows; its job has {count}");
        if (FirstFailure >= count) reader.Fail($"firstFailure is {FirstFailure}; its job has {count}");
        reader.Require(Budget is null || Budget.Consumed.Count == count, "consumed of every workflow");
    }
}

/// <param name="IsFinal">Older gates used this to say that the slot gets no more retries.</param>
[Encoded]
internal sealed partial record BudgetImage(
    [Field(1)] RetryShare Share,
    [Field(2, Presence.Optional)] bool IsFinal,
    [Field(3, CountMax = int.MaxValue, Max = JobLimits.RetryBudgetPerWorkflowMax)]
    IReadOnlyList<int> Consumed)
{
    public RetryBudgetState ToState(JobId job) =>
        new(job, IsFinal ? Share with { Total = Share.Share } : Share, Consumed);
}

[Encoded]
internal sealed partial record WorkflowImage(
    [Field(1)] WorkflowState State,
    [Field(2, Presence.Optional, Min = 1)] long ReadySequence,
    [Field(11, Presence.Optional, Min = long.MinValue, After = 2)] WallTime WaitingSince,
    [Field(3, IsFlat = true)] AttemptsImage? Attempts)
{
    public static WorkflowImage Of(WorkflowRecord one) => new(
        one.State, one.ReadySequence, one.WaitingSince,
        one.Attempts == 0 ? null : new AttemptsImage(
            one.Attempts, one.Worker, one.Boot, one.StartedAt, one.Outcome, one.Failure, one.RetryAt,
            one.Earlier, one.Handovers, one.Saved, one.Waited));

    public void CopyTo(WorkflowRecord one)
    {
        (one.State, one.ReadySequence, one.WaitingSince) = (State, ReadySequence, WaitingSince);
        if (Attempts is null) return;
        (one.Attempts, one.Worker, one.Boot, one.StartedAt, one.Outcome, one.Failure, one.RetryAt,
            one.Earlier, one.Handovers, one.Saved, one.Waited) = Attempts;
    }
}

/// <summary>What a workflow has from its first attempt on.</summary>
/// <remarks>It skips number 9, which would be field 11 of <see cref="WorkflowImage"/>.</remarks>
internal sealed record AttemptsImage(
    [Field(1, Min = 1, Max = JobLimits.AttemptMax)] int Attempts,
    [Field(2)] NodeId Worker,
    [Field(3)] BootId Boot,
    [Field(4, Min = long.MinValue)] WallTime StartedAt,
    [Field(5, Codec = typeof(JobFields))] AttemptOutcome? Outcome,
    [Field(6, Codec = typeof(JobFields))] AttemptOutcome? Failure,
    [Field(7, Presence.Optional, Min = long.MinValue)] WallTime RetryAt,
    [Field(8, CountMax = EarlierAttempt.CountMax)] IReadOnlyList<EarlierAttempt> Earlier,
    [Field(10, Presence.Optional, Min = 1, Max = JobLimits.AttemptMax)] int Handovers,
    [Field(11)] SavedNumbers? Saved,
    [Field(12, Presence.Optional, Max = JobLimits.NanosecondsMax)] Duration Waited);

using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Writes and reads a job, for snapshots and archive files. The jobs that it reads share their
/// equal values.</summary>
internal sealed class LedgerJobCodec(
    SpecCache specs, SharedValues<JobTerms> terms, SharedValues<string> texts)
{
    public static void Write(FieldWriter writer, LedgerJob job) => JobImage.Write(writer, new JobImage(
        job.Id, job.Stored.Bytes, job.Submitted, job.State, job.Reason, job.CancelledAt, job.Ended,
        job.ChangedOp, ImagesOf(job), job.Key, job.Terms, job.Completion, job.Since, job.Retries.Newest,
        job.Crossed, job.Owner, job.IsRestored, job.IsHeld, job.ResumedAt, job.Once, job.Parent, job.Notes,
        job.CancelledBy, job.SharedWith, job.IsBroken, job.Verdict, job.AwaitsVerdict));

    public LedgerJob? Read(ref FieldReader reader)
    {
        if (JobImage.Read(ref reader) is not { } job) return null;
        if (specs.Read(ref reader, job.Spec.Span) is not { } spec) return null;
        var slots = job.Slots.Select(SlotOf).ToArray();
        var its = terms.Of(job.Terms ?? JobCommandCodec.TermsOfOld(spec.Spec));
        var bytes = spec.Bytes.Length + slots.Sum(slot => slot.Bytes) + LedgerJob.BytesOf(job.Once);
        return new LedgerJob(
            job.Id, spec, job.Submitted, job.State, texts.Of(job.Reason), job.Cancelled, job.Ended,
            job.ChangedOp, bytes, slots, job.Key, its)
        {
            Completion = job.Completion,
            Since = job.Since ?? job.Submitted,
            Retries = new CountedRetries(
                its.RetryBudget, its.RetryBudgetPerWorkflow,
                job.Slots.Any(slot => slot.Share > 0) ? job.Slots.Select(slot => slot.Share).ToArray() : [],
                job.Retries.Count == 0 ? [] : job.Retries.ToArray()),
            Crossed = job.Crossed,
            Owner = job.Owner is null ? null : texts.Of(job.Owner),
            IsRestored = job.IsRestored,
            IsHeld = job.IsHeld,
            ResumedAt = job.Resumed,
            Once = job.Once,
            Parent = job.Parent,
            CancelledBy = job.CancelledBy,
            SharedWith = job.SharedWith.Count == 0 ? [] : job.SharedWith.ToArray(),
            IsBroken = job.IsBroken,
            Verdict = job.Verdict,
            AwaitsVerdict = job.AwaitsVerdict,
            Notes = job.Notes.Count == 0 ? [] : job.Notes.ToArray(),
        };
    }

    private static LedgerSlotImage[] ImagesOf(LedgerJob job)
    {
        var images = new LedgerSlotImage[job.Slots.Count];
        foreach (var slot in job.Slots)
            images[slot.Slot] = new LedgerSlotImage(
                slot.Slot, slot.Epoch, slot.Stage, slot.Datacenter, slot.Outcome, slot.Refusals,
                job.Retries.ShareOf(slot.Slot), slot.ShareRevision, slot.Since, slot.Moved, slot.Saved);
        return images;
    }

    private LedgerSlot SlotOf(LedgerSlotImage slot) => new(
        slot.Slot, slot.Epoch, slot.Stage, texts.Of(slot.Datacenter), slot.Outcome,
        slot.Outcome is null ? 0 : JobFields.Measure(slot.Outcome, JobFields.Write).Digest,
        slot.Refusals.Count == 0 ? [] : slot.Refusals.ToArray())
    {
        ShareRevision = slot.ShareRevision,
        Since = slot.Since,
        Moved = slot.Moved,
        Saved = slot.Saved,
    };
}

/// <summary>A <see cref="LedgerSlot"/> as it is stored, with its share of the job's retries.</summary>
[Encoded]
internal sealed partial record LedgerSlotImage(
    [Field(1, Max = JobLimits.DatacentersMax - 1)] int Slot,
    [Field(2, Max = JobLimits.EpochMax)] int Epoch,
    [Field(3)] SlotStage Stage,
    [Field(4, Presence.Written, Max = JobLimits.NameLengthMax)] string Datacenter,
    [Field(5, Codec = typeof(JobFields))] SlotOutcome? Outcome,
    [Field(6, CountMax = int.MaxValue)] IReadOnlyList<SlotRefusal> Refusals,
    [Field(7, Presence.Optional, Max = JobLimits.RetryBudgetMax)] int Share,
    [Field(8, Presence.Optional)] long ShareRevision,
    [Field(9, Presence.Written, Min = long.MinValue)] WallTime Since,
    [Field(10)] MovedPart? Moved,
    [Field(11)] SavedSlot? Saved);

/// <summary>A <see cref="LedgerJob"/> as it is stored.</summary>
[Encoded]
internal sealed partial record JobImage(
    [Field(1)] JobId Id,
    [Field(2, Max = int.MaxValue)] ReadOnlyMemory<byte> Spec,
    [Field(3, Min = long.MinValue)] WallTime Submitted,
    [Field(4)] JobState State,
    [Field(5, Presence.Written, Max = JobLimits.ReasonLengthMax)] string Reason,
    [Field(6, Min = long.MinValue)] WallTime? Cancelled,
    [Field(7, Min = long.MinValue)] WallTime? Ended,
    [Field(8, Min = 1)] long ChangedOp,
    [Field(9, CountMax = JobLimits.DatacentersMax)] IReadOnlyList<LedgerSlotImage> Slots,
    [Field(10)] IdempotencyKey? Key,
    [Field(11)] JobTerms? Terms,
    [Field(12, Presence.Written)] CompletionReason Completion,
    [Field(13, Min = long.MinValue)] WallTime? Since,
    [Field(14, CountMax = int.MaxValue)] IReadOnlyList<AttemptKey> Retries,
    [Field(15, Max = JobLimits.ReasonLengthMax)] string? Crossed,
    [Field(16, Max = JobLimits.NameLengthMax)] string? Owner,
    [Field(17, Presence.Optional)] bool IsRestored,
    [Field(18, Presence.Optional)] bool IsHeld,
    [Field(19, Min = long.MinValue)] WallTime? Resumed,
    [Field(20)] LedgerBeforeAfter? Once,
    [Field(21)] JobId? Parent,
    [Field(22, CountMax = DecisionNote.StoredMax)] IReadOnlyList<DecisionNote> Notes,
    [Field(23, Max = JobLimits.ReasonLengthMax)] string? CancelledBy,
    [Field(24, CountMax = OtherJob.CountMax)] IReadOnlyList<OtherJob> SharedWith,
    [Field(25, Presence.Optional)] bool IsBroken,
    [Field(26)] Verdict? Verdict,
    [Field(27, Presence.Optional)] bool AwaitsVerdict)
{
    private void AfterRead(ref FieldReader reader)
    {
        for (var i = 0; i < Slots.Count; i++) if (Slots[i].Slot != i) reader.Fail($"slot {i} is missing");
    }
}

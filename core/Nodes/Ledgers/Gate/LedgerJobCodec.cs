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
        job.ChangedOp, job.Slots, job.Key, job.Terms, job.Completion, job.Since, job.Retries, job.Crossed,
        job.Owner, job.IsRestored, job.IsHeld, job.ResumedAt, job.Once, job.Parent));

    public LedgerJob? Read(ref FieldReader reader)
    {
        if (JobImage.Read(ref reader) is not { } job) return null;
        if (specs.Read(ref reader, job.Spec.Span) is not { } spec) return null;
        var bytes = spec.Bytes.Length + job.Slots.Sum(slot => slot.Bytes) + LedgerJob.BytesOf(job.Once);
        return new LedgerJob(
            job.Id, spec, job.Submitted, job.State, texts.Of(job.Reason), job.Cancelled, job.Ended,
            job.ChangedOp, bytes, job.Slots.Select(Completed).ToArray(), job.Key,
            terms.Of(job.Terms ?? JobCommandCodec.TermsOfOld(spec.Spec)))
        {
            Completion = job.Completion,
            Since = job.Since ?? job.Submitted,
            Retries = job.Retries.Count == 0 ? [] : job.Retries.ToArray(),
            Crossed = job.Crossed,
            Owner = job.Owner is null ? null : texts.Of(job.Owner),
            IsRestored = job.IsRestored,
            IsHeld = job.IsHeld,
            ResumedAt = job.Resumed,
            Once = job.Once,
            Parent = job.Parent,
        };
    }

    private LedgerSlot Completed(LedgerSlot slot) => slot with
    {
        Datacenter = texts.Of(slot.Datacenter),
        OutcomeDigest = slot.Outcome is null ? 0 : JobFields.Measure(slot.Outcome, JobFields.Write).Digest,
        Refusals = slot.Refusals.Count == 0 ? [] : slot.Refusals.ToArray(),
    };
}

/// <summary>A <see cref="LedgerJob"/> as it is stored. Older releases did not write its terms and
/// <paramref name="Since"/>.</summary>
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
    [Field(9, CountMax = JobLimits.DatacentersMax)] IReadOnlyList<LedgerSlot> Slots,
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
    [Field(21)] JobId? Parent)
{
    private void AfterRead(ref FieldReader reader)
    {
        for (var i = 0; i < Slots.Count; i++) if (Slots[i].Slot != i) reader.Fail($"slot {i} is missing");
    }
}

using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Writes and reads a job, for snapshots and archive files.</summary>
internal sealed class LedgerJobCodec(
    SpecCache specs, SharedValues<JobTerms> terms, SharedValues<string> texts)
{
    public static void Write(FieldWriter writer, LedgerJob job)
    {
        writer.Nested(1, job.Id, JobIdFields.Write);
        writer.Bytes(2, job.Stored.Bytes);
        writer.Number(3, job.Submitted.UnixMilliseconds);
        writer.Number(4, (long)job.State);
        writer.Text(5, job.Reason);
        if (job.CancelledAt is { } cancelled) writer.Number(6, cancelled.UnixMilliseconds);
        if (job.Ended is { } ended) writer.Number(7, ended.UnixMilliseconds);
        writer.Number(8, job.ChangedOp);
        foreach (var slot in job.Slots) writer.Nested(9, slot, WriteSlot);
        if (job.Key is { } key) writer.Text(10, key.Text);
        writer.Nested(11, job.Terms, JobTerms.Write);
        writer.Number(12, (long)job.Completion);
        writer.Number(13, job.Since.UnixMilliseconds);
        foreach (var retry in job.Retries) writer.Nested(14, retry, AttemptKey.Write);
        if (job.Crossed is { } crossed) writer.Text(15, crossed);
        if (job.Owner is { } owner) writer.Text(16, owner);
        if (job.IsRestored) writer.Flag(17, true);
        if (job.IsHeld) writer.Flag(18, true);
        if (job.ResumedAt is { } resumed) writer.Number(19, resumed.UnixMilliseconds);
        if (job.Once is { } once) writer.Nested(20, once, LedgerBeforeAfter.Write);
        if (job.Parent is { } parent) writer.Nested(21, parent, JobIdFields.Write);
    }

    public LedgerJob? Read(ref FieldReader reader)
    {
        var job = new JobParts();
        while (reader.Next(out var field)) ReadField(ref reader, field, job);
        reader.Require(1, "id");
        reader.Require(2, "spec");
        reader.Require(3, "submitted");
        reader.Require(4, "state");
        reader.Require(8, "changedOp");
        var (spec, slots) = (job.Spec, job.Slots);
        for (var i = 0; i < slots.Count; i++) if (slots[i].Slot != i) reader.Fail($"slot {i} is missing");
        if (reader.Fault is not null) return null;
        var bytes = spec!.Bytes.Length + slots.Sum(slot => slot.Bytes) + LedgerJob.BytesOf(job.Once);
        return new LedgerJob(
            job.Id, spec, job.Submitted, job.State, texts.Of(job.Reason), job.Cancelled, job.Ended,
            job.ChangedOp, bytes, slots.ToArray(), job.Key,
            terms.Of(job.Terms ?? JobCommandCodec.TermsOfOld(spec.Spec)))
        {
            Completion = job.Completion,
            Since = job.Since ?? job.Submitted,
            Retries = job.Retries.Count == 0 ? [] : job.Retries.ToArray(),
            Crossed = job.Crossed,
            Owner = job.Owner,
            IsRestored = job.IsRestored,
            IsHeld = job.IsHeld,
            ResumedAt = job.Resumed,
            Once = job.Once,
            Parent = job.Parent,
        };
    }

    private void ReadField(ref FieldReader reader, int field, JobParts job)
    {
        switch (field)
        {
            case 1: job.Id = reader.Nested("id", JobIdFields.Read); break;
            case 2: job.Spec = specs.Read(ref reader); break;
            case 3: job.Submitted = new WallTime(reader.Number("submitted")); break;
            case 4: job.State = reader.Choice("state", JobState.Cancelled); break;
            case 5: job.Reason = reader.Text("reason", JobLimits.ReasonLengthMax); break;
            case 6: job.Cancelled = new WallTime(reader.Number("cancelled")); break;
            case 7: job.Ended = new WallTime(reader.Number("ended")); break;
            case 8: job.ChangedOp = reader.Number("changedOp", 1); break;
            case 9: reader.Element("slots", job.Slots, JobLimits.DatacentersMax, ReadSlot); break;
            case 10: job.Key = IdempotencyKey.Read(ref reader, "key"); break;
            case 11: job.Terms = reader.Nested("terms", JobTerms.Read); break;
            case 12: job.Completion = reader.Choice("completion", CompletionReason.DeadlineExpired); break;
            case 13: job.Since = new WallTime(reader.Number("since")); break;
            case 14: job.Retries.Add(reader.Nested("retries", AttemptKey.Read)); break;
            case 15: job.Crossed = reader.Text("crossed", JobLimits.ReasonLengthMax); break;
            case 16: job.Owner = texts.Of(reader.Text("owner", JobLimits.NameLengthMax)); break;
            case 17: job.IsRestored = reader.Flag("isRestored"); break;
            case 18: job.IsHeld = reader.Flag("isHeld"); break;
            case 19: job.Resumed = new WallTime(reader.Number("resumed")); break;
            case 20: job.Once = reader.Nested("once", LedgerBeforeAfter.Read); break;
            case 21: job.Parent = reader.Nested("parent", JobIdFields.Read); break;
            default: break;
        }
    }

    private static void WriteSlot(FieldWriter writer, LedgerSlot slot)
    {
        writer.Number(1, slot.Slot);
        writer.Number(2, slot.Epoch);
        writer.Number(3, (long)slot.Stage);
        writer.Text(4, slot.Datacenter);
        if (slot.Outcome is { } outcome) writer.Nested(5, outcome, JobFields.Write);
        foreach (var refusal in slot.Refusals) writer.Nested(6, refusal, SlotRefusal.Write);
        if (slot.Share > 0) writer.Number(7, slot.Share);
        if (slot.ShareRevision > 0) writer.Number(8, slot.ShareRevision);
        writer.Number(9, slot.Since.UnixMilliseconds);
        if (slot.Moved is { } moved) writer.Nested(10, moved, MovedPart.Write);
        if (slot.Saved is { } saved) writer.Nested(11, saved, SavedSlot.Write);
    }

    private LedgerSlot? ReadSlot(ref FieldReader reader)
    {
        int number = 0, epoch = 0, share = 0;
        var shareRevision = 0L;
        WallTime since = default;
        var stage = SlotStage.Unassigned;
        var datacenter = "";
        SlotOutcome? outcome = null;
        MovedPart? moved = null;
        SavedSlot? saved = null;
        var refusals = new List<SlotRefusal>();
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: number = reader.Integer("slot", 0, JobLimits.DatacentersMax - 1); break;
                case 2: epoch = reader.Integer("epoch", 0, JobLimits.EpochMax); break;
                case 3: stage = reader.Choice("stage", SlotStage.Lost); break;
                case 4: datacenter = reader.Text("datacenter", JobLimits.NameLengthMax); break;
                case 5: outcome = reader.Nested("outcome", SlotOutcome.Read); break;
                case 6: reader.Element("refusals", refusals, int.MaxValue, SlotRefusal.Read); break;
                case 7: share = reader.Integer("share", 0, JobLimits.RetryBudgetMax); break;
                case 8: shareRevision = reader.Number("shareRevision", 0); break;
                case 9: since = new WallTime(reader.Number("since")); break;
                case 10: moved = reader.Nested("moved", MovedPart.Read); break;
                case 11: saved = reader.Nested("saved", SavedSlot.Read); break;
                default: break;
            }
        }

        reader.Require(1, "slot");
        reader.Require(2, "epoch");
        reader.Require(3, "stage");
        if (reader.Fault is not null) return null;
        var digest = outcome is null ? 0 : JobFields.Measure(outcome, JobFields.Write).Digest;
        SlotRefusal[] refused = refusals.Count == 0 ? [] : [.. refusals];
        return new LedgerSlot(number, epoch, stage, texts.Of(datacenter), outcome, digest, refused)
        {
            Share = share,
            ShareRevision = shareRevision,
            Since = since,
            Moved = moved,
            Saved = saved,
        };
    }

    /// <summary>The fields of a job that were read so far.</summary>
    private sealed class JobParts
    {
        public JobId Id;
        public StoredSpec? Spec;
        public WallTime Submitted;
        public JobState State;
        public string Reason = "";
        public WallTime? Cancelled, Ended, Since, Resumed;
        public bool IsRestored, IsHeld;
        public long ChangedOp;
        public readonly List<LedgerSlot> Slots = [];
        public IdempotencyKey? Key;
        public JobTerms? Terms;
        public CompletionReason Completion = CompletionReason.Waiting;
        public readonly List<AttemptKey> Retries = [];
        public string? Crossed, Owner;
        public LedgerBeforeAfter? Once;
        public JobId? Parent;
    }
}

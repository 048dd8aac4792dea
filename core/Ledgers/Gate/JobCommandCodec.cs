using System.Diagnostics;
using Hyperscale.Det.Files;
using Hyperscale.Det.Idempotency;
using Hyperscale.Det.JobCodec;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Ledgers.Gate;

/// <summary>Encodes a <see cref="JobCommand"/> for a log entry, as one field with the command's
/// number.</summary>
public static partial class JobCommandCodec
{
    private const int Created = 1;
    private const int Assigned = 2;
    private const int Starting = 3;
    private const int Released = 4;
    private const int Reported = 5;
    private const int Cancel = 6;
    private const int Deadline = 7;
    private const int Unplaceable = 8;
    private const int Refused = 9;
    private const int Withdrawn = 10;
    private const int Expired = 11;
    private const int Waiting = 13;
    private const int Moved = 14;
    private const int Retried = 15;
    private const int JobsExpired = 16;
    private const int Archived = 17;

    public static byte[] Encode(JobCommand command)
    {
        var writer = new FieldWriter();
        var mark = writer.Begin(NumberOf(command));
        Write(writer, command);
        writer.End(mark);
        return writer.ToArray();
    }

    private static void Write(FieldWriter writer, JobCommand command)
    {
        switch (command)
        {
            case JobCommand.JobCreated created:
                Write(writer, created);
                break;
            case JobCommand.JobRefused(var refused, var why):
                writer.Nested(1, refused, KeyFields.Write);
                writer.Text(2, JobLimits.Clip(why));
                break;
            case JobCommand.JobWithdrawn(var job, var reason):
                WriteEnd(writer, job, reason);
                break;
            case JobCommand.KeysExpired expired:
                writer.Nested(1, expired.Retention, KeyFields.Write);
                break;
            case JobCommand.JobsExpired limits:
                writer.Number(1, limits.Retention.Nanoseconds);
                writer.Number(2, limits.BytesMax);
                break;
            case JobCommand.JobsArchived archived:
                writer.Nested(1, archived.File, FileMessage.WriteId);
                ArchiveFile.WriteOps(writer, 2, [.. archived.Ops]);
                break;
            case JobCommand.RetryCounted(var attempt):
                writer.Nested(1, attempt, JobFields.Write);
                break;
            case JobCommand.CancelRequested(var job) cancel:
                writer.Nested(1, job, JobFields.Write);
                if (cancel.Crossed is { } crossed) writer.Text(2, JobLimits.Clip(crossed));
                break;
            case JobCommand.DeadlineReached(var job):
                writer.Nested(1, job, JobFields.Write);
                break;
            case JobCommand.JobUnplaceable(var job, var reason):
                WriteEnd(writer, job, reason);
                break;
            default:
                WriteOfSlot(writer, command);
                break;
        }
    }

    private static void WriteOfSlot(FieldWriter writer, JobCommand command)
    {
        switch (command)
        {
            case JobCommand.SlotAssigned assigned:
                writer.Nested(1, assigned.Slot, JobFields.Write);
                writer.Text(2, assigned.Datacenter);
                break;
            case JobCommand.SlotMoved moved:
                writer.Nested(1, moved.Slot, JobFields.Write);
                writer.Text(2, moved.Datacenter);
                break;
            case JobCommand.SlotWaiting(var slot):
                writer.Nested(1, slot, JobFields.Write);
                break;
            case JobCommand.SlotStarting(var slot):
                writer.Nested(1, slot, JobFields.Write);
                break;
            case JobCommand.SlotReleased released:
                writer.Nested(1, released.Slot, JobFields.Write);
                writer.Text(2, JobLimits.Clip(released.Reason));
                break;
            case JobCommand.SlotReported reported:
                writer.Nested(1, reported.Slot, JobFields.Write);
                writer.Nested(2, reported.Outcome, JobFields.Write);
                break;
            case JobCommand.BudgetShare share:
                Write(writer, share);
                break;
            default:
                throw new UnreachableException($"unhandled {command}");
        }
    }

    private static void Write(FieldWriter writer, JobCommand.JobCreated created)
    {
        writer.Nested(1, created.Spec, JobFields.Write);
        if (created.Reserved is { } reserved) writer.Nested(2, reserved, KeyFields.Write);
        writer.Nested(3, created.Terms, JobFields.Write);
        foreach (var datacenter in created.Datacenters) writer.Text(4, datacenter);
        MarkIfNew(writer, created);
    }

    private static void WriteEnd(FieldWriter writer, JobId job, string reason)
    {
        writer.Nested(1, job, JobFields.Write);
        writer.Text(2, JobLimits.Clip(reason));
    }

    /// <summary>Decodes a command. Null, with the fault, if this build does not know it.</summary>
    /// <param name="specs">The cache of the ledger that gets the command. It saves time.</param>
    public static JobCommand? Decode(ReadOnlySpan<byte> bytes, out string fault, SpecCache? specs = null)
    {
        var reader = new FieldReader(bytes);
        JobCommand? command = null;
        while (reader.Next(out var number))
        {
            if (number is < Created or > Archived) continue;
            var inner = reader.Enter("command");
            var parts = number is JobsExpired or Archived
                ? ReadOfArchive(number, ref inner)
                : ReadParts(number, ref inner, specs);
            reader.Leave(inner, "command");
            if (reader.Fault is null) command = Compose(number, parts);
        }

        reader.Require(command is not null, "command");
        fault = reader.Fault ?? "";
        return reader.Fault is null ? command : null;
    }

    private static int NumberOf(JobCommand command) => command switch
    {
        JobCommand.JobCreated => Created,
        JobCommand.SlotAssigned => Assigned,
        JobCommand.SlotStarting => Starting,
        JobCommand.SlotReleased => Released,
        JobCommand.SlotReported => Reported,
        JobCommand.CancelRequested => Cancel,
        JobCommand.DeadlineReached => Deadline,
        JobCommand.JobUnplaceable => Unplaceable,
        JobCommand.JobRefused => Refused,
        JobCommand.JobWithdrawn => Withdrawn,
        JobCommand.KeysExpired => Expired,
        JobCommand.BudgetShare => Share,
        JobCommand.SlotWaiting => Waiting,
        JobCommand.SlotMoved => Moved,
        JobCommand.RetryCounted => Retried,
        JobCommand.JobsExpired => JobsExpired,
        JobCommand.JobsArchived => Archived,
        _ => throw new UnreachableException($"unhandled {command}"),
    };

    private static Parts ReadParts(int number, ref FieldReader reader, SpecCache? specs)
    {
        var parts = default(Parts);
        while (reader.Next(out var field))
        {
            switch ((number, field))
            {
                case (Created, 1) when specs is not null: parts.Stored = specs.Read(ref reader); break;
                case (Created, 1): parts.Spec = reader.Nested("spec", JobFields.ReadJobSpec); break;
                case (Created, 2) or (Refused, 1):
                    parts.Reserved = reader.Nested("key", KeyFields.ReadReserved);
                    break;
                case (Created, 3): parts.Terms = reader.Nested("terms", JobFields.ReadJobTerms); break;
                case (Created, 4):
                    if (reader.HasRoom("datacenters", parts.Texts?.Count ?? 0, JobLimits.DatacentersMax))
                        (parts.Texts ??= []).Add(reader.Text("datacenter", JobLimits.NameLengthMax));
                    break;
                case (Retried, 1): parts.Attempt = reader.Nested("attempt", JobFields.ReadAttemptKey); break;
                case (Expired, 1):
                    parts.Retention = reader.Nested("retention", KeyFields.ReadRetention);
                    break;
                case (Cancel or Deadline or Unplaceable or Withdrawn, 1):
                    parts.Job = reader.Nested("job", JobFields.ReadJobId);
                    break;
                case (_, 1): parts.Slot = reader.Nested("slot", JobFields.ReadSlotKey); break;
                case (Assigned or Moved, 2):
                    parts.Text = reader.Text("datacenter", JobLimits.NameLengthMax);
                    break;
                case (Released or Unplaceable or Refused or Withdrawn or Cancel, 2):
                    parts.Text = reader.Text("reason", JobLimits.ReasonLengthMax);
                    break;
                case (Reported, 2):
                    parts.Outcome = reader.Nested("outcome", JobFields.ReadSlotOutcome);
                    break;
                default: ReadPast(number, field, ref reader, ref parts); break;
            }
        }

        reader.Require(1, number == Created ? "spec" : "first part");
        if (number is Assigned or Released or Reported or Unplaceable or Refused or Withdrawn or Moved)
            reader.Require(2, "second part");
        RequirePast(number, ref reader);
        return parts;
    }

    private static Parts ReadOfArchive(int number, ref FieldReader reader)
    {
        var parts = default(Parts);
        while (reader.Next(out var field))
        {
            switch ((number, field))
            {
                case (JobsExpired, 1): parts.Time = new Duration(reader.Number("retention", 0)); break;
                case (JobsExpired, 2): parts.Bytes = reader.Number("bytesMax", 0); break;
                case (Archived, 1): parts.File = reader.Nested("file", FileMessage.ReadId); break;
                case (Archived, 2): parts.Ops = ArchiveFile.ReadOps(ref reader); break;
                default: break;
            }
        }

        reader.Require(1, "first part");
        reader.Require(2, "second part");
        return parts;
    }

    private static JobCommand Compose(int number, in Parts parts) => number switch
    {
        Created => CreatedOf(parts.Spec ?? parts.Stored!.Spec, parts) with
        {
            Stored = parts.Stored,
            Datacenters = parts.Texts ?? [],
        },
        Assigned => new JobCommand.SlotAssigned(parts.Slot, parts.Text!),
        Starting => new JobCommand.SlotStarting(parts.Slot),
        Released => new JobCommand.SlotReleased(parts.Slot, parts.Text!),
        Reported => new JobCommand.SlotReported(parts.Slot, parts.Outcome!),
        Cancel => new JobCommand.CancelRequested(parts.Job) { Crossed = parts.Text },
        Deadline => new JobCommand.DeadlineReached(parts.Job),
        Unplaceable => new JobCommand.JobUnplaceable(parts.Job, parts.Text!),
        Refused => new JobCommand.JobRefused(parts.Reserved!, parts.Text!),
        Withdrawn => new JobCommand.JobWithdrawn(parts.Job, parts.Text!),
        Expired => new JobCommand.KeysExpired(parts.Retention),
        Share => new JobCommand.BudgetShare(parts.Slot, parts.Amount, parts.Revision),
        Waiting => new JobCommand.SlotWaiting(parts.Slot),
        Moved => new JobCommand.SlotMoved(parts.Slot, parts.Text!),
        Retried => new JobCommand.RetryCounted(parts.Attempt),
        JobsExpired => new JobCommand.JobsExpired(parts.Time, parts.Bytes),
        Archived => new JobCommand.JobsArchived(parts.File, parts.Ops!),
        _ => throw new UnreachableException($"unhandled {number}"),
    };

    private struct Parts
    {
        public JobId Job;
        public SlotKey Slot;
        public string? Text;
        public List<string>? Texts;
        public JobSpec? Spec;
        public StoredSpec? Stored;
        public SlotOutcome? Outcome;
        public IdempotencyReservedEvent? Reserved;
        public KeyRetention Retention;
        public JobTerms? Terms;
        public int Amount;
        public long Revision;
        public bool AsksForRetries;
        public AttemptKey Attempt;
        public Duration Time;
        public long Bytes;
        public FileId File;
        public long[]? Ops;
    }
}

using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Encodes a <see cref="JobCommand"/> for a log entry, as one field with the command's
/// number.</summary>
public static partial class JobCommandCodec
{
    public static byte[] Encode(JobCommand command)
    {
        var writer = new FieldWriter();
        var kind = JobCommand.KindOf(command);
        var mark = writer.Begin((int)kind);
        JobCommand.WriteFields(writer, kind, command);
        writer.End(mark);
        return writer.ToArray();
    }

    /// <summary>Decodes a command. Null, with the fault, if this build does not know it.</summary>
    /// <param name="specs">The cache of the ledger that gets the command. It saves time.</param>
    public static JobCommand? Decode(ReadOnlySpan<byte> bytes, out string fault, SpecCache? specs = null)
    {
        var reader = new FieldReader(bytes);
        JobCommand? command = null;
        while (reader.Next(out var number))
        {
            var kind = (JobCommandKind)number;
            if (kind > JobCommandKind.VersionRaised) continue;
            var inner = reader.Enter("command");
            command = kind == JobCommandKind.JobCreated
                ? ReadCreated(ref inner, specs)
                : JobCommand.ReadFields(ref inner, kind);
            reader.Leave(inner, "command");
        }

        reader.Require(command is not null, "command");
        fault = reader.Fault ?? "";
        return reader.Fault is null ? command : null;
    }

    internal static void WriteCreated(FieldWriter writer, JobCommand.JobCreated created)
    {
        writer.Nested(1, created.Spec, JobFields.Write);
        if (created.Reserved is { } reserved) writer.Nested(2, reserved, IdempotencyReservedEvent.Write);
        writer.Nested(3, created.Terms, JobTerms.Write);
        foreach (var datacenter in created.Datacenters) writer.Text(4, datacenter);
        MarkIfNew(writer, created);
        if (created.Owner is { } owner) writer.Text(6, owner);
        foreach (var note in created.Notes) writer.Nested(7, note, DecisionNote.Write);
    }

    internal static JobCommand.JobCreated? ReadCreated(ref FieldReader reader, SpecCache? specs)
    {
        JobSpec? spec = null;
        StoredSpec? stored = null;
        IdempotencyReservedEvent? reserved = null;
        JobTerms? terms = null;
        var (datacenters, notes) = (new List<string>(), new List<DecisionNote>());
        var isNew = false;
        string? owner = null;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1 when specs is not null: stored = specs.Read(ref reader); break;
                case 1: spec = reader.Nested("spec", JobFields.ReadJobSpec); break;
                case 2: reserved = reader.Nested("key", IdempotencyReservedEvent.Read); break;
                case 3: terms = reader.Nested("terms", JobTerms.Read); break;
                case 4 when reader.HasRoom("datacenters", datacenters.Count, JobLimits.DatacentersMax):
                    datacenters.Add(reader.Text("datacenter", JobLimits.NameLengthMax));
                    break;
                case NewMark: isNew = reader.Flag("asksForRetries"); break;
                case 6: owner = reader.Text("owner", JobLimits.NameLengthMax); break;
                case 7: reader.Element("notes", notes, DecisionNote.StoredMax, DecisionNote.Read); break;
                default: break;
            }
        }

        reader.Require(1, "spec");
        spec ??= stored?.Spec;
        if (reader.Fault is not null || spec is null) return null;
        var created = CreatedOf(spec, reserved, terms, isNew);
        return created with { Stored = stored, Datacenters = datacenters, Owner = owner, Notes = notes };
    }
}

/// <summary>The encoded numbers of <see cref="JobCommand"/>. Never change or reuse one.</summary>
internal enum JobCommandKind
{
    JobCreated = 1,
    SlotAssigned = 2,
    SlotStarting = 3,
    SlotReleased = 4,
    SlotReported = 5,
    CancelRequested = 6,
    DeadlineReached = 7,
    JobUnplaceable = 8,
    JobRefused = 9,
    JobWithdrawn = 10,
    KeysExpired = 11,
    BudgetShare = 12,
    SlotWaiting = 13,
    SlotMoved = 14,
    RetryCounted = 15,
    JobsExpired = 16,
    JobsArchived = 17,
    JobHeld = 18,
    JobResumed = 19,
    OnceStarted = 20,
    SlotSaved = 21,
    SlotLost = 22,
    JobJudged = 23,
    VersionRaised = 24,
}

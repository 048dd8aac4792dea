using Hyperscale.Det.Kernel;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Idempotency;

/// <summary>A job that was dispatched to a datacenter, in the datacenter's replicated ledger.</summary>
/// <param name="Key">The submission's key; null without one.</param>
/// <param name="Status">Pending while reserved, committed after a start, rejected if it was released before a
/// start.</param>
/// <param name="Answer">Why it was rejected; empty otherwise.</param>
/// <param name="Created">When it was reserved.</param>
/// <param name="Settled">When it was settled; null while pending.</param>
/// <param name="Ended">When the datacenter released its last slot. Its time to live counts from here.</param>
public sealed record IdempotencyLedgerEntry(
    IdempotencyKey? Key,
    JobId Job,
    IdempotencyStatus Status,
    string Answer,
    WallTime Created,
    WallTime? Settled,
    WallTime? Ended)
{
    public static void Write(FieldWriter writer, IdempotencyLedgerEntry entry)
    {
        if (entry.Key is { } key) writer.Text(1, key.Text);
        writer.Nested(2, entry.Job, KeyFields.Write);
        writer.Number(3, (long)entry.Status);
        if (entry.Answer.Length > 0) writer.Text(4, entry.Answer);
        writer.Number(5, entry.Created.UnixMilliseconds);
        if (entry.Settled is { } settled) writer.Number(6, settled.UnixMilliseconds);
        if (entry.Ended is { } ended) writer.Number(7, ended.UnixMilliseconds);
    }

    public static IdempotencyLedgerEntry? Read(ref FieldReader reader)
    {
        IdempotencyKey? key = null;
        JobId job = default;
        var status = IdempotencyStatus.Pending;
        var answer = "";
        WallTime created = default;
        WallTime? settled = null, ended = null;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: key = KeyFields.ReadKey(ref reader); break;
                case 2: job = reader.Nested("job", KeyFields.ReadJob); break;
                case 3: status = reader.Choice("status", IdempotencyStatus.Rejected); break;
                case 4: answer = reader.Text("answer", KeyFields.AnswerLengthMax); break;
                case 5: created = new WallTime(reader.Number("created")); break;
                case 6: settled = new WallTime(reader.Number("settled")); break;
                case 7: ended = new WallTime(reader.Number("ended")); break;
                default: break;
            }
        }

        reader.Require(2, "job");
        reader.Require(3, "status");
        reader.Require(5, "created");
        reader.Require(status == IdempotencyStatus.Pending == settled is null, "when it was settled");
        reader.Require(status != IdempotencyStatus.Rejected || ended is not null, "when it was rejected");
        reader.Require(status != IdempotencyStatus.Pending || ended is null, "what its status goes with");
        return reader.Fault is null
            ? new IdempotencyLedgerEntry(key, job, status, answer, created, settled, ended)
            : null;
    }
}

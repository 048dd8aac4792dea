using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>What a ledger keeps in memory about a file of ended jobs.</summary>
/// <param name="Ops">The ops in the ids of its jobs, rising. The file has the jobs in this order.</param>
/// <param name="Ended">When the last of its jobs ended.</param>
/// <param name="Summaries">Encoded; empty once no list of jobs reaches so far back.</param>
internal sealed record ArchiveFile(
    FileId Id, long[] Ops, WallTime Ended, [field: NotInFingerprint("follows from Id")] byte[] Summaries)
{
    public const int JobsMax = 1024;

    public static ArchiveFile Of(FileId id, IReadOnlyList<LedgerJob> jobs)
    {
        var writer = new FieldWriter();
        foreach (var job in jobs) writer.Nested(1, job.ToSummary(), JobSummary.Write);
        return new ArchiveFile(
            id, [.. jobs.Select(job => job.Id.Op)], jobs.Max(job => job.GetEndTime()), writer.ToArray());
    }

    public bool Has(long op) => op >= Ops[0] && op <= Ops[^1] && Array.BinarySearch(Ops, op) >= 0;

    public List<JobSummary> ReadSummaries()
    {
        var reader = new FieldReader(Summaries);
        var summaries = new List<JobSummary>();
        while (reader.Next(out _)) reader.Element("summaries", summaries, JobsMax, JobSummary.Read);
        return summaries;
    }

    public static void Write(FieldWriter writer, ArchiveFile file)
    {
        writer.Nested(1, file.Id, FileId.Write);
        WriteOps(writer, 2, file.Ops);
        writer.Number(3, file.Ended.UnixMilliseconds);
        writer.Bytes(4, file.Summaries);
    }

    public static ArchiveFile? Read(ref FieldReader reader)
    {
        var file = new ArchiveFile(default, [], default, []);
        while (reader.Next(out var field))
        {
            file = field switch
            {
                1 => file with { Id = reader.Nested("file", FileId.Read) },
                2 => file with { Ops = [.. ReadOps(ref reader, "jobs")] },
                3 => file with { Ended = new WallTime(reader.Number("ended")) },
                4 => file with { Summaries = reader.Bytes("summaries", int.MaxValue).ToArray() },
                _ => file,
            };
        }

        reader.Require(file.Id.IsArchive, "file");
        reader.Require(2, "jobs");
        reader.Require(3, "ended");
        reader.Require(
            file.Summaries.Length == 0
            || file.ReadSummaries().Select(job => job.Id.Op).SequenceEqual(file.Ops),
            "a summary");
        return reader.Fault is null ? file : null;
    }

    /// <summary>Writes rising ops, each as its distance from the one before.</summary>
    public static void WriteOps(FieldWriter writer, int field, IReadOnlyList<long> ops)
    {
        var mark = writer.Begin(field);
        for (var i = 0; i < ops.Count; i++) writer.Packed((ulong)(ops[i] - (i == 0 ? 0 : ops[i - 1])));
        writer.End(mark);
    }

    public static IReadOnlyList<long> ReadOps(ref FieldReader reader, string name)
    {
        var rest = reader.Bytes(name, JobsMax * Varint.BytesMax);
        var (ops, op) = (new List<long>(), 0L);
        while (!rest.IsEmpty && reader.Fault is null && reader.HasRoom(name, ops.Count, JobsMax))
        {
            if (Varint.TryRead(ref rest, out var step) && step > 0 && step <= (ulong)(long.MaxValue - op))
                ops.Add(op += (long)step);
            else reader.Fail($"{name} are not rising numbers");
        }

        reader.Require(ops.Count > 0, name);
        return ops;
    }
}

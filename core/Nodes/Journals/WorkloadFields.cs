using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Journals;

/// <summary>Encodes what a host tells a node about its workloads and its machine.</summary>
internal static class WorkloadFields
{
    public static void Write(FieldWriter writer, NodeInput.WorkloadReported reported)
    {
        writer.Nested(1, reported.Attempt, AttemptKey.Write);
        writer.Nested(2, reported.Stats, AttemptStats.Write);
        if (reported.Recent.Count > 0) writer.Nested(3, reported.Recent, LatencyDigestFields.Write);
    }

    public static NodeInput.WorkloadReported ReadReported(ref FieldReader reader) => new(
        reader.At(1).Nested("attempt", AttemptKey.Read),
        reader.At(2).Nested("stats", AttemptStats.Read)!)
    {
        Recent = ReadRecent(ref reader, 3),
    };

    public static void Write(FieldWriter writer, NodeInput.WorkloadExited exited)
    {
        writer.Nested(1, exited.Attempt, AttemptKey.Write);
        if (exited.ExitCode is { } code) writer.Number(2, code);
        writer.Nested(3, exited.Stats, AttemptStats.Write);
        writer.Bytes(4, exited.Output.Span);
        if (exited.Fault is { } fault) writer.Text(5, fault);
        if (exited.Recent.Count > 0) writer.Nested(6, exited.Recent, LatencyDigestFields.Write);
        writer.Flag(7, exited.IsOutOfLease);
        if (exited.End is not { } end) return;
        writer.Number(8, end.CpuNanoseconds);
        writer.Number(9, end.KilledAtLimit);
        if (end.Eviction is not { } size) return;
        writer.Number(10, size.MemoryBytes);
        writer.Number(11, size.Processes);
    }

    public static NodeInput.WorkloadExited ReadExited(ref FieldReader reader) => new(
        reader.At(1).Nested("attempt", AttemptKey.Read),
        reader.Has(2) ? reader.Integer("exitCode") : null,
        reader.At(3).Nested("stats", AttemptStats.Read)!,
        reader.At(4).Bytes("output", int.MaxValue).ToArray(),
        reader.Has(5) ? reader.Text("fault", JournalCodec.TextLengthMax) : null)
    {
        Recent = ReadRecent(ref reader, 6),
        IsOutOfLease = reader.At(7).Flag("isOutOfLease"),
        End = reader.Has(8) ? ReadEnd(ref reader) : null,
    };

    public static void Write(FieldWriter writer, NodeInput.ResourcesSampled sampled)
    {
        foreach (var workload in sampled.Workloads) writer.Nested(1, workload, Write);
        if (sampled.Node is { } node) writer.Nested(2, node, Write);
        writer.Text(3, sampled.Enforcer);
        if (sampled.Certificate is { } certificate) writer.Nested(4, certificate, CertificateReport.Write);
    }

    public static NodeInput.ResourcesSampled ReadSampled(ref FieldReader reader) => new(
        reader.All(1, "workloads", ReadWorkload), reader.Has(2) ? reader.Nested("node", ReadNode) : null)
    {
        Enforcer = reader.At(3).Text("enforcer", JournalCodec.TextLengthMax),
        Certificate = reader.Has(4) ? reader.Nested("certificate", CertificateReport.Read) : null,
    };

    private static LatencyDigest ReadRecent(ref FieldReader reader, int field) =>
        reader.Has(field) ? reader.Nested("recent", LatencyDigestFields.Read)! : LatencyDigest.Empty;

    private static void Write(FieldWriter writer, WorkloadReading workload)
    {
        writer.Nested(1, workload.Attempt, AttemptKey.Write);
        writer.Number(2, workload.Reading.At.Nanoseconds);
        foreach (var process in workload.Reading.Processes) writer.Nested(3, process, Write);
        if (workload.Reading.Group is { } group) writer.Nested(4, group, Write);
    }

    private static WorkloadReading ReadWorkload(ref FieldReader reader) => new(
        reader.At(1).Nested("attempt", AttemptKey.Read),
        new TreeReading(
            new Instant(reader.At(2).Number("at")),
            reader.All(3, "processes", ReadProcess),
            reader.Has(4) ? reader.Nested("group", ReadGroup) : null));

    private static void Write(FieldWriter writer, ProcessReading process)
    {
        writer.Number(1, process.Pid);
        writer.Number(2, process.StartTime);
        writer.Number(3, process.CpuNanoseconds);
        writer.Number(4, process.ReapedCpuNanoseconds);
        writer.Number(5, process.MemoryBytes);
        writer.Number(6, process.FileDescriptors);
        writer.Flag(7, process.IsZombie);
    }

    private static ProcessReading ReadProcess(ref FieldReader reader) => new(
        reader.At(1).Integer("pid"),
        reader.At(2).Number("startTime"),
        reader.At(3).Number("cpu"),
        reader.At(4).Number("reapedCpu"),
        reader.At(5).Number("memory"),
        reader.At(6).Integer("fileDescriptors"),
        reader.At(7).Flag("isZombie"));

    private static TreeEnd ReadEnd(ref FieldReader reader) => new(
        reader.Number("cpu"), reader.At(9).Integer("killed"))
    {
        Eviction = reader.Has(10) ? new(reader.Number("memory"), reader.At(11).Integer("processes")) : null,
    };

    private static void Write(FieldWriter writer, GroupReading group)
    {
        writer.Number(1, group.CpuNanoseconds);
        writer.Number(2, group.MemoryBytes);
        writer.Number(3, group.FileDescriptors);
        writer.Number(4, group.Processes);
        writer.Number(5, group.KilledAtLimit);
    }

    private static GroupReading ReadGroup(ref FieldReader reader) => new(
        reader.At(1).Number("cpu"),
        reader.At(2).Number("memory"),
        reader.At(3).Integer("fileDescriptors"),
        reader.At(4).Integer("processes"))
    {
        KilledAtLimit = reader.At(5).Integer("killed"),
    };

    private static void Write(FieldWriter writer, NodeReading node)
    {
        writer.Number(1, node.At.Nanoseconds);
        writer.Number(2, node.CpuNanoseconds);
        writer.Number(3, node.MemoryUsedBytes);
        writer.Number(4, node.MemoryTotalBytes);
        if (node.DiskFreeBytes is { } free) writer.Number(5, free);
    }

    private static NodeReading ReadNode(ref FieldReader reader) => new(
        new Instant(reader.At(1).Number("at")),
        reader.At(2).Number("cpu"),
        reader.At(3).Number("memoryUsed"),
        reader.At(4).Number("memoryTotal"))
    {
        DiskFreeBytes = reader.Has(5) ? reader.Number("diskFree") : null,
    };
}

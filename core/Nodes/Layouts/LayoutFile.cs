using System.Buffers.Binary;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Layouts;

/// <summary>The file <c>layout</c> of a data directory: numbered fields, then their CRC32C.</summary>
/// <remarks><c>init</c>, <c>recover</c>, <c>restore</c> and <c>resize</c> write it. A directory without one
/// takes the layout of the node file, unless its log contradicts that. A log names no members, so such a
/// directory is marked <c>Inherited</c>, and one from <c>init</c> is marked <c>New</c>. The members of a
/// group are made together, so nodes with different marks refuse each other.</remarks>
public sealed record LayoutFile(DataLayout Layout, LayoutOrigin Origin)
{
    /// <summary>The record among the files of a directory; null if it is missing or damaged.</summary>
    public static LayoutFile? In(IReadOnlyList<DiskFile> files)
    {
        if (files.FirstOrDefault(file => file.Name == WalFiles.Layout) is not { } found) return null;
        var bytes = found.Bytes.Span;
        if (bytes.Length < sizeof(uint)) return null;
        var fields = bytes[..^sizeof(uint)];
        var isWhole = BinaryPrimitives.ReadUInt32LittleEndian(bytes[fields.Length..]) == Crc32C.Of(fields);
        return isWhole ? Decode(fields) : null;
    }

    /// <summary>Replaces the file atomically.</summary>
    public IReadOnlyList<DiskCommand> Write()
    {
        var writer = new FieldWriter();
        foreach (var gate in Layout.Gates) writer.Text(1, gate.Name);
        writer.Number(2, Layout.LedgerGroups);
        writer.Number(3, Layout.ReplicasPerGroup);
        writer.Text(4, Layout.Datacenter);
        foreach (var manager in Layout.Managers) writer.Text(5, manager.Name);
        writer.Number(6, (long)Origin);
        var bytes = new byte[writer.Length + sizeof(uint)];
        writer.Written.CopyTo(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(writer.Length), Crc32C.Of(writer.Written));
        return
        [
            new DiskCommand.CreateFile(WalFiles.LayoutTemporary, bytes.Length),
            new DiskCommand.Write(WalFiles.LayoutTemporary, 0, bytes),
            new DiskCommand.SyncFile(WalFiles.LayoutTemporary),
            new DiskCommand.Rename(WalFiles.LayoutTemporary, WalFiles.Layout),
            new DiskCommand.SyncDirectory(),
        ];
    }

    private static LayoutFile? Decode(ReadOnlySpan<byte> fields)
    {
        var reader = new FieldReader(fields);
        List<NodeId> gates = [], managers = [];
        var (groups, replicas, datacenter, origin) = (0, 0, "", LayoutOrigin.Unknown);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: gates.Add(reader.Node("gate")); break;
                case 2: groups = reader.Integer("ledgerGroups", 1, ProtocolLimits.GroupsMax); break;
                case 3: replicas = reader.Integer("replicasPerGroup", 1, Topology.ReplicasMax); break;
                case 4: datacenter = reader.Text("datacenter", JobLimits.NameLengthMax); break;
                case 5: managers.Add(reader.Node("manager")); break;
                case 6: origin = reader.Choice("origin", LayoutOrigin.Inherited); break;
                default: break;
            }
        }

        for (var field = 1; field <= 4; field++) reader.Require(field, $"field {field}");
        return reader.Fault is null
            ? new LayoutFile(new DataLayout(gates, groups, replicas, datacenter, managers), origin)
            : null;
    }
}

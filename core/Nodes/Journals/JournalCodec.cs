using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;

namespace Hyperscale.Det.Nodes.Journals;

/// <summary>Encodes the entries of a journal: the number of the kind, then numbered fields.</summary>
public static class JournalCodec
{
    /// <summary>A journal shortens no text, so this only has to be more than any node sees.</summary>
    internal const int TextLengthMax = Frame.PayloadBytesMax;

    private const int LedgerGroupsMax = 1024;

    private enum Kind { Opened = 1, Given, Stepped, Threw, Filled }

    public static void Encode(JournalEntry entry, FieldWriter writer)
    {
        switch (entry)
        {
            case JournalEntry.Opened opened:
                writer.Packed((ulong)Kind.Opened);
                writer.Text(1, opened.Release);
                writer.Text(2, opened.Id.Name);
                writer.Number(3, (long)opened.Role);
                writer.Text(4, opened.Datacenter);
                writer.Nested(5, opened.Topology, Write);
                writer.Text(6, opened.Config);
                break;
            case JournalEntry.Given given:
                writer.Packed((ulong)Kind.Given);
                writer.Number(1, given.Now.Nanoseconds);
                writer.Nested(2, given.Input, InputFields.Write);
                break;
            case JournalEntry.Stepped stepped:
                writer.Packed((ulong)Kind.Stepped);
                writer.Number(1, (long)stepped.Verdict);
                writer.Bits(2, stepped.Effects);
                if (stepped.State is { } state) writer.Bits(3, state);
                break;
            case JournalEntry.Threw threw:
                writer.Packed((ulong)Kind.Threw);
                writer.Text(1, threw.Error);
                break;
            case JournalEntry.Filled:
                writer.Packed((ulong)Kind.Filled);
                break;
            default:
                throw new UnreachableException($"unhandled {entry}");
        }
    }

    /// <summary>Null, with a fault, if the bytes are no entry. It never throws.</summary>
    public static JournalEntry? Decode(ReadOnlySpan<byte> payload, out string fault)
    {
        var reader = new FieldReader(payload);
        var kind = reader.Leading("kind of entry");
        JournalEntry? entry = (Kind)kind switch
        {
            Kind.Opened => ReadOpened(ref reader),
            Kind.Given => ReadGiven(ref reader),
            Kind.Stepped => new JournalEntry.Stepped(
                reader.At(1).Choice("verdict", NodeVerdict.Refused),
                reader.At(2).Bits("effects"),
                reader.Has(3) ? reader.Bits("state") : null),
            Kind.Threw => new JournalEntry.Threw(reader.At(1).Text("error", TextLengthMax)),
            Kind.Filled => new JournalEntry.Filled(),
            _ => null,
        };
        if (entry is null) reader.Fail($"entry of unknown kind {kind}");
        fault = reader.Fault ?? "";
        return reader.Fault is null ? entry : null;
    }

    private static JournalEntry.Opened? ReadOpened(ref FieldReader reader)
    {
        var release = reader.At(1).Text("release", TextLengthMax);
        var node = reader.At(2).Node("node");
        var role = reader.At(3).Choice("role", NodeRole.Worker);
        var datacenter = reader.At(4).Text("datacenter", TextLengthMax);
        var topology = reader.At(5).Nested("topology", ReadTopology);
        var config = reader.At(6).Text("config", TextLengthMax);
        return topology is null ? null : new(release, node, role, datacenter, topology, config);
    }

    private static JournalEntry.Given? ReadGiven(ref FieldReader reader)
    {
        var now = new Instant(reader.At(1).Number("now", 0));
        var input = reader.At(2).Nested("input", InputFields.Read);
        return input is null ? null : new(now, input);
    }

    private static void Write(FieldWriter writer, Topology topology)
    {
        writer.Text(1, topology.ClusterId);
        foreach (var gate in topology.Gates) writer.Text(2, gate.Name);
        foreach (var datacenter in topology.Datacenters) writer.Nested(3, datacenter, Write);
        writer.Number(4, topology.LedgerGroups);
        writer.Number(5, topology.ReplicasPerGroup);
    }

    private static Topology ReadTopology(ref FieldReader reader) => new(
        reader.At(1).Text("cluster", TextLengthMax),
        ReadNodes(ref reader, 2),
        reader.All(3, "datacenters", ReadDatacenter),
        reader.At(4).Integer("ledgerGroups", 1, LedgerGroupsMax),
        reader.At(5).Integer("replicasPerGroup", 1, Topology.ReplicasMax));

    private static void Write(FieldWriter writer, DatacenterTopology datacenter)
    {
        writer.Text(1, datacenter.Name);
        foreach (var manager in datacenter.Managers) writer.Text(2, manager.Name);
    }

    private static DatacenterTopology ReadDatacenter(ref FieldReader reader) =>
        new(reader.At(1).Text("name", TextLengthMax), ReadNodes(ref reader, 2));

    private static List<NodeId> ReadNodes(ref FieldReader reader, int field)
    {
        var nodes = new List<NodeId>();
        while (reader.Has(field)) nodes.Add(reader.Node("node"));
        return nodes;
    }
}

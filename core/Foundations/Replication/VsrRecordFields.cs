using System.Collections.Immutable;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>Encodes a replica's stored data: its records and its snapshot.</summary>
public static class VsrRecordFields
{
    internal const int StateBytesMax = int.MaxValue;
    internal const int TailMax = 1 << 20;

    // The fields of a snapshot. It is written by hand, so that a large state is not copied.
    private const int View = 2;
    private const int Number = 3;
    private const int Position = 4;
    private const int Stamp = 5;
    private const int State = 6;
    private const int Entry = 7;
    private const int Peer = 8;
    private const int LastNormal = 9;
    private const int IsLost = 10;
    private const int DiskLife = 11;
    private const int History = 12;

    public static void Write(FieldWriter writer, VsrRecord record)
    {
        var kind = VsrRecord.KindOf(record);
        writer.Number(1, (long)kind);
        VsrRecord.WriteFields(writer, kind, record);
    }

    public static VsrRecord? ReadRecord(ref FieldReader reader) =>
        VsrRecord.ReadFields(ref reader, reader.Kind(1, VsrRecordKind.HistoryKnown));

    /// <summary>Writes a replica with its group's state.</summary>
    public static void WriteSnapshot(
        FieldWriter writer, VsrSnapshotHead head, ReadOnlySpan<byte> state, IReadOnlyList<VsrEntry> tail)
    {
        writer.Number(View, head.View);
        writer.Number(LastNormal, head.LastNormalView);
        writer.Number(Number, head.Incarnation);
        writer.Number(DiskLife, head.DiskLife);
        writer.Flag(IsLost, head.IsDiskLost);
        writer.Nested(Position, head.Position, LogPosition.Write);
        writer.Number(Stamp, head.Stamp.UnixMilliseconds);
        writer.Bytes(State, state);
        foreach (var (replica, life) in head.PeerIncarnations)
        {
            var mark = writer.Begin(Peer);
            writer.Number(1, replica);
            writer.Number(2, life);
            writer.End(mark);
        }

        if (head.History is { } history) writer.Nested(History, history, ClusterHistory.Write);
        foreach (var entry in tail) writer.Nested(Entry, entry, VsrEntry.Write);
    }

    public static VsrDurable? ReadSnapshot(ref FieldReader reader)
    {
        long view = 0, lastNormal = 0, life = 0, stamp = 0;
        long? diskLife = null;
        var isLost = false;
        LogPosition position = default;
        ClusterHistory? history = null;
        byte[] state = [];
        var tail = new List<VsrEntry>();
        var peers = ImmutableSortedDictionary.CreateBuilder<int, long>();
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case View: view = reader.Number("view", 0); break;
                case LastNormal: lastNormal = reader.Number("lastNormalView", 0); break;
                case Number: life = reader.Number("incarnation", 0); break;
                case DiskLife: diskLife = reader.Number("diskLife", 0); break;
                case IsLost: isLost = reader.Flag("isDiskLost"); break;
                case Position: position = reader.Nested("position", LogPosition.Read); break;
                case Stamp: stamp = reader.Number("stamp"); break;
                case State: state = reader.Bytes("state", StateBytesMax).ToArray(); break;
                case Entry: reader.Element("entries", tail, TailMax, VsrEntry.Read); break;
                case History: history = reader.Nested("history", ClusterHistory.Read); break;
                case Peer:
                    var (replica, known) = reader.Nested("peer", ReadPeer);
                    peers[replica] = known;
                    break;
                default: break;
            }
        }

        for (var field = View; field <= State; field++)
            reader.Require(field, $"field {field} of a snapshot");
        if (reader.Fault is not null || ToLog(position, stamp, tail, ref reader) is not { } log) return null;
        return new(view, lastNormal, life, diskLife ?? life, isLost, state, log, peers.ToImmutable())
        {
            History = history,
        };
    }

    private static VsrLog? ToLog(LogPosition from, long stamp, List<VsrEntry> tail, ref FieldReader reader)
    {
        var log = new VsrLog(from, new WallTime(stamp));
        foreach (var entry in tail)
        {
            if (!entry.Follows(log.End) || entry.Stamp < log.LastStamp)
            {
                reader.Fail($"entry {entry.Op} does not follow the one before it");
                return null;
            }

            log.Append(entry);
        }

        return log;
    }

    internal static (int Replica, long Life) ReadPeer(ref FieldReader reader)
    {
        var replica = 0;
        var life = 0L;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: replica = reader.Integer("replica", 0); break;
                case 2: life = reader.Number("incarnation", 0); break;
                default: break;
            }
        }

        return (replica, life);
    }
}

/// <summary>The encoded numbers of <see cref="VsrRecord"/>. Add new ones at the end.</summary>
internal enum VsrRecordKind : byte
{
    Appended, ViewJoined, LogInstalled, Committed, PeerIncarnation, DiskLost, HistoryKnown,
}

using System.Diagnostics;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;

namespace Hyperscale.Det.Nodes.Journals;

/// <summary>Encodes every input of a node.</summary>
internal static class InputFields
{
    // Journals contain these numbers: add new kinds at the end.
    private enum Kind
    {
        Started = 1, Received, Tick, Durable, SnapshotDurable, DiskSpaceChanged, WorkloadReported,
        WorkloadExited, ResourcesSampled, FileStored, FileLost, PieceRead, ClientRequested, PeerLost,
        SendFailed, StopAsked, Shutdown,
    }

    public static void Write(FieldWriter writer, NodeInput input)
    {
        switch (input)
        {
            case NodeInput.Started i: Write(As(Kind.Started), i); break;
            case NodeInput.Received i: Write(As(Kind.Received), i.From, i.Message); break;
            case NodeInput.Tick i: As(Kind.Tick).Number(1, i.Wall.UnixMilliseconds); break;
            case NodeInput.Durable i: As(Kind.Durable).Number(1, i.Lsn); break;
            case NodeInput.SnapshotDurable i: As(Kind.SnapshotDurable).Number(1, i.Lsn); break;
            case NodeInput.DiskSpaceChanged i: As(Kind.DiskSpaceChanged).Flag(1, i.IsFull); break;
            case NodeInput.WorkloadReported i: WorkloadFields.Write(As(Kind.WorkloadReported), i); break;
            case NodeInput.WorkloadExited i: WorkloadFields.Write(As(Kind.WorkloadExited), i); break;
            case NodeInput.ResourcesSampled i: WorkloadFields.Write(As(Kind.ResourcesSampled), i); break;
            case NodeInput.FileUsed { Told: FileInput.Stored i }:
                As(Kind.FileStored).Nested(1, i.File, FileId.Write);
                break;
            case NodeInput.FileUsed { Told: FileInput.Lost i }:
                As(Kind.FileLost).Nested(1, i.File, FileId.Write);
                writer.Text(2, i.Reason);
                if (i.IsDiskFault) writer.Flag(3, true);
                break;
            case NodeInput.FileUsed { Told: FileInput.PieceRead i }: Write(As(Kind.PieceRead), i); break;
            case NodeInput.ClientRequested i:
                Write(As(Kind.ClientRequested), 1, new Message.ClientCall(i.RequestId, 0, i.Request));
                break;
            case NodeInput.PeerLost i: As(Kind.PeerLost).Text(1, i.Peer.Name); break;
            case NodeInput.SendFailed i: Write(As(Kind.SendFailed), i.Peer, i.Message); break;
            case NodeInput.StopAsked i: As(Kind.StopAsked).Number(1, i.Within.Nanoseconds); break;
            case NodeInput.Shutdown: As(Kind.Shutdown); break;
            default: throw new UnreachableException($"unhandled {input}");
        }

        FieldWriter As(Kind kind)
        {
            writer.Packed((ulong)kind);
            return writer;
        }
    }

    public static NodeInput? Read(ref FieldReader reader)
    {
        var kind = reader.Leading("kind of input");
        NodeInput? input = (Kind)kind switch
        {
            Kind.Started => ReadStarted(ref reader),
            Kind.Received => new NodeInput.Received(reader.At(1).Node("from"), ReadMessage(ref reader, 2)),
            Kind.Tick => new NodeInput.Tick(new WallTime(reader.At(1).Number("wall"))),
            Kind.Durable => new NodeInput.Durable(reader.At(1).Number("lsn")),
            Kind.SnapshotDurable => new NodeInput.SnapshotDurable(reader.At(1).Number("lsn")),
            Kind.DiskSpaceChanged => new NodeInput.DiskSpaceChanged(reader.At(1).Flag("isFull")),
            Kind.WorkloadReported => WorkloadFields.ReadReported(ref reader),
            Kind.WorkloadExited => WorkloadFields.ReadExited(ref reader),
            Kind.ResourcesSampled => WorkloadFields.ReadSampled(ref reader),
            Kind.FileStored => new NodeInput.FileUsed(new FileInput.Stored(ReadFile(ref reader, 1))),
            Kind.FileLost => new NodeInput.FileUsed(ReadLost(ref reader)),
            Kind.PieceRead => new NodeInput.FileUsed(ReadPiece(ref reader)),
            Kind.ClientRequested when ReadMessage(ref reader, 1) is Message.ClientCall call =>
                new NodeInput.ClientRequested(call.CallId, call.Request),
            Kind.PeerLost => new NodeInput.PeerLost(reader.At(1).Node("peer")),
            Kind.SendFailed =>
                new NodeInput.SendFailed(reader.At(1).Node("peer"), ReadMessage(ref reader, 2)),
            Kind.StopAsked => new NodeInput.StopAsked(new Duration(reader.At(1).Number("within"))),
            Kind.Shutdown => new NodeInput.Shutdown(),
            _ => null,
        };
        if (input is null) reader.Fail($"is of unknown kind {kind}");
        return input;
    }

    public static void Write(FieldWriter writer, NodeId peer, Message message)
    {
        writer.Text(1, peer.Name);
        Write(writer, 2, message);
    }

    private static void Write(FieldWriter writer, int field, Message message)
    {
        var mark = writer.Begin(field);
        MessageCodec.Encode(message, writer);
        writer.End(mark);
    }

    private static Message ReadMessage(ref FieldReader reader, int field)
    {
        var bytes = reader.At(field).Bytes("message", Frame.PayloadBytesMax);
        if (!MessageCodec.TryDecode(bytes, out var message, out var fault)) reader.Fail(fault);
        return message!;
    }

    private static void Write(FieldWriter writer, NodeInput.Started started)
    {
        writer.Number(1, started.Recovered.SnapshotLsn);
        writer.Bytes(2, started.Recovered.Snapshot.Span);
        foreach (var record in started.Recovered.Records) writer.Nested(3, record, Write);
        writer.Number(4, started.Recovered.Incarnation);
        writer.Bits(5, started.Seed);
        writer.Bits(6, started.Boot.Value);
        writer.Number(7, started.Wall.UnixMilliseconds);
        foreach (var file in started.Files) writer.Nested(8, file, FileId.Write);
    }

    private static NodeInput.Started ReadStarted(ref FieldReader reader)
    {
        var recovered = new RecoveredLog(
            reader.At(1).Number("snapshotLsn"),
            reader.At(2).Bytes("snapshot", int.MaxValue).ToArray(),
            reader.All(3, "records", ReadRecord))
        {
            Incarnation = reader.At(4).Number("incarnation"),
        };
        return new NodeInput.Started(
            recovered,
            reader.At(5).Bits("seed"),
            new BootId(reader.At(6).Bits("boot")),
            new WallTime(reader.At(7).Number("wall")))
        {
            Files = reader.All(8, "files", FileId.Read),
        };
    }

    private static void Write(FieldWriter writer, WalRecord record)
    {
        writer.Number(1, (long)record.Kind);
        writer.Bytes(2, record.Payload.Span);
    }

    private static WalRecord ReadRecord(ref FieldReader reader) => new(
        (WalRecordKind)reader.At(1).Integer("kind", 0, byte.MaxValue),
        reader.At(2).Bytes("payload", int.MaxValue).ToArray());

    private static void Write(FieldWriter writer, FileInput.PieceRead read)
    {
        writer.Text(1, read.Reader.Name);
        writer.Nested(2, read.File, FileId.Write);
        writer.Number(3, read.Offset);
        if (read.Piece is { } piece) writer.Bytes(4, piece.Span);
    }

    private static FileInput.Lost ReadLost(ref FieldReader reader) =>
        new(ReadFile(ref reader, 1), reader.At(2).Text("reason", JournalCodec.TextLengthMax))
        {
            IsDiskFault = reader.Has(3) && reader.Flag("isDiskFault"),
        };

    private static FileInput.PieceRead ReadPiece(ref FieldReader reader)
    {
        var read = new FileInput.PieceRead(
            reader.At(1).Node("reader"), ReadFile(ref reader, 2), reader.At(3).Number("offset"), null);
        return reader.Has(4) ? read with { Piece = reader.Bytes("piece", int.MaxValue).ToArray() } : read;
    }

    private static FileId ReadFile(ref FieldReader reader, int field) =>
        reader.At(field).Nested("file", FileId.Read);
}

using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>Encodes messages between replicas. Field 1 has the kind, and the records declare the
/// rest.</summary>
public static class VsrFields
{
    /// <summary>Limit for the entries of a message; a view change needs the most.</summary>
    public const int EntriesMax = 8192;

    /// <summary>Largest command of an entry: 4 MiB.</summary>
    public const int CommandBytesMax = 4 * 1024 * 1024;

    /// <summary>Largest piece of a state: 1 MiB.</summary>
    public const int PieceBytesMax = 1024 * 1024;

    /// <summary>The highest accepted incarnation or op, so that there is always a higher one.</summary>
    public const long NumberMax = long.MaxValue / 2;

    internal const int LivesMax = 1024;

    public static void Write(FieldWriter writer, VsrMessage message)
    {
        var kind = VsrMessage.KindOf(message);
        writer.Number(1, (long)kind);
        VsrMessage.WriteFields(writer, kind, message);
    }

    public static VsrMessage? ReadMessage(ref FieldReader reader) =>
        VsrMessage.ReadFields(ref reader, reader.Kind(1, VsrKind.LaterLife));

    internal static void WriteLife(FieldWriter writer, (int Replica, long Life) known)
    {
        writer.Number(1, known.Replica);
        writer.Number(2, known.Life);
    }

    internal static (int Replica, long Life) ReadLife(ref FieldReader reader)
    {
        var peer = VsrRecordFields.ReadPeer(ref reader);
        if (peer.Life > NumberMax) reader.Fail($"incarnation is {peer.Life}; at most {NumberMax} is allowed");
        return peer;
    }
}

/// <summary>The encoded numbers of <see cref="VsrMessage"/>. Add new ones at the end.</summary>
internal enum VsrKind : byte
{
    Prepare, PrepareOk, Commit, ExitView, DoViewChange, StartView, NewerView, GetState, NewState,
    Recovery, RecoveryResponse, LaterLife,
}

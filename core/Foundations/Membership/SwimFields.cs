using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Membership;

/// <summary>Encodes messages between members. Field 1 has the kind, and the records declare the
/// rest.</summary>
public static class SwimFields
{
    /// <summary>Limit for the members in one message.</summary>
    public const int UpdatesMax = 4096;

    /// <summary>Largest message for a datagram of 1,400 bytes, with the longest cluster and node
    /// names.</summary>
    public const int DatagramBytesMax = 1200;

    /// <summary>Limit for the news in a datagram.</summary>
    public const int UpdatesBytesMax = DatagramBytesMax - HeadBytesMax - HealthBytesMax;

    /// <summary>Limit for the health records of a datagram.</summary>
    public const int HealthBytesMax = 200;

    /// <summary>Limit for health records in one message.</summary>
    public const int HealthMax = 64;

    /// <summary>The longest wait that a member may ask for.</summary>
    public static readonly Duration NackAfterMax = new(NackAfterNanosecondsMax);

    internal const long NackAfterNanosecondsMax = 600_000_000_000;

    // Kind, boot, incarnation, sequence, target, wait and flag, each with its tag.
    private const int HeadBytesMax = 2 + 9 + 11 + 11 + 2 + NodeId.LengthMax + 11 + 2;

    /// <summary>The most bytes that the update can take.</summary>
    public static int BytesMaxOf(MemberUpdate update)
    {
        var names = update.Node.Name.Length + update.Accuser.Name.Length;
        // Tag and length; two names, boot, incarnation and state with their tags.
        return 3 + 2 + 2 + names + 9 + 11 + 2;
    }

    public static void Write(FieldWriter writer, SwimMessage message)
    {
        var kind = SwimMessage.KindOf(message);
        writer.Number(1, (long)kind);
        SwimMessage.WriteFields(writer, kind, message);
    }

    public static SwimMessage? ReadMessage(ref FieldReader reader) =>
        SwimMessage.ReadFields(ref reader, reader.Kind(1, SwimKind.PushPull));
}

/// <summary>The encoded numbers of <see cref="SwimMessage"/>. Add new ones at the end.</summary>
internal enum SwimKind : byte { Ping, Ack, PingRequest, Nack, PushPull }

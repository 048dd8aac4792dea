using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol.Codec;

/// <summary>Encodes messages: the number of the kind, then numbered fields.</summary>
/// <remarks>Decoding never throws. It allocates memory in proportion to the input, and all values are within
/// <see cref="ProtocolLimits"/> and <see cref="JobLimits"/>. Encoding makes every message fit a frame: it
/// shortens texts and outputs, and replaces an answer that is still too large by a fault.</remarks>
public static class MessageCodec
{
    /// <summary>Appends the encoded message to <paramref name="writer"/>.</summary>
    public static void Encode(Message message, FieldWriter writer)
    {
        var start = writer.Length;
        WriteMessage(writer, message);
        var length = writer.Length - start;
        if (length <= Frame.PayloadBytesMax) return;
        // The size of all other messages is limited by their parts.
        Invariant.Holds(message is Message.ClientAnswer);
        writer.CutTo(start);
        WriteMessage(writer, TooLarge((Message.ClientAnswer)message, length));
    }

    /// <summary>Decodes a message from the whole <paramref name="payload"/>; false, with a fault, if it is
    /// invalid.</summary>
    public static bool TryDecode(
        ReadOnlySpan<byte> payload, [NotNullWhen(true)] out Message? message, out string fault) =>
        TryRead(new FieldReader(payload), out message, out fault);

    /// <summary>The same with a reader that can have a <see cref="WireCache"/>.</summary>
    public static bool TryRead(FieldReader reader, [NotNullWhen(true)] out Message? message, out string fault)
    {
        var kind = reader.Leading("kind of message");
        message = Message.ReadFields(ref reader, (MessageKind)kind);
        if (message is null) reader.Fail($"message of unknown kind {kind}");
        fault = reader.Fault ?? "";
        return message is not null;
    }

    /// <summary>Writes a message as one field of a journal's entry.</summary>
    internal static void WriteField(FieldWriter writer, int field, Message message)
    {
        var mark = writer.Begin(field);
        Encode(message, writer);
        writer.End(mark);
    }

    internal static Message? ReadField(ref FieldReader reader, string name)
    {
        var bytes = reader.Bytes(name, Frame.PayloadBytesMax);
        if (!TryDecode(bytes, out var message, out var fault)) reader.Fail(fault);
        return message;
    }

    private static void WriteMessage(FieldWriter writer, Message message)
    {
        var kind = Message.KindOf(message);
        writer.Packed((ulong)kind);
        Message.WriteFields(writer, kind, message);
    }

    private static Message.ClientAnswer TooLarge(Message.ClientAnswer answer, int length)
    {
        var reason = $"the response has {length} bytes; at most {Frame.PayloadBytesMax} fit into a message";
        return answer with
        {
            Response = answer.Response is ClientResponse.CancelAccepted
                ? new ClientResponse.OutcomeUnknown($"the job is being cancelled, but {reason}")
                : new ClientResponse.Unavailable(reason, Duration.FromMinutes(1)),
        };
    }
}

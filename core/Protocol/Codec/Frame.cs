using System.Buffers.Binary;
using System.Text;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Protocol.Codec;

/// <summary>The frame of a message on a stream: length u32, CRC32C of the payload u32, payload; little
/// endian.</summary>
public static class Frame
{
    /// <summary>Largest encoded message on a stream: 16 MiB.</summary>
    public const int PayloadBytesMax = 16 * 1024 * 1024;

    /// <summary>Largest encoded message in a datagram, its frame included.</summary>
    public const int DatagramBytesMax = 1400;

    public const int HeaderBytes = 8;

    /// <summary>Writes the header of <paramref name="payload"/> to the start of
    /// <paramref name="target"/>.</summary>
    public static void WriteHeader(ReadOnlySpan<byte> payload, Span<byte> target)
    {
        Invariant.Holds(payload.Length <= PayloadBytesMax);
        BinaryPrimitives.WriteInt32LittleEndian(target, payload.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(target[sizeof(uint)..], Crc32C.Of(payload));
    }

    /// <summary>Writes header and payload to the start of <paramref name="target"/> and returns their
    /// length.</summary>
    public static int Write(ReadOnlySpan<byte> payload, Span<byte> target)
    {
        WriteHeader(payload, target);
        payload.CopyTo(target[HeaderBytes..]);
        return HeaderBytes + payload.Length;
    }

    /// <summary>Reads the frame at the start of <paramref name="received"/>.</summary>
    /// <remarks>It allocates memory only for the text of a fault. The length is checked as soon as it is
    /// there, so that no buffer gets too large.</remarks>
    public static FrameRead Read(ReadOnlySpan<byte> received, int payloadBytesMax = PayloadBytesMax)
    {
        if (received.Length < sizeof(uint)) return FrameRead.Partial(HeaderBytes);
        var length = BinaryPrimitives.ReadUInt32LittleEndian(received);
        if (length > payloadBytesMax)
            return FrameRead.Faulty(FrameVerdict.TooLarge, TooLarge(received, payloadBytesMax));
        var frameBytes = HeaderBytes + (int)length;
        if (received.Length < frameBytes) return FrameRead.Partial(frameBytes);
        var payload = received[HeaderBytes..frameBytes];
        var told = BinaryPrimitives.ReadUInt32LittleEndian(received[sizeof(uint)..]);
        var found = Crc32C.Of(payload);
        return told == found
            ? FrameRead.Whole(frameBytes, payload)
            : FrameRead.Faulty(FrameVerdict.Corrupt, Corrupt(length, told, found));
    }

    private static string Corrupt(uint length, uint told, uint found) =>
        $"a frame of {length} bytes is corrupt: its checksum is {found:x8}, its header says {told:x8}";

    private static string TooLarge(ReadOnlySpan<byte> received, int payloadBytesMax)
    {
        var length = BinaryPrimitives.ReadUInt32LittleEndian(received);
        var head = received[..sizeof(uint)];
        // If the bytes are text, such as HTTP, show them instead of a meaningless length.
        return head.ContainsAnyExceptInRange((byte)' ', (byte)'~')
            ? $"a frame says that it has {length} bytes; at most {payloadBytesMax} are allowed"
            : $"received text that begins with '{Encoding.UTF8.GetString(head)}', not a frame; only "
                + "cluster nodes may connect here";
    }
}

/// <summary>The result of <see cref="Frame.Read"/>.</summary>
public readonly ref struct FrameRead
{
    private FrameRead(FrameVerdict verdict, int frameBytes, ReadOnlySpan<byte> payload, string fault)
    {
        Verdict = verdict;
        FrameBytes = frameBytes;
        Payload = payload;
        Fault = fault;
    }

    public FrameVerdict Verdict { get; }

    /// <summary>Length of the whole frame. For <see cref="FrameVerdict.NeedMore"/>, the part that is known; 0
    /// after a fault.</summary>
    public int FrameBytes { get; }

    /// <summary>The payload of a complete frame, as a part of the input.</summary>
    public ReadOnlySpan<byte> Payload { get; }

    /// <summary>The fault with its numbers; empty if there is none.</summary>
    public string Fault { get; }

    internal static FrameRead Whole(int frameBytes, ReadOnlySpan<byte> payload) =>
        new(FrameVerdict.Complete, frameBytes, payload, "");

    internal static FrameRead Partial(int frameBytes) => new(FrameVerdict.NeedMore, frameBytes, default, "");

    internal static FrameRead Faulty(FrameVerdict verdict, string fault) => new(verdict, 0, default, fault);
}

public enum FrameVerdict : byte
{
    Complete,

    /// <summary>The frame is not complete yet.</summary>
    NeedMore,

    /// <summary>The length is too large, so nothing after it can be read.</summary>
    TooLarge,

    /// <summary>The payload is damaged, so nothing after it can be trusted.</summary>
    Corrupt,
}

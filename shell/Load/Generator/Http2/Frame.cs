using System.Buffers.Binary;
using Hyperscale.Det.Shell.Load.Generator.Http;

namespace Hyperscale.Det.Shell.Load.Generator.Http2;

/// <summary>RFC 9113, 6.</summary>
internal enum FrameType : byte
{
    Data,
    Headers,
    Priority,
    Reset,
    Settings,
    PushPromise,
    Ping,
    GoAway,
    WindowUpdate,
    Continuation,
}

/// <summary>The head of a frame (RFC 9113, 4.1).</summary>
/// <param name="Length">Of the payload.</param>
internal readonly record struct Frame(FrameType Type, int Flags, int Stream, int Length)
{
    public const int HeadBytes = 9;

    /// <summary>Every peer takes payloads of this length, and we take no longer ones.</summary>
    public const int LengthMax = 16 * 1024;

    public const int EndsStream = 0x01;
    public const int Acknowledges = 0x01;
    public const int EndsHeaders = 0x04;
    public const int Padded = 0x08;
    public const int Prioritized = 0x20;

    public static Frame Read(ReadOnlySpan<byte> head) => new(
        (FrameType)head[3], head[4], ReadNumber(head[5..]), (head[0] << 16) | (head[1] << 8) | head[2]);

    /// <summary>Reads 31 bits, without the reserved one before them.</summary>
    public static int ReadNumber(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.ReadInt32BigEndian(bytes) & int.MaxValue;

    public static void Write(
        ByteBuffer output, FrameType type, int flags, int stream, ReadOnlySpan<byte> payload)
    {
        var room = output.GetSpan(HeadBytes + payload.Length);
        BinaryPrimitives.WriteInt32BigEndian(room, (payload.Length << 8) | (int)type);
        room[4] = (byte)flags;
        BinaryPrimitives.WriteInt32BigEndian(room[5..], stream);
        payload.CopyTo(room[HeadBytes..]);
        output.Advance(HeadBytes + payload.Length);
    }

    /// <summary>Writes a frame whose payload is numbers of 32 bits.</summary>
    public static void WriteNumbers(
        ByteBuffer output, FrameType type, int stream, params ReadOnlySpan<int> numbers)
    {
        Span<byte> payload = stackalloc byte[4 * numbers.Length];
        for (var i = 0; i < numbers.Length; i++)
            BinaryPrimitives.WriteInt32BigEndian(payload[(4 * i)..], numbers[i]);
        Write(output, type, 0, stream, payload);
    }

    public bool Has(int flag) => (Flags & flag) != 0;

    /// <summary>Takes padding and priority off a payload; false if it is too short for them.</summary>
    public bool TryUnwrap(ref ReadOnlySpan<byte> payload)
    {
        var before = (Has(Padded) ? 1 : 0) + (Type == FrameType.Headers && Has(Prioritized) ? 5 : 0);
        if (payload.Length < before) return false;
        var after = Has(Padded) ? payload[0] : 0;
        if (payload.Length < before + after) return false;
        payload = payload[before..^after];
        return true;
    }
}

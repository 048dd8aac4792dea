using System.Buffers.Binary;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Journals;

/// <summary>Splits the bytes of a journal into its entries.</summary>
/// <remarks>The file is <see cref="Magic"/>, then frames: length u32, CRC32C of the length u32, CRC32C of the
/// payload u32, payload; little endian. The length has its own checksum, so that damage does not look like a
/// write that was cut off.</remarks>
/// <param name="fileBytes">Size of the file.</param>
/// <param name="read">Fills a buffer with the next bytes of the file.</param>
public sealed class JournalFrames(long fileBytes, Action<Memory<byte>> read)
{
    public const int HeaderBytes = 12;

    private byte[] _buffer = new byte[4096];

    public static ReadOnlySpan<byte> Magic => "hyperscale journal 1\n"u8;

    /// <summary>Where the last whole frame ends.</summary>
    public long Position { get; private set; }

    public static void WriteHeader(ReadOnlySpan<byte> payload, Span<byte> header)
    {
        BinaryPrimitives.WriteInt32LittleEndian(header, payload.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(header[4..], Crc32C.Of(header[..4]));
        BinaryPrimitives.WriteUInt32LittleEndian(header[8..], Crc32C.Of(payload));
    }

    /// <summary>Reads the next frame. Call it again only after <see cref="JournalVerdict.Whole"/>.</summary>
    /// <param name="payload">Valid until the next call.</param>
    public JournalVerdict Next(out ReadOnlySpan<byte> payload)
    {
        payload = default;
        if (Position == 0)
        {
            var start = Take((int)Math.Min(fileBytes, Magic.Length));
            if (!Magic.StartsWith(start)) return JournalVerdict.Foreign;
            if (start.Length < Magic.Length) return JournalVerdict.Torn;
            Position = Magic.Length;
        }

        if (Position == fileBytes) return JournalVerdict.Ended;
        if (fileBytes - Position < HeaderBytes) return JournalVerdict.Torn;
        var header = Take(HeaderBytes);
        var length = BinaryPrimitives.ReadInt32LittleEndian(header);
        var checksum = BinaryPrimitives.ReadUInt32LittleEndian(header[8..]);
        if (length < 0 || BinaryPrimitives.ReadUInt32LittleEndian(header[4..]) != Crc32C.Of(header[..4]))
            return JournalVerdict.Damaged;
        if (fileBytes - Position - HeaderBytes < length) return JournalVerdict.Torn;
        payload = Take(length);
        if (Crc32C.Of(payload) != checksum) return JournalVerdict.Damaged;
        Position += HeaderBytes + (long)length;
        return JournalVerdict.Whole;
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if (_buffer.Length < count) _buffer = new byte[count];
        read(_buffer.AsMemory(0, count));
        return _buffer.AsSpan(0, count);
    }
}

public enum JournalVerdict : byte
{
    Whole,
    Ended,

    /// <summary>The last write was cut off: the process was killed, or the disk was full.</summary>
    Torn,

    /// <summary>A checksum is wrong.</summary>
    Damaged,

    /// <summary>The file is not a journal of this format.</summary>
    Foreign,
}

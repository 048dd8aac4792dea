using System.Buffers.Binary;

namespace Hyperscale.Det.Sim.Load.Sites;

/// <summary>Packs bodies in stored blocks. The runtime's compressors give other bytes on other processors.
/// </summary>
internal static class Packing
{
    // Short blocks cut up the words, so a reader that does not unpack finds none of them.
    private const int BlockBytes = 5;

    public static byte[] Pack(string coding, byte[] body) => coding switch
    {
        "gzip" => [0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 3, .. Deflate(body), .. Little(Crc(body)),
            .. Little((uint)body.Length)],
        "deflate" => [0x78, 1, .. Deflate(body), .. Little(BinaryPrimitives.ReverseEndianness(Adler(body)))],
        "br" => Brotli(body),
        _ => throw new ArgumentOutOfRangeException(nameof(coding), coding, "unknown coding"),
    };

    // RFC 1951, 3.2.4.
    private static byte[] Deflate(byte[] body)
    {
        List<byte> packed = [];
        foreach (var block in body.Chunk(BlockBytes))
            packed.AddRange([0, (byte)block.Length, 0, (byte)(255 - block.Length), 255, .. block]);
        return [.. packed, 1, 0, 0, 255, 255];
    }

    // RFC 7932, 9.2: one uncompressed meta-block, and an empty last one.
    private static byte[] Brotli(byte[] body) =>
        [.. Little((1u << 20) | ((uint)(body.Length - 1) << 4))[..3], .. body, 3];

    private static uint Crc(byte[] body)
    {
        var crc = uint.MaxValue;
        foreach (var next in body)
        {
            crc ^= next;
            for (var bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ ((crc & 1) * 0xEDB88320);
        }

        return ~crc;
    }

    private static uint Adler(byte[] body)
    {
        uint low = 1, high = 0;
        foreach (var next in body)
        {
            low = (low + next) % 65521;
            high = (high + low) % 65521;
        }

        return (high << 16) | low;
    }

    private static byte[] Little(uint value)
    {
        var bytes = new byte[4];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, value);
        return bytes;
    }
}

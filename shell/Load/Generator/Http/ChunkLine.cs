using System.Buffers.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>The line before a chunk: its size in hexadecimal digits, perhaps extensions after a semicolon
/// (RFC 9112, 7.1).</summary>
internal static class ChunkLine
{
    public static bool TryRead(ReadOnlySpan<byte> line, out long size)
    {
        var end = line.IndexOf((byte)';');
        var digits = (end < 0 ? line : line[..end]).TrimEnd(" \t"u8);
        return Utf8Parser.TryParse(digits, out size, out var used, 'x') && used == digits.Length && size >= 0;
    }
}

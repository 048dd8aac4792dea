using System.Buffers;
using System.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Queries.Excerpts;

/// <summary>Finds where the pieces of a page end, without reading them. Each method gives -1 for a piece
/// that does not end, or whose end depends on a rare rule.</summary>
internal static class HtmlBytes
{
    private static readonly SearchValues<byte> AfterValue = SearchValues.Create(" \t\n\f\r>"u8);

    public static ReadOnlySpan<byte> Blanks => " \t\n\f\r"u8;

    public static int FindEndOfName(ReadOnlySpan<byte> page, int from)
    {
        for (var at = from; at < page.Length; at++)
        {
            if (page[at] is (byte)'>' or (byte)' ' or (byte)'/' or (byte)'\n' or (byte)'\t' or (byte)'\r')
                return at;
            if (page[at] < ' ') return -1;
        }

        return -1;
    }

    /// <returns>The place after the tag.</returns>
    /// <param name="from">After the tag's name.</param>
    public static int FindEndOfTag(ReadOnlySpan<byte> page, int from, out bool isSelfClosing)
    {
        isSelfClosing = false;
        for (var at = from; at >= 0;)
        {
            var gap = page[at] == '>' ? 0 : page[at..].IndexOfAny((byte)'>', (byte)'=');
            if (gap < 0) return -1;

            at += gap;
            if (page[at] == '>')
            {
                isSelfClosing = gap > 0 && page[at - 1] == '/';
                return at + 1;
            }

            // Only after a name does this sign begin a value.
            if (gap == 0 || page[at - 1] is <= (byte)' ' or (byte)'/') return -1;
            at = FindEndOfValue(page, at + 1);
        }

        return -1;
    }

    /// <returns>The place after the comment or the doctype.</returns>
    public static int FindEndOfComment(ReadOnlySpan<byte> page, int from)
    {
        var rest = page[(from + 2)..];
        if (rest.StartsWith("[CDATA["u8)) return -1;

        var end = page[from..].StartsWith("<!--"u8) ? "-->"u8 : ">"u8;
        var length = rest.IndexOf(end);
        return length < 0 || rest[..length].IndexOf("--!>"u8) >= 0 ? -1 : from + 2 + length + end.Length;
    }

    /// <returns>The place of the end tag.</returns>
    public static int FindEndOfRawText(ReadOnlySpan<byte> page, int from, string name)
    {
        for (var at = from; page[at..].IndexOf("</"u8) is >= 0 and var gap;)
        {
            at += gap + 2;
            if (page.Length <= at + name.Length || !Ascii.EqualsIgnoreCase(page.Slice(at, name.Length), name))
                continue;
            if (page[at + name.Length] != '>') return -1;

            // A script in a comment in a script hides the next end tag.
            var text = page[from..at];
            return text.IndexOf("<!--"u8) >= 0 && Contains(text, "<script"u8) ? -1 : at - 2;
        }

        return -1;
    }

    /// <param name="word">Is found in any letter case.</param>
    public static bool Contains(ReadOnlySpan<byte> text, ReadOnlySpan<byte> word)
    {
        var otherCase = char.IsAsciiLetter((char)word[0]) ? (byte)(word[0] ^ 32) : word[0];
        while (text.IndexOfAny(word[0], otherCase) is >= 0 and var at && at + word.Length <= text.Length)
        {
            if (Ascii.EqualsIgnoreCase(text.Slice(at, word.Length), word)) return true;
            text = text[(at + 1)..];
        }

        return false;
    }

    private static int FindEndOfValue(ReadOnlySpan<byte> page, int from)
    {
        if (from == page.Length || page[from] <= ' ') return -1;

        var isQuoted = page[from] is (byte)'"' or (byte)'\'';
        var length = isQuoted ? page[(from + 1)..].IndexOf(page[from]) : page[from..].IndexOfAny(AfterValue);
        var end = from + length + (isQuoted ? 2 : 0);
        return length < 0 || end == page.Length ? -1 : end;
    }
}

using System.Text;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>Finds the name of the charset that a document gives for itself; null if it gives none.</summary>
internal static class DeclaredCharset
{
    private static ReadOnlySpan<byte> Blanks => " \t\n\f\r"u8;

    public static string? InXml(ReadOnlySpan<byte> document) =>
        document.StartsWith("<?xml"u8) && document.IndexOf((byte)'>') is > 0 and var end
            ? After("encoding", document[..end])
            : null;

    /// <summary>In a meta element, outside of comments and of other elements' attributes.</summary>
    public static string? InHtml(ReadOnlySpan<byte> page)
    {
        while (page.IndexOf((byte)'<') is >= 0 and var start)
        {
            page = page[(start + 1)..];
            if (page.StartsWith("!--"u8))
            {
                page = page.IndexOf("-->"u8) is >= 0 and var end ? page[end..] : default;
                continue;
            }

            if (page.IsEmpty || !char.IsAsciiLetter((char)page[0])) continue;
            var isMeta = Ascii.EqualsIgnoreCase(TakeUntil(ref page, " \t\n\f\r/>"u8), "meta"u8);
            if (TakeAttributes(ref page, isMeta) is { } name) return name;
        }

        return null;
    }

    private static string? TakeAttributes(ref ReadOnlySpan<byte> page, bool isMeta)
    {
        var (inContent, isContentType) = ((string?)null, false);
        while ((page = page.TrimStart(" \t\n\f\r/"u8)) is [not (byte)'>', ..])
        {
            var name = TakeUntil(ref page, " \t\n\f\r/>="u8);
            var value = TakeValue(ref page, " \t\n\f\r>"u8);
            if (!isMeta) continue;
            if (Ascii.EqualsIgnoreCase(name, "charset"u8)) return Encoding.Latin1.GetString(value);
            if (Ascii.EqualsIgnoreCase(name, "content"u8)) inContent = After("charset", value);
            isContentType |= Ascii.EqualsIgnoreCase(name, "http-equiv"u8)
                && Ascii.EqualsIgnoreCase(value, "content-type"u8);
        }

        return isContentType ? inContent : null;
    }

    private static string? After(string word, ReadOnlySpan<byte> text)
    {
        var at = Encoding.Latin1.GetString(text).IndexOf(word, StringComparison.OrdinalIgnoreCase);
        if (at < 0) return null;
        text = text[(at + word.Length)..];
        var value = TakeValue(ref text, " \t\n\f\r;"u8);
        return value.IsEmpty ? null : Encoding.Latin1.GetString(value);
    }

    // What follows an equals sign, with or without quotes.
    private static ReadOnlySpan<byte> TakeValue(scoped ref ReadOnlySpan<byte> text, ReadOnlySpan<byte> ends)
    {
        text = text.TrimStart(Blanks);
        if (!text.StartsWith((byte)'=')) return default;
        text = text[1..].TrimStart(Blanks);
        if (text is not [(byte)'"' or (byte)'\'', ..]) return TakeUntil(ref text, ends);
        var quote = text[..1];
        text = text[1..];
        var value = TakeUntil(ref text, quote);
        text = text.IsEmpty ? text : text[1..];
        return value;
    }

    private static ReadOnlySpan<byte> TakeUntil(scoped ref ReadOnlySpan<byte> text, ReadOnlySpan<byte> ends)
    {
        var taken = text.IndexOfAny(ends) is >= 0 and var end ? text[..end] : text;
        text = text[taken.Length..];
        return taken;
    }
}

using System.Text;
using System.Text.Unicode;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>Turns a body into UTF-8. As in browsers, its charset is what a byte-order mark says, or else
/// Content-Type, or else the page itself.</summary>
public static class BodyCharset
{
    // Browsers look at 1024 bytes first, and begin again if they find the charset later in the page's head.
    private const int DeclaredWithinBytes = 16 * 1024;

    /// <summary>The body itself if it needs no change.</summary>
    /// <param name="headers">Header lines, each with a line feed at its end.</param>
    /// <param name="unknown">A charset that the response names and that was ignored; null for none.</param>
    public static ReadOnlySpan<byte> ToUtf8(
        ReadOnlySpan<byte> body, ReadOnlySpan<byte> headers, out string? unknown)
    {
        unknown = null;
        if (body.StartsWith("\uFEFF"u8)) return body[3..];
        if (body is [0xFF, 0xFE, ..]) return Converted(body[2..], Encoding.Unicode);
        if (body is [0xFE, 0xFF, ..]) return Converted(body[2..], Encoding.BigEndianUnicode);
        // Every charset reads these bytes alike. UTF-16 has zeros, and ISO 2022 escapes.
        if (Ascii.IsValid(body) && !body.ContainsAny((byte)0, (byte)0x1B) && !NamesUtf16(headers))
            return body;

        var (type, name) = ContentTypeIn(headers);
        var charset = Find(name, ref unknown);
        if (charset is null && (charset = Find(NameIn(body, type), ref unknown)) is UnicodeEncoding)
            charset = Encoding.UTF8; // The name could be read, so the page is not in UTF-16.

        // JSON is UTF-8 (RFC 8259, 8.1), and many servers add their default charset to every type.
        if (charset?.CodePage == Charsets.Western && type.EndsWith("json", StringComparison.Ordinal))
            return Utf8.IsValid(body) ? body : Converted(body, charset);
        if (charset is null && type.StartsWith("text/", StringComparison.Ordinal) && !IsUtf8(body))
            charset = Charsets.Of(Charsets.Western);
        return charset is null or UTF8Encoding ? body : Converted(body, charset);
    }

    /// <summary>The charset in which a browser sends a form: the first one that the form accepts, or else
    /// that of its page.</summary>
    /// <param name="type">The page's Content-Type.</param>
    internal static Encoding OfForm(string? accepted, string? type, ReadOnlySpan<byte> page)
    {
        var charset = accepted?.Split(' ', ',').Select(FindIfNamed).FirstOrDefault(found => found is not null)
            ?? FindIfNamed(ContentTypeIn(Encoding.Latin1.GetBytes($"Content-Type: {type}\n")).Charset)
            ?? FindIfNamed(NameIn(page, "text/html"));
        return charset is null or UnicodeEncoding ? Encoding.UTF8 : charset;

        static Encoding? FindIfNamed(string? name) =>
            string.IsNullOrWhiteSpace(name) ? null : Charsets.Find(name);
    }

    private static byte[] Converted(ReadOnlySpan<byte> body, Encoding charset) =>
        Encoding.UTF8.GetBytes(charset.GetString(body));

    private static Encoding? Find(string? name, ref string? unknown)
    {
        if (string.IsNullOrWhiteSpace(name)) return null;
        if (Charsets.Find(name) is { } charset) return charset;
        unknown ??= name;
        return null;
    }

    private static bool NamesUtf16(ReadOnlySpan<byte> headers) =>
        headers.IndexOf("-16"u8) >= 0
        && ContentTypeIn(headers).Charset is { } name && Charsets.Find(name) is UnicodeEncoding;

    // Its last character may be cut off.
    private static bool IsUtf8(ReadOnlySpan<byte> body)
    {
        var last = body.LastIndexOfAnyExceptInRange((byte)0x80, (byte)0xBF);
        return Utf8.IsValid(body) || (last > 0 && body.Length - last < 4 && body[last] >= 0xC2
            && !Ascii.IsValid(body[..last]) && Utf8.IsValid(body[..last]));
    }

    private static (string Type, string? Charset) ContentTypeIn(ReadOnlySpan<byte> headers)
    {
        var (type, charset) = ("", (string?)null);
        while (HeaderLines.TryNext(ref headers, "Content-Type", out var value))
        {
            var parts = Encoding.Latin1.GetString(value).ToLowerInvariant().Split(';');
            if (parts[0].Trim() != type) (type, charset) = (parts[0].Trim(), null);
            charset = parts.Skip(1).Select(part => part.Split('=', 2))
                .FirstOrDefault(pair => pair.Length == 2 && pair[0].Trim() == "charset")?[1]
                .Split(',')[0].Trim(' ', '\t', '"', '\'') ?? charset;
        }

        return (type, charset);
    }

    private static string? NameIn(ReadOnlySpan<byte> body, string type)
    {
        var start = body[..Math.Min(body.Length, DeclaredWithinBytes)];
        if (type is "" or "text/html") return DeclaredCharset.InHtml(start) ?? DeclaredCharset.InXml(start);
        return type.EndsWith("xml", StringComparison.Ordinal) ? DeclaredCharset.InXml(start) : null;
    }
}

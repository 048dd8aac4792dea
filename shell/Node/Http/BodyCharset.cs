using System.Text;
using Microsoft.Net.Http.Headers;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Decodes a job file by the charset of its Content-Type. A byte-order mark counts before
/// it.</summary>
internal static class BodyCharset
{
    /// <summary>The encoding; null when nobody knows the name.</summary>
    public static Encoding? Of(MediaTypeHeaderValue type)
    {
        var name = HeaderUtilities.RemoveQuotes(type.Charset).ToString();
        if (name.Length == 0) return Encoding.UTF8;
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        // The second is for encodings that the runtime no longer takes, such as UTF-7.
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    /// <summary>The body as the job file's reader takes it.</summary>
    public static ReadOnlyMemory<byte> Decode(HttpRequest request, ReadOnlyMemory<byte> body)
    {
        var bytes = body.Span;
        var hasMark = bytes.StartsWith("\uFEFF"u8)
            || bytes.StartsWith([(byte)0xFF, (byte)0xFE]) || bytes.StartsWith([(byte)0xFE, (byte)0xFF]);
        if (hasMark || Of(MediaTypeHeaderValue.Parse(request.ContentType)) is not { } encoding) return body;
        if (encoding is UTF8Encoding) return body;
        // "utf-16" leaves the order of the bytes open. JSON begins with an ASCII character, which tells it:
        // one of its two bytes is zero, and without such a byte the text is not UTF-16 at all.
        if (encoding is UnicodeEncoding)
        {
            if (bytes.Length < 2 || bytes[..2].IndexOf((byte)0) < 0) return body;
            encoding = bytes[0] == 0 ? Encoding.BigEndianUnicode : Encoding.Unicode;
        }

        return Encoding.UTF8.GetBytes(encoding.GetString(bytes));
    }
}

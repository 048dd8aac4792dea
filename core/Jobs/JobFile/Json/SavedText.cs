using System.Text;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>Converts a text file to UTF-8. Its encoding is that of its byte-order mark, or else the one that
/// its user names, or else UTF-8. Nothing is guessed.</summary>
public static class SavedText
{
    // The mark of UTF-32 begins with that of UTF-16.
    private static Encoding[] WithMarks =>
        [Encoding.UTF8, Encoding.UTF32, Encoding.Unicode, Encoding.BigEndianUnicode];

    /// <summary>The text in UTF-8 without a mark. Null, with a fault that says how to save it, if it is
    /// invalid.</summary>
    public static ReadOnlyMemory<byte>? ToUtf8(
        ReadOnlyMemory<byte> saved, out string fault, Encoding? named = null)
    {
        var marked = WithMarks.FirstOrDefault(encoding => saved.Span.StartsWith(encoding.Preamble));
        if (marked is not null) saved = saved[marked.Preamble.Length..];
        var encoding = marked ?? named ?? Encoding.UTF8;
        // Such a file would be valid UTF-8, with a zero between its letters.
        if (encoding is UTF8Encoding && saved.Span is [0, not 0, ..] or [not 0, 0, ..])
        {
            fault = "is UTF-16 without a byte-order mark; save it as UTF-8";
            return null;
        }

        var strict = (Encoding)encoding.Clone();
        strict.DecoderFallback = DecoderFallback.ExceptionFallback;
        try
        {
            fault = "";
            if (encoding is not UTF8Encoding) return Encoding.UTF8.GetBytes(strict.GetString(saved.Span));
            strict.GetCharCount(saved.Span);
            return saved;
        }
        catch (DecoderFallbackException invalid)
        {
            var place = TextPlace.Of(encoding.GetString(saved.Span[..Math.Max(0, invalid.Index)]));
            fault = $"is not {encoding.WebName.ToUpperInvariant()} at {place}; save it as UTF-8";
            return null;
        }
    }
}

using System.Text.Json;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>Reads JSON files as people save them: UTF-8 or UTF-16 with a byte-order mark, with comments and
/// trailing commas.</summary>
public static class JsonText
{
    internal static JsonReaderOptions Relaxed => new()
    {
        CommentHandling = JsonCommentHandling.Skip,
        AllowTrailingCommas = true,
    };

    /// <summary>The document. Null, with a fault that continues a sentence about the file, if it is
    /// invalid.</summary>
    /// <param name="allowDuplicates">Whether an object may have a field twice.</param>
    public static JsonDocument? Parse(
        ReadOnlyMemory<byte> saved, out string fault, bool allowDuplicates = true)
    {
        if (SavedText.ToUtf8(saved, out fault) is not { } utf8) return null;
        try
        {
            return JsonDocument.Parse(utf8, new JsonDocumentOptions
            {
                CommentHandling = JsonCommentHandling.Skip,
                AllowTrailingCommas = true,
                AllowDuplicateProperties = allowDuplicates,
            });
        }
        catch (JsonException e)
        {
            fault = Describe(e);
            return null;
        }
    }

    /// <summary>The parser's message and place, as the rest of a sentence about the file.</summary>
    public static string Describe(JsonException error)
    {
        // For a word such as "none", the parser quotes the whole rest of the file, which can have secrets.
        var message = error.Message;
        var quoteEnd = message.LastIndexOf("' is an invalid JSON literal", StringComparison.Ordinal);
        if (quoteEnd >= 0) message = $"This{message[(quoteEnd + 1)..]}";

        // The parser appends the place, and counts from 0 there.
        message = message.Split(" LineNumber:")[0];
        return error.LineNumber is { } line
            ? $"is not valid JSON at line {line + 1}, byte {error.BytePositionInLine + 1}: {message}"
            : $"is not valid JSON: {message}";
    }

    /// <summary>Converts the file to strict JSON in UTF-8: blanks replace comments and trailing commas.
    /// Invalid JSON stays as it is.</summary>
    public static ReadOnlyMemory<byte> Plain(ReadOnlyMemory<byte> saved)
    {
        if (SavedText.ToUtf8(saved, out _) is not { } utf8) return saved;
        var plain = utf8.ToArray();
        var reader = new Utf8JsonReader(
            utf8.Span, Relaxed with { CommentHandling = JsonCommentHandling.Allow });
        try
        {
            while (reader.Read())
            {
                var start = (int)reader.TokenStartIndex;
                if (reader.TokenType is JsonTokenType.Comment)
                    plain.AsSpan(start..(int)reader.BytesConsumed).Fill((byte)' ');
                if (reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray)) continue;
                var last = plain.AsSpan(0, start).LastIndexOfAnyExcept(" \t\r\n"u8);
                if (plain[last] == (byte)',') plain[last] = (byte)' ';
            }
        }
        catch (JsonException)
        {
            return saved;
        }

        return plain;
    }

    internal static JsonDocument? Parse(ReadOnlyMemory<byte> saved, JobFileFindings findings)
    {
        if (saved.Length > JobLimits.SpecBytesMax)
        {
            findings.Fault("$", $"has {saved.Length} bytes; at most {JobLimits.SpecBytesMax} are allowed");
            return null;
        }

        var document = Parse(saved, out var fault);
        if (document is null) findings.Fault("$", fault);
        return document;
    }
}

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
            fault = JsonSyntax.FaultOf(utf8.Span) ?? $"is not valid JSON: {e.Message}";
            return null;
        }
    }

    /// <summary>Why a part of a file is not valid JSON, as the rest of a sentence about the file. Null if it
    /// is valid, but for comments and trailing commas.</summary>
    /// <param name="part">What the message calls it.</param>
    public static string? FindFault(ReadOnlySpan<byte> utf8, string part, int firstLine) =>
        JsonSyntax.FaultOf(utf8, part, firstLine);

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

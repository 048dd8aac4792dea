using System.Text;
using System.Text.Json;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>Tells the media type of a text that has no <c>Content-Type</c>.</summary>
public static class BodyType
{
    public const string Json = "application/json";
    public const string JsonLines = "application/x-ndjson";
    public const string Xml = "application/xml";
    public const string Html = "text/html";

    /// <summary>Null unless the text is clearly JSON, XML or HTML.</summary>
    /// <param name="text">With a number in place of each value that is not known yet.</param>
    public static string? Of(string text)
    {
        text = text.Trim();
        if (text is ['{' or '[', ..])
            return CountOfValues(text) switch { 0 => null, 1 => Json, _ => JsonLines };
        if (text is not ['<', '?' or '!' or '_' or (>= 'A' and <= 'Z') or (>= 'a' and <= 'z'), .., '>'])
            return null;
        if (text.StartsWith("<html", StringComparison.OrdinalIgnoreCase)
            || text.StartsWith("<!doctype html", StringComparison.OrdinalIgnoreCase)) return Html;
        return text.Contains("</", StringComparison.Ordinal) || text.Contains("/>", StringComparison.Ordinal)
            ? Xml
            : null;
    }

    // Of objects and lists that follow each other; 0 if it has anything else.
    private static int CountOfValues(string text)
    {
        var options = new JsonReaderOptions { AllowMultipleValues = true, MaxDepth = int.MaxValue };
        var (count, bytes) = (0, Encoding.UTF8.GetBytes(text));
        var reader = new Utf8JsonReader(bytes, options);
        try
        {
            for (; reader.Read(); reader.Skip(), count++)
                if (reader.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray)) return 0;
            return count;
        }
        catch (JsonException)
        {
            return 0;
        }
    }
}

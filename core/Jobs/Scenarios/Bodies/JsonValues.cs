using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Hyperscale.Det.Jobs.Scenarios.Bodies;

/// <summary>What a text means if it is written as JSON.</summary>
public static class JsonValues
{
    /// <summary>Whether both are the same text, or the same number, list or object in two spellings.
    /// </summary>
    public static bool AreEqual(string a, string b) => a == b
        || (NumberOf(a) is { } number && number == NumberOf(b))
        || (a is ['[' or '{', ..] && b.StartsWith(a[0]) && AreEqualDocuments(a, b));

    /// <summary>Whether it is empty, false, null, zero, an empty list or an empty object.</summary>
    public static bool IsFalse(string text) => text is "" or "null"
        || text.Equals("false", StringComparison.OrdinalIgnoreCase)
        || NumberOf(text) == 0
        || (text is ['[', .., ']'] or ['{', .., '}'] && text.AsSpan(1, text.Length - 2).IsWhiteSpace());

    /// <summary>As it stands between quotes.</summary>
    public static string Escaped(string text) =>
        JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).ToString();

    /// <summary>In place of a whole value of JSON.</summary>
    public static string AsJson(string value) =>
        value == "" ? "null" : IsJson(value) ? value : $"\"{Escaped(value)}\"";

    public static string ListOf(IEnumerable<FoundValue> items) =>
        $"[{string.Join(',', items.Select(one => one.IsJson ? one.Text : $"\"{Escaped(one.Text)}\""))}]";

    public static bool IsNumber(string text) => NumberOf(text) is not null && IsJson(text);

    public static bool IsJson(string value)
    {
        // An exception for each word would be slow.
        if (value.AsSpan().Trim() is not ("true" or "false" or "null" or ['{', .., '}'] or ['[', .., ']']
            or ['"', .., '"'] or ['-' or (>= '0' and <= '9'), ..])) return false;
        if (value is ['-' or (>= '0' and <= '9'), ..] && !double.TryParse(
            value, NumberStyles.Float, CultureInfo.InvariantCulture, out _)) return false;
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(value), new() { MaxDepth = int.MaxValue });
        try
        {
            return reader.Read() && reader.TrySkip() && !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }

    // A code such as 007 or +49 is no number.
    private static decimal? NumberOf(string text) =>
        text.AsSpan().TrimStart('-') is [>= '0' and <= '9', ..] and not ['0', >= '0' and <= '9', ..]
        && char.IsAsciiDigit(text[^1])
        && decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        // A number that is too small for a decimal is rounded to zero.
        && (number != 0 || !text.AsSpan().ContainsAnyInRange('1', '9'))
            ? number
            : null;

    private static bool AreEqualDocuments(string a, string b)
    {
        try
        {
            using var first = JsonDocument.Parse(a);
            using var second = JsonDocument.Parse(b);
            return JsonElement.DeepEquals(first.RootElement, second.RootElement);
        }
        // One is no JSON, has half a character, or has an exponent of more than nine digits.
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            return false;
        }
    }
}

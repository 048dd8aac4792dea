using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>A text without some layers of the escapes that URLs, JSON, HTML and XML have.</summary>
/// <param name="Places">Where each character begins in the original text, and where that text ends.</param>
internal sealed record UnescapedText(string Text, IReadOnlyList<int> Places)
{
    private const string Escape = """
        %(?<hex>[0-9A-Fa-f]{2}) | \\u(?<hex>[0-9A-Fa-f]{4}) | \\x(?<hex>[0-9A-Fa-f]{2})
        | &\#[xX](?<hex>[0-9A-Fa-f]{1,4}); | &\#(?<number>[0-9]{1,5});
        | \\(?<letter>["'\\/bfnrt]) | &(?<name>amp|lt|gt|quot|apos);
        """;

    public static UnescapedText Of(string text) => new(text, [.. Enumerable.Range(0, text.Length + 1)]);

    /// <summary>The text with one more layer decoded; null if it has no escapes.</summary>
    public UnescapedText? Next()
    {
        if (!Text.AsSpan().ContainsAny('%', '\\', '&')) return null;
        var (text, places, at) = (new StringBuilder(), new List<int>(), 0);
        foreach (Match escape in Regex.Matches(Text, Escape, RegexOptions.IgnorePatternWhitespace))
        {
            text.Append(Text, at, escape.Index - at).Append(CharOf(escape));
            while (at <= escape.Index) places.Add(Places[at++]);
            at = escape.Index + escape.Length;
        }

        return at == 0
            ? null
            : new UnescapedText(text.Append(Text.AsSpan(at)).ToString(), [.. places, .. Places.Skip(at)]);
    }

    // A byte of UTF-8 becomes a character of Latin-1.
    private static char CharOf(Match escape)
    {
        if (escape.Groups["hex"] is { Success: true } hex)
            return (char)int.Parse(hex.Value, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        if (escape.Groups["number"] is { Success: true } number)
            return (char)Math.Min(int.Parse(number.Value, CultureInfo.InvariantCulture), char.MaxValue);
        return (escape.Groups["letter"].Value + escape.Groups["name"].Value) switch
        {
            "b" => '\b',
            "f" => '\f',
            "n" => '\n',
            "r" => '\r',
            "t" => '\t',
            "amp" => '&',
            "lt" => '<',
            "gt" => '>',
            "quot" => '"',
            "apos" => '\'',
            var itself => itself[0],
        };
    }
}

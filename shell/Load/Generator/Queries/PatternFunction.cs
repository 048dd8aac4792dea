using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.Scenarios;
using Json.Path;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>The functions <c>match</c> and <c>search</c> of JSON paths (RFC 9535, 2.4.6 and 2.4.7).</summary>
/// <remarks>The library's own can backtrack for ever, throw for a wrong pattern, and take <c>ax</c> for a
/// whole match of <c>a|b</c>.</remarks>
internal sealed class PatternFunction(string name, bool isWhole) : LogicalFunctionDefinition
{
    // A dot is one character, also outside of the basic plane, and no line break (RFC 9485, 5.3).
    private const string Dot = @"(?:[\uD800-\uDBFF][\uDC00-\uDFFF]|[^\r\n\uD800-\uDFFF])";

    // The library has one function for all threads.
    [ThreadStatic]
    private static ParsedQueries<Regex>? _patterns;

    public override string Name => name;

    /// <summary>The library finds it by its name.</summary>
    public bool Evaluate(JsonNode? value, JsonNode? pattern)
    {
        if (TextOf(value) is not { } text || TextOf(pattern) is not { } written) return false;
        _patterns ??= new ParsedQueries<Regex>(RegexOf);
        return _patterns[Anchor(written, isWhole)].Parsed?.IsMatch(text) == true;
    }

    /// <summary>Null if the pattern is wrong.</summary>
    public static Regex? CreateRegex(string pattern, bool isWhole) => RegexOf(Anchor(pattern, isWhole)).Regex;

    private static string Anchor(string pattern, bool isWhole) => isWhole ? $@"\A(?:{pattern})\z" : pattern;

    private static string? TextOf(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue(out string? text) ? text : null;

    private static (Regex? Regex, string? Fault) RegexOf(string pattern)
    {
        var (translated, isInClass) = (new StringBuilder(), false);
        for (var i = 0; i < pattern.Length; i++)
        {
            var c = pattern[i];
            if (c == '.' && !isInClass) translated.Append(Dot);
            else translated.Append(c);
            if (c == '\\' && i + 1 < pattern.Length) translated.Append(pattern[++i]);
            else if (c is '[' or ']') isInClass = c == '[';
        }

        try
        {
            return (new Regex(translated.ToString(), ResponseSource.Regex.Options), null);
        }
        // By the RFC, a wrong pattern matches nothing.
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return (null, e.Message);
        }
    }
}

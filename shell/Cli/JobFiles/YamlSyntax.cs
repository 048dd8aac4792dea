using System.Text.RegularExpressions;
using YamlDotNet.Core;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>A fault that the parser does not see, with a message for users.</summary>
internal sealed class YamlFaultException(Mark at, string message) : YamlException(at, at, message);

/// <summary>Explains why a text is not valid YAML, and what to write instead.</summary>
internal static partial class YamlSyntax
{
    public static string FaultOf(string text, YamlException e)
    {
        if (OddBlankIn(text) is { } blank) return blank;
        if (e is YamlFaultException) return At(e.Start, e.Message);
        var lines = text.Split('\n');
        var first = (int)e.Start.Line;
        // The parser names the line where the object begins, not the one with the tab.
        // It also counts line ends that only Unicode knows.
        var tab = Array.FindIndex(
            lines, Math.Min(first - 1, lines.Length),
            line => line.TakeWhile(char.IsWhiteSpace).Contains('\t'));
        if (tab >= 0 && e.Message.Contains(" tab ", StringComparison.Ordinal))
            return At(new Mark(0, tab + 1, 1), "the line begins with a tab; indent with spaces");

        var found = first <= lines.Length ? lines[first - 1] : "";
        var column = (int)e.Start.Column - 1;
        return At(e.Start, Told(e.Message, found, column < found.Length ? found[column] : ' '));
    }

    // It looks like a blank, and the parser stumbles only at a later line.
    private static string? OddBlankIn(string text)
    {
        if (OddBlank().Match(text) is not { Success: true } found) return null;
        return At(new Mark(0, text.AsSpan(0, found.Index).Count('\n') + 1, found.Length), NoBlank(found));
    }

    /// <summary>The fault of a text without quotes that only looks like a name and its value.</summary>
    public static string? OddBlankInField(string plain) =>
        OddField().Match(plain) is { Success: true } found ? NoBlank(found) : null;

    private static string NoBlank(Match found) =>
        $"here is a no-break space or the like (U+{(int)found.Value[^1]:X4}); type a plain space";

    [GeneratedRegex(@"^[\w$.-]+(:[\p{Zs}-[ ]]|[\p{Zs}-[ ]]$)")]
    private static partial Regex OddField();

    [GeneratedRegex(@"^(?>[ -]*)([\w$.-]+:)?[\p{Zs}-[ ]]", RegexOptions.Multiline)]
    private static partial Regex OddBlank();

    /// <summary>A fault somewhere after the last value that could be read.</summary>
    public static string FaultAfter(Mark place) =>
        At(place, "what follows lacks its end, such as ], or has a wrong \\u escape");

    private static string Told(string message, string line, char found)
    {
        if (Has("cannot start any token")) return $"a string that begins with {found} needs quotes";
        if (Has("found invalid mapping"))
            return "a string with a colon and a space needs quotes; if this is a field, correct its "
                + "indentation";
        if (Has("flow") && line.Contains("${", StringComparison.Ordinal))
            return "within [ ] and { }, a string with ${...} needs quotes";
        if (Has("quoted scalar, found unexpected end")) return "this string has no closing quote";
        if (Has("unknown escape")) return "\\ needs another \\ before it, or ' as quotes";
        var plain = $"{char.ToLowerInvariant(message[0])}{message[1..].TrimEnd('.')}";
        return $"{plain}; check indentation and quotes";

        bool Has(string part) => message.Contains(part, StringComparison.Ordinal);
    }

    private static string At(Mark place, string what) =>
        $"is not valid YAML at line {place.Line}, column {place.Column}: {what}";
}

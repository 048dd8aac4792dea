using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <returns>Null if only the library can say.</returns>
internal delegate bool? JsonTest(JsonElement value);

/// <summary>Reads the common filters of JSON paths: those that test members of an item, and compare them
/// only with fixed values. The library has accepted the path already.</summary>
internal sealed partial class QuickFilter(string path, int place)
{
    private const string Member = """
        @(\.(?<step>[A-Za-z_][A-Za-z0-9_]*)|\['(?<step>[A-Za-z_][A-Za-z0-9_-]*)'\]|\[(?<step>[0-9]{1,9})\])*
        """;

    private const string Text = """('[^'"\\\p{C}]*'|"[^'"\\\p{C}]*")""";

    /// <summary>In the order of the path; null if it has another filter.</summary>
    public static Queue<JsonTest>? ReadAll(string path)
    {
        var tests = new Queue<JsonTest>();
        for (var start = path.IndexOf('?', StringComparison.Ordinal); start >= 0;)
        {
            var filter = new QuickFilter(path, start + 1);
            if (filter.ReadAlternatives() is not { } test || !filter.TrySkip("]")) return null;

            tests.Enqueue(test);
            start = filter.FindNextFilter();
        }

        return tests;
    }

    private int FindNextFilter() => path.IndexOf('?', place);

    private JsonTest? ReadAlternatives() => ReadChain("||", ReadConjunction, deciding: true);

    private JsonTest? ReadConjunction() => ReadChain("&&", ReadOperand, deciding: false);

    /// <param name="deciding">The result of an operand that makes the later ones needless.</param>
    private JsonTest? ReadChain(string sign, Func<JsonTest?> readOperand, bool deciding)
    {
        var operands = new List<JsonTest>();
        do
        {
            if (readOperand() is not { } operand) return null;
            operands.Add(operand);
        }
        while (TrySkip(sign));

        return operands is [var only] ? only : value =>
        {
            foreach (var operand in operands)
                if (operand(value) is var holds && holds != !deciding) return holds;
            return !deciding;
        };
    }

    private JsonTest? ReadOperand()
    {
        if (TrySkip("!")) return ReadOperand() is { } negated ? value => !negated(value) : null;
        if (TrySkip("(")) return ReadAlternatives() is { } inner && TrySkip(")") ? inner : null;
        if (Condition().Match(path, place) is not { Success: true, Groups: var groups } match) return null;

        place += match.Length;
        var steps = groups["step"].Captures.Select(step => JsonStep.Parse(step.Value)).ToArray();
        var test = groups["value"].Success
            ? ReadTest(groups["sign"].Value, JsonElement.Parse(groups["value"].Value.Replace('\'', '"')))
            : member => member.ValueKind != JsonValueKind.Undefined;
        return value =>
        {
            foreach (var step in steps) value = step.Follow(value);
            return test(value);
        };
    }

    private static JsonTest ReadTest(string sign, JsonElement wanted)
    {
        var kind = wanted.ValueKind;
        if (kind == JsonValueKind.Number) return ReadComparison(sign, wanted.GetDecimal());

        var text = kind == JsonValueKind.String ? wanted.GetString() : null;
        if (sign is "match" or "search")
        {
            var pattern = PatternFunction.CreateRegex(text!, isWhole: sign == "match");
            return value => value.ValueKind == kind && pattern?.IsMatch(value.GetString()!) == true;
        }

        var (utf8, wantsEqual) = (text is null ? null : Encoding.UTF8.GetBytes(text), sign == "==");
        return value => (value.ValueKind == kind && (utf8 is null || value.ValueEquals(utf8))) == wantsEqual;
    }

    private static JsonTest ReadComparison(string sign, decimal wanted) => value =>
    {
        if (value.ValueKind != JsonValueKind.Number) return sign == "!=";
        if (!value.TryGetDecimal(out var number)) return null;

        return sign switch
        {
            "==" => number == wanted,
            "!=" => number != wanted,
            "<" => number < wanted,
            "<=" => number <= wanted,
            ">" => number > wanted,
            _ => number >= wanted,
        };
    };

    private bool TrySkip(string sign)
    {
        var rest = path.AsSpan(place).TrimStart();
        if (!rest.StartsWith(sign, StringComparison.Ordinal)) return false;

        place = path.Length - rest.Length + sign.Length;
        return true;
    }

    [GeneratedRegex(
        $$"""
        \G\s*( (?<sign>match|search)\(\s*{{Member}}\s*,\s*(?<value>{{Text}})\s*\)
             | {{Member}}\s*( (?<sign>[=!<>]=|[<>])\s*(?<value>-?(0|[1-9][0-9]{0,17})(\.[0-9]{1,9})?)
                            | (?<sign>[=!]=)\s*(?<value>true|false|null|{{Text}}) )? )
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Condition();
}

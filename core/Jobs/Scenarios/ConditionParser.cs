using System.Collections.Immutable;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Reads the <c>if</c> of a step. <c>not</c> binds closest, then <c>and</c>, then
/// <c>or</c>.</summary>
/// <remarks>Texts need no quotes, so it looks for operators from the outside in. What is left is
/// text.</remarks>
internal sealed partial class ConditionParser
{
    private const int DepthMax = 32;

    private const string Allowed = "use ==, !=, <, <=, > or >=, or ${name} alone, "
        + "and join such comparisons with and, or and not";

    // Texts can contain < and >, so == and != go first.
    private static readonly ImmutableArray<(string Sign, Relation Relation)> Orders =
    [
        ("<=", Relation.AtMost), (">=", Relation.AtLeast), ("<", Relation.Less), (">", Relation.Greater),
    ];

    private string _fault = "";

    /// <summary>Null, with the rest of a sentence about the text, if it is malformed.</summary>
    public static ConditionTerm? Parse(string written, out string fault)
    {
        if (TextTemplate.TryParse(written, out fault) is null) return null;
        var parser = new ConditionParser();
        var term = parser.Term(ConditionText.Of(written).Part(0, written.Length), 0);
        fault = parser._fault;
        return fault == "" ? term : null;
    }

    private static bool Has(string text, string sign) => text.Contains(sign, StringComparison.Ordinal);

    private static (int At, Relation Relation) Equality(string mask)
    {
        var equal = mask.IndexOf("==", StringComparison.Ordinal);
        var unequal = mask.IndexOf("!=", StringComparison.Ordinal);
        return equal >= 0 && (unequal < 0 || equal < unequal)
            ? (equal, Relation.Equal)
            : (unequal, Relation.Unequal);
    }

    // People put quotes around texts.
    private static TextTemplate? Text(string text)
    {
        text = text.Trim();
        return TextTemplate.TryParse(IsQuoted(text) ? text[1..^1] : text, out _);
    }

    private static bool IsQuoted(string text) => text is ['\'', .., '\''] or ['"', .., '"'];

    private static bool IsValue(TextTemplate? text) =>
        text?.Parts is [var only] && (only.IsName || ConditionSide.NumberOf(only.Text) is not null);

    private ConditionTerm? Term(ConditionText text, int depth)
    {
        if (depth > DepthMax) return Refuse($"is nested more than {DepthMax} times");
        if (!text.HasName) return Refuse($"compares no variable such as ${{name}} in \"{Shown(text)}\"");
        if (text.Split("or", "||") is { Count: > 1 } any) return Joined(isAny: true, any, depth);
        if (text.Split("and", "&&") is { Count: > 1 } all) return Joined(isAny: false, all, depth);
        if (Negated(text) is { } negated)
            return Term(negated, depth + 1) is { } term ? new ConditionTerm.Not(term) : null;
        return text.InBrackets() is { } inner ? Term(inner, depth + 1) : Comparison(text);
    }

    private ConditionTerm.Joined Joined(bool isAny, List<ConditionText> pieces, int depth) =>
        new(isAny, [.. pieces.Select(piece => Term(piece, depth + 1)).OfType<ConditionTerm>()]);

    // In "not found == ${state}" it is a part of the text.
    private static ConditionText? Negated(ConditionText text)
    {
        var length = text.IsWordAt(0, "not") ? 3 : text.Mask[0] == '!' ? 1 : 0;
        var rest = text.Part(length, text.Length);
        var isTerm = rest.Mask is [ConditionText.Name or ConditionText.Quoted or '(' or '!' or '-', ..]
            || rest.Mask is [>= '0' and <= '9', ..] || rest.IsWordAt(0, "not");
        return length > 0 && isTerm ? rest : null;
    }

    private ConditionTerm? Comparison(ConditionText text)
    {
        var (at, relation) = Equality(text.Mask);
        var after = at + 2;
        // In some languages the operators are === and !==.
        while (at >= 0 && after < text.Length && text.Mask[after] == '=') after++;
        if (at < 0 && Orders.FirstOrDefault(order => Has(text.Mask, order.Sign)) is ({ } sign, var found))
        {
            at = text.Mask.IndexOf(sign, StringComparison.Ordinal);
            (after, relation) = (at + sign.Length, found);
        }

        if (at >= 0) return Comparison(text.Part(0, at), relation, text.Part(after, text.Length));
        if (Text(text.Written) is not { Parts.Length: 1 } name)
            return Refuse($"is not a comparison in \"{Shown(text)}\"; {Allowed}");
        var alone = new ConditionSide(name) { IsQuoted = IsQuoted(text.Written) };
        return new ConditionTerm.Comparison(alone, Relation.Unequal, new(TextTemplate.Literal("")))
        {
            IsAlone = true,
        };
    }

    private ConditionTerm? Comparison(ConditionText leftText, Relation relation, ConditionText rightText)
    {
        if (Side(leftText, rightText) is not { } left || Side(rightText, leftText) is not { } right)
            return Refuse($"has an operator within a placeholder; {Allowed}");
        var comparison = new ConditionTerm.Comparison(left, relation, right);
        if (comparison.IsOfTexts) return comparison;
        foreach (var side in comparison.Sides)
        {
            if (!IsValue(side.Text))
                return Refuse($"compares numbers, and \"{Shown(side.Text.Written)}\" is neither a number "
                    + "nor one placeholder; calculate within one, as in ${a + 1}");
            if (side.Divisor is { HasNames: false } divisor && ConditionSide.NumberOf(divisor.Written) == 0)
                return Refuse("divides by 0");
        }

        return comparison;
    }

    private static ConditionSide? Side(ConditionText text, ConditionText other)
    {
        var inner = text.InBrackets() ?? text;
        if (inner.Mask.IndexOf('%', StringComparison.Ordinal) is >= 0 and var at
            && inner.HasName
            && (Text(inner.Written[..at]), Text(inner.Written[(at + 1)..])) is ({ } number, { } divisor)
            && IsValue(number) && IsValue(divisor))
            return new ConditionSide(number, divisor);
        var looksCalculated = text.HasName && text.Mask.Any(c => c is '+' or '-' or '*' or '/' or '%' or '(')
            && ConditionSide.NumberOf(other.Written) is not null;
        var looksLikeCode = text.Mask is "undefined" || text.Mask is [ConditionText.Name, .., ')']
            || text.Mask.EndsWith($"{ConditionText.Name}.length", StringComparison.Ordinal);
        var isDoubtful = !IsQuoted(text.Written) && (looksCalculated || looksLikeCode
            || text.Mask.Any(char.IsWhiteSpace) || text.InBrackets() is not null);
        return Text(text.Written) is { } own
            ? new ConditionSide(own) { IsDoubtful = isDoubtful, IsQuoted = IsQuoted(text.Written) }
            : null;
    }

    private static string Shown(ConditionText text) => Shown(text.Written);

    private static string Shown(string text) =>
        string.Concat(ClippedText.Of(text, 64).Select(c => char.IsControl(c) ? ' ' : c));

    private ConditionTerm? Refuse(string fault)
    {
        if (_fault == "") _fault = fault;
        return null;
    }
}

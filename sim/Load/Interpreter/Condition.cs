using System.Text.RegularExpressions;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Decides the <c>if</c> of a step.</summary>
internal sealed partial class Condition
{
    private readonly Queue<string> _words;
    private readonly UserValues _values;

    private Condition(string text, UserValues values) =>
        (_words, _values) = (new(Word().Matches(text).Select(word => word.Value)), values);

    /// <summary>Null if the log does not tell.</summary>
    public static bool? Holds(string? text, UserValues values)
    {
        if (text is null) return true;
        if (!values.Knows(text)) return null;
        return new Condition(text, values).Either() == true;
    }

    /// <summary>Whether its result depends on a number that is none.</summary>
    public static bool IsBroken(string? text, UserValues values) =>
        text is not null && values.Knows(text) && new Condition(text, values).Either() is null;

    /// <summary>Whether a value that the log does not show can decide that.</summary>
    public static bool MayBeBroken(string? text, UserValues values) => text is not null
        && Ordered().Matches(text).Any(one => values.Find(one.Groups[1].Value) is { } known
            && Texts.Number(known) is null)
        && (!values.Knows(text) || IsBroken(text, values));

    private bool? Either()
    {
        var holds = Both();
        while (Take("or", "||") is not null) holds |= Both();
        return holds;
    }

    private bool? Both()
    {
        var holds = One();
        while (Take("and", "&&") is not null) holds &= One();
        return holds;
    }

    private bool? One()
    {
        if (Take("not", "!") is not null) return !One();
        if (Take("(") is null) return Comparison();
        var holds = Either();
        Take(")");
        return holds;
    }

    private bool? Comparison()
    {
        var left = _values.Fill(_words.Dequeue());
        var number = Texts.Number(left);
        if (Take("%") is not null) number %= Texts.Number(_words.Dequeue());
        if (Take("==", "!=", "<", "<=", ">", ">=") is not { } sign)
            return left is not ("" or "false" or "null" or "0" or "[]" or "{}");
        var right = _words.Dequeue();
        var other = Texts.Number(right);
        var isEqual = right switch
        {
            "null" => left is "" or "null",
            ['\'', .. var text, '\''] => left == text,
            _ => number is not null && other is not null ? number == other : left == right,
        };
        if (number is null && sign is not ("==" or "!=")) return null;
        return sign switch
        {
            "==" => isEqual,
            "!=" => !isEqual,
            "<" => number < other,
            "<=" => number <= other,
            ">" => number > other,
            _ => number >= other,
        };
    }

    private string? Take(params string[] words) =>
        _words.TryPeek(out var next) && words.Contains(next) ? _words.Dequeue() : null;

    [GeneratedRegex(@"\$\{([^}]*)\} [<>]")]
    private static partial Regex Ordered();

    [GeneratedRegex(@"\$\{[^}]*\}|[()]|!(?!=)|[^\s()]+")]
    private static partial Regex Word();
}

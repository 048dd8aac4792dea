namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>A piece of a condition, and what of it can be an operator.</summary>
/// <param name="Mask">As long as the text. Placeholders and quoted texts are blotted out in it.</param>
internal readonly record struct ConditionText(string Written, string Mask)
{
    public const char Name = '\u0001';
    public const char Quoted = '\u0002';

    // A quote in the middle of a word is an apostrophe.
    private const string AroundQuotes = " \t\r\n()=<>!&|%";

    public int Length => Written.Length;

    public bool HasName => Mask.Contains(Name, StringComparison.Ordinal);

    public static ConditionText Of(string written)
    {
        var mask = written.ToCharArray();
        for (var at = 0; (at = written.IndexOf("${", at, StringComparison.Ordinal)) >= 0; at++)
        {
            var isEscaped = at > 0 && written[at - 1] == '$';
            var end = isEscaped ? at : TextTemplate.EndOf(written, at);
            if (end < 0) break;
            if (!isEscaped) mask.AsSpan(at, end + 1 - at).Fill(Name);
            at = end;
        }

        var unclosed = "";
        for (var at = 0; at < mask.Length; at++)
        {
            if (mask[at] is not ('\'' or '"') || !IsEdge(mask, at - 1)) continue;
            if (unclosed.Contains(mask[at], StringComparison.Ordinal)) continue;
            var end = at + 1;
            while (end < mask.Length && !(mask[end] == mask[at] && IsEdge(mask, end + 1))) end++;
            if (end == mask.Length) unclosed += mask[at];
            else for (; at <= end; at++) mask[at] = mask[at] == Name ? Name : Quoted;
        }

        return new ConditionText(written, new string(mask));
    }

    /// <summary>A part of it, without blanks at its ends.</summary>
    public ConditionText Part(int from, int to)
    {
        while (from < to && char.IsWhiteSpace(Mask[from])) from++;
        while (from < to && char.IsWhiteSpace(Mask[to - 1])) to--;
        return new ConditionText(Written[from..to], Mask[from..to]);
    }

    /// <summary>What stands between brackets that enclose all of it; null without such.</summary>
    public ConditionText? InBrackets()
    {
        if (Mask is not ['(', .., ')']) return null;
        for (int at = 0, depth = 0; at < Length - 1; at++)
        {
            depth += Mask[at] == '(' ? 1 : Mask[at] == ')' ? -1 : 0;
            if (depth == 0) return null;
        }

        return Part(1, Length - 1);
    }

    /// <summary>The pieces between an operator, outside of brackets.</summary>
    /// <param name="word">Counts only between placeholders: <c>${title} == Tom and Jerry</c> is one
    /// piece.</param>
    public List<ConditionText> Split(string word, string sign)
    {
        var cuts = new List<(int At, int Length)>();
        for (int at = 0, depth = 0; at < Length; at++)
        {
            depth = Math.Max(0, depth + (Mask[at] == '(' ? 1 : Mask[at] == ')' ? -1 : 0));
            if (depth > 0) continue;
            if (IsWordAt(at, word)) cuts.Add((at, word.Length));
            else if (Mask.AsSpan(at).StartsWith(sign, StringComparison.Ordinal)) cuts.Add((at++, 0));
        }

        var (pieces, from, hasName) = (new List<ConditionText>(), 0, false);
        for (var i = 0; i < cuts.Count; i++)
        {
            var (at, isSign) = (cuts[i].At, cuts[i].Length == 0);
            var after = at + (isSign ? sign : word).Length;
            hasName |= HasNameIn(i == 0 ? 0 : cuts[i - 1].At, at);
            if (!isSign && !(hasName && HasNameIn(after, i + 1 < cuts.Count ? cuts[i + 1].At : Length)))
                continue;
            pieces.Add(Part(from, at));
            (from, hasName) = (after, false);
        }

        return [.. pieces, Part(from, Length)];
    }

    /// <summary>Whether the word stands there by itself, in any letter case.</summary>
    public bool IsWordAt(int at, string word) =>
        Mask.AsSpan(at).StartsWith(word, StringComparison.OrdinalIgnoreCase)
        && (at == 0 || char.IsWhiteSpace(Mask[at - 1]) || Mask[at - 1] == ')')
        && at + word.Length < Length
        && (char.IsWhiteSpace(Mask[at + word.Length]) || Mask[at + word.Length] == '(');

    private static bool IsEdge(char[] mask, int at) =>
        at < 0 || at == mask.Length || AroundQuotes.Contains(mask[at], StringComparison.Ordinal);

    private bool HasNameIn(int from, int to) => Mask.AsSpan(from, to - from).Contains(Name);
}

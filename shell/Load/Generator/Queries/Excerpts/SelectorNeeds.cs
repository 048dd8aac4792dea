using System.Text;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Load.Generator.Queries.Excerpts;

/// <summary>What a start tag must have so that a part of a selector can match it. The library decides
/// whether it does.</summary>
/// <param name="Key">Of its name; null for any.</param>
internal sealed record TagNeeds(ulong? Key, byte[][] Words)
{
    public bool AreMetBy(ulong key, ReadOnlySpan<byte> tag)
    {
        if (Key is { } wanted && wanted != key) return false;
        foreach (var word in Words)
        {
            // An entity can stand for a letter.
            if (!HtmlBytes.Contains(tag, word)) return tag.IndexOf("&#"u8) >= 0 || tag.IndexOf("&fj"u8) >= 0;
        }

        return true;
    }
}

/// <summary>Of a selector that looks only at an element and at those around it.</summary>
/// <param name="Matched">For the element itself, one for each selector of a list.</param>
/// <param name="NamesParent">Whether it has a <c>&gt;</c>.</param>
internal sealed partial record SelectorNeeds(TagNeeds[] Matched, TagNeeds[] Around, bool NamesParent)
{
    private const string Name = @"[A-Za-z0-9_-]+";

    private const string Part = $$"""
        (?<part>(?=[^\s,>])(?>[A-Za-z]{{Name}}|[A-Za-z*])?
            (?>[.\#]{{Name}}|\[{{Name}}([~|^$*]?=({{Name}}|'[^'\\]*'|"[^"\\]*"))?\])*(?=[\s,>]|\z))
        """;

    /// <summary>Null for other selectors.</summary>
    public static SelectorNeeds? Find(string selector)
    {
        if (Selectors().Match(selector) is not { Success: true } match) return null;

        var (matched, around) = (new List<TagNeeds>(), new List<TagNeeds>());
        foreach (Capture part in match.Groups["part"].Captures)
        {
            var isLast = selector.AsSpan(part.Index + part.Length).TrimStart() is [] or [',', ..];
            var name = TagName().Match(part.Value).Value.ToLowerInvariant();
            byte[][] words =
                [.. Word().Matches(part.Value, name.Length).Select(word => Encoding.ASCII.GetBytes(word.Value))];
            // The parser makes these where the page has no tag for them.
            if (isLast && name is "html" or "head" or "body" or "tbody" or "colgroup") return null;
            if (isLast && name == "" && words is []) return null;
            (isLast ? matched : around).Add(new TagNeeds(name == "" ? null : HtmlTag.KeyOf(name), words));
        }

        return new([.. matched], [.. around], selector.Contains('>', StringComparison.Ordinal));
    }

    [GeneratedRegex(
        $@"\A\s*{Part}((?>\s*[,>]\s*|\s+){Part})*\s*\z",
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Selectors();

    [GeneratedRegex($@"\A{Name}")]
    private static partial Regex TagName();

    [GeneratedRegex("[A-Za-z0-9]+")]
    private static partial Regex Word();
}

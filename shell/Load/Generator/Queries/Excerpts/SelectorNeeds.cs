using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Load.Generator.Queries.Excerpts;

/// <summary>What a start tag must have so that a part of a selector can match it. The library decides
/// whether it does.</summary>
/// <param name="Name">In lower case; empty for any.</param>
internal sealed record TagNeeds(string Name, byte[][] Words)
{
    public const int Last = -1;

    /// <summary>Any place, but its siblings matter.</summary>
    public const int AfterSibling = -2;

    private readonly ulong? _key = Name == "" ? null : HtmlTag.KeyOf(Name);

    /// <summary>Among the children of its parent: from 1, or a constant above. 0 stands for any.</summary>
    public int Place { get; init; }

    public bool AreMetBy(ulong key, ReadOnlySpan<byte> tag)
    {
        if (_key is { } wanted && wanted != key) return false;
        foreach (var word in Words)
        {
            // An entity can stand for a letter.
            if (!HtmlBytes.Contains(tag, word)) return tag.IndexOf("&#"u8) >= 0 || tag.IndexOf("&fj"u8) >= 0;
        }

        return true;
    }
}

/// <summary>Of a selector that looks only at an element, its content, those around it, and their siblings.
/// </summary>
/// <param name="Matched">For the element itself, one for each selector of a list.</param>
/// <param name="NamesParent">Whether it has a <c>&gt;</c>.</param>
internal sealed partial record SelectorNeeds(TagNeeds[] Matched, TagNeeds[] Around, bool NamesParent)
{
    private const string Name = @"[A-Za-z0-9_-]+";

    private const string Quoted = """('[^'\\]*'|"[^"\\]*")""";

    private const string Compound = $$"""
        (?>[A-Za-z]{{Name}}|[A-Za-z*])?(?>[.\#]{{Name}}|\[{{Name}}([~|^$*]?=({{Name}}|{{Quoted}}))?\])*
        """;

    // Only the matched element is kept with its content.
    private const string Part = $$"""
        (?<part>(?=[^\s,>+~]){{Compound}})(:not\({{Compound}}\))*
        (?<content>:(has\((>\s*)?{{Compound}}\)|contains\(({{Name}}|{{Quoted}})\))(?=\s*(,|\z)))?
        (?<place>:(first-child|last-child|nth-child\([1-9][0-9]{0,5}\))|)(?=[\s,>+~]|\z)
        """;

    public bool NamesContent { get; private init; }

    public bool NamesSiblings { get; } =
        Matched.Concat(Around).Any(part => part.Place == TagNeeds.AfterSibling);

    public bool NamesPlaces { get; } = Matched.Concat(Around).Any(part => part.Place != 0);

    /// <summary>Null for other selectors.</summary>
    public static SelectorNeeds? Find(string selector)
    {
        if (Selectors().Match(selector) is not { Success: true } match) return null;

        var (matched, around) = (new List<TagNeeds>(), new List<TagNeeds>());
        foreach (var (part, place) in match.Groups["part"].Captures.Zip(match.Groups["place"].Captures))
        {
            var isLast = selector.AsSpan(place.Index + place.Length).TrimStart() is [] or [',', ..];
            var name = TagName().Match(part.Value).Value.ToLowerInvariant();
            var words = Word().Matches(part.Value, name.Length)
                .Select(word => Encoding.ASCII.GetBytes(word.Value)).ToArray();
            var followsSibling = selector.AsSpan(0, part.Index).TrimEnd() is [.., '+' or '~'];
            var wantedPlace = followsSibling ? TagNeeds.AfterSibling : ReadPlace(place.Value);
            // The parser makes these also where the page has no tag for them.
            var mayBeFrame = name is "html" or "head" or "body" || (name == "" && words is []);
            if (mayBeFrame && (isLast || wantedPlace != 0)) return null;

            (isLast ? matched : around).Add(new TagNeeds(name, words) { Place = wantedPlace });
        }

        return new([.. matched], [.. around], selector.Contains('>', StringComparison.Ordinal))
        {
            NamesContent = match.Groups["content"].Success,
        };
    }

    private static int ReadPlace(string written) => written switch
    {
        "" => 0,
        ":first-child" => 1,
        ":last-child" => TagNeeds.Last,
        _ => int.Parse(written.Split('(', ')')[1], CultureInfo.InvariantCulture),
    };

    [GeneratedRegex(
        $@"\A\s*{Part}((?>\s*[,>+~]\s*|\s+){Part})*\s*\z",
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Selectors();

    [GeneratedRegex($@"\A{Name}")]
    private static partial Regex TagName();

    [GeneratedRegex("[A-Za-z0-9]+")]
    private static partial Regex Word();
}

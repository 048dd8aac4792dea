using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>CSS selectors of names, ids, classes and attributes, for children and descendants.</summary>
internal static partial class Selector
{
    /// <summary>The attribute or else the text of each element that the selector finds.</summary>
    public static IEnumerable<string> Select(string selector, string? attribute, string text, bool isXml)
    {
        // Only its doctype and its void elements keep the site's HTML from being XML.
        if (!isXml) text = $"<all>{VoidElement().Replace(Doctype().Replace(text, ""), "$1/>")}</all>";
        var root = Texts.Xml(text);
        var parts = selector.Split(' ');
        return (root?.DescendantsAndSelf() ?? []).Where(element => Fits(element, parts))
            .Select(element => attribute is not null ? element.Attribute(attribute)?.Value
                : isXml && !element.HasElements ? element.Value.Trim()
                : Blanks().Replace(element.Value, " ").Trim())
            .OfType<string>();
    }

    /// <summary>An XPath of names and attributes, as the selector that says the same.</summary>
    public static IEnumerable<string> OfXPath(string path, string text)
    {
        var parts = path.Split("/@");
        var selector = new StringBuilder(parts[0].TrimStart('/'))
            .Replace("//", " ").Replace("/", " > ").Replace(":", "|").Replace("@", "").Replace("'", "");
        return Select(selector.ToString(), parts.ElementAtOrDefault(1), text, isXml: true);
    }

    private static bool Fits(XElement element, string[] parts) =>
        Test().Matches(parts[^1]).All(test => Passes(element, test.Value)) && parts switch
        {
            [_] => true,
            [.. var outer, ">", _] => element.Parent is { } parent && Fits(parent, outer),
            _ => element.Ancestors().Any(ancestor => Fits(ancestor, parts[..^1])),
        };

    private static bool Passes(XElement element, string test) => test switch
    {
        ['#', .. var id] => element.Attribute("id")?.Value == id,
        ['.', .. var name] => element.Attribute("class")?.Value.Split(' ').Contains(name) ?? false,
        ['[', .. var pair, ']'] => element.Attribute(pair.Split('=')[0])?.Value == pair.Split('=')[1],
        [.. var prefix, '|'] => element.GetPrefixOfNamespace(element.Name.Namespace) == prefix,
        _ => element.Name.LocalName == test,
    };

    [GeneratedRegex(@"\[.*?\]|[#.]?\w+\|?")]
    private static partial Regex Test();

    [GeneratedRegex("(<(?:input|meta)[^>]*)>")]
    private static partial Regex VoidElement();

    [GeneratedRegex("<!DOCTYPE html>")]
    private static partial Regex Doctype();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Blanks();
}

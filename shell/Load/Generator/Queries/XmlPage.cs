using System.Text.RegularExpressions;
using System.Xml;
using AngleSharp.Css.Dom;
using AngleSharp.Dom;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>An XML body for CSS selectors. No DTD is read, so no entity of one is expanded.</summary>
/// <remarks>The library's selectors ignore letter case and prefixes. So each name becomes a key such as
/// <c>e7</c>, in the document and in the selector.</remarks>
internal sealed partial class XmlPage(IDocument document, ParsedQueries<ISelector> selectors) : IParsedBody
{
    private const string Name = @"(?>(?:[\w-]|\\.)+)";
    private const string Quoted = """ "(?>[^"\\]|\\.)*" | '(?>[^'\\]|\\.)*' """;
    private const string Prefix = $@"(?:(?<prefix>{Name}|\*)?\|(?!=))?";

    private readonly List<IElement> _elements = [];
    private readonly Keys _ofElements = new("e");
    private readonly Keys _ofAttributes = new("a");

    /// <summary>Null, with the reason, if the text is no XML.</summary>
    /// <param name="empty">Takes the elements.</param>
    public static XmlPage? Read(
        string text, IDocument empty, ParsedQueries<ISelector> selectors, out string? fault)
    {
        // Some servers write a line break before the declaration. A message of XMPP declares no prefixes.
        using var reader = new XmlTextReader(new StringReader(text.TrimStart()))
        {
            Namespaces = false,
            Normalization = true,
            EntityHandling = EntityHandling.ExpandEntities,
            DtdProcessing = DtdProcessing.Ignore,
            XmlResolver = null,
        };
        var page = new XmlPage(empty, selectors);
        try
        {
            fault = page.TryTake(reader) ? null : $"the XML has more than {CssQueries.DepthMax} levels";
        }
        catch (XmlException e)
        {
            fault = $"the body is not well-formed XML (line {e.LineNumber}, column {e.LinePosition})";
        }

        return fault is null ? page : null;
    }

    public string? Find(string query, string? attribute, List<FoundValue> found, int countMax)
    {
        var key = attribute is null ? null : _ofAttributes.Find(attribute);
        return TimedSelectors.Find(
            selectors[Token().Replace(query, WithKeys)].Parsed, _elements,
            element => key is null ? TextOf(element) : element.GetAttribute(key), found, countMax);
    }

    // Blanks between elements are only layout, and those within a text are data.
    private static string TextOf(IElement element) => element.FirstElementChild is null
        ? element.TextContent.Trim(CssQueries.Blanks)
        : string.Join(
            ' ', element.TextContent.Split(CssQueries.Blanks, StringSplitOptions.RemoveEmptyEntries));

    private static string LocalOf(string name) => name[(name.IndexOf(':', StringComparison.Ordinal) + 1)..];

    private bool TryTake(XmlReader reader)
    {
        document.RemoveChild(document.DocumentElement);
        INode open = document;
        while (reader.Read())
        {
            if (reader.Depth > CssQueries.DepthMax) return false;
            if (reader.NodeType == XmlNodeType.Element)
            {
                var isEmpty = reader.IsEmptyElement;
                _elements.Add(ElementAt(reader));
                open.AppendChild(_elements[^1]);
                if (!isEmpty) open = _elements[^1];
            }
            else if (reader.NodeType == XmlNodeType.EndElement) open = open.Parent!;
            else if (open != document && reader.NodeType is XmlNodeType.Text or XmlNodeType.CDATA
                or XmlNodeType.Whitespace or XmlNodeType.SignificantWhitespace)
                open.AppendChild(document.CreateTextNode(reader.Value));
        }

        return true;
    }

    private IElement ElementAt(XmlReader reader)
    {
        var local = LocalOf(reader.Name);
        var element = document.CreateElement("urn:body", _ofElements.Add(local));
        if (local != reader.Name) element.SetAttribute(_ofElements.Add(reader.Name), "");
        while (reader.MoveToNextAttribute())
        {
            element.SetAttribute(_ofAttributes.Add(reader.Name), reader.Value);
            // For selectors such as #a and .b.
            if (reader.Name is "id" or "class") element.SetAttribute(reader.Name, reader.Value);
            if (reader.Name.StartsWith("xmlns:", StringComparison.Ordinal)) continue;
            var key = _ofAttributes.Add(LocalOf(reader.Name));
            if (!element.HasAttribute(key)) element.SetAttribute(key, reader.Value);
        }

        return element;
    }

    private string WithKeys(Match token)
    {
        // The library knows only the root of HTML.
        if (token.Value == ":root") return ":scope";
        if (token.Groups["name"] is not { Success: true, Value: var name }) return token.Value;
        if (name == "*") return name;
        if (token.Groups["prefix"].Value is not ("" or "*") and var prefix) name = $"{prefix}:{name}";
        name = name.Replace("\\", "", StringComparison.Ordinal);
        return token.Groups["rest"] is { Success: true } rest ? $"[{_ofAttributes.Find(name)}{rest.Value}"
            : name.Contains(':', StringComparison.Ordinal) ? $"[{_ofElements.Find(name)}]"
            : _ofElements.Find(name);
    }

    // What is no name; the name of an attribute; the name of an element.
    [GeneratedRegex(
        $@"{Quoted} | :(nth-[\w-]+|contains|lang|dir)\((?>{Quoted}|[^)])*\) | [.\#:]{Name}"
            + $@" | \[\s*{Prefix}(?<name>{Name})(?<rest>(?>{Quoted}|[^\]])*\]) | {Prefix}(?<name>{Name}|\*)",
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Token();

    private sealed class Keys(string start)
    {
        private readonly Dictionary<string, string> _exact = new(StringComparer.Ordinal);
        private readonly Dictionary<string, string> _inAnyCase = new(StringComparer.OrdinalIgnoreCase);

        public string Add(string name)
        {
            if (_exact.TryGetValue(name, out var key)) return key;
            _exact[name] = key = $"{start}{_exact.Count}";
            _inAnyCase.TryAdd(name, key);
            return key;
        }

        /// <summary>Another letter case counts only if the document does not have the name itself.</summary>
        public string Find(string name) =>
            _exact.GetValueOrDefault(name) ?? _inAnyCase.GetValueOrDefault(name) ?? "none";
    }
}

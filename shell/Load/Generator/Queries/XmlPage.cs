using System.Text.RegularExpressions;
using System.Xml;
using AngleSharp.Dom;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>An XML body for CSS selectors. No DTD is read, so no entity of one is expanded.</summary>
/// <remarks>The library's selectors ignore letter case and prefixes. So each name becomes a key such as
/// <c>e7</c>, in the document and in the selector.</remarks>
internal sealed partial class XmlPage(CssQueries library) : IParsedBody
{
    // The library calls itself for each level.
    private const int DepthMax = 512;

    private const string Name = @"(?>(?:[\w-]|\\.)+)";
    private const string Quoted = """ "(?>[^"\\]|\\.)*" | '(?>[^'\\]|\\.)*' """;
    private const string Prefix = $@"(?:(?<prefix>{Name}|\*)?\|(?!=))?";

    private readonly List<Node> _nodes = [];
    private readonly List<(string Name, string Value)> _attributes = [];
    private readonly Keys _ofElements = new("e");
    private readonly Keys _ofAttributes = new("a");
    private List<IElement>? _all;

    /// <summary>Null, with the reason, if the text is no XML.</summary>
    public static XmlPage? Read(string text, CssQueries library, out string? fault)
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
        var page = new XmlPage(library);
        try
        {
            fault = page.TryTake(reader) ? null : $"the XML has more than {DepthMax} levels";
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
        var elements = _all ?? (ListNeeded(query) is { } needed ? Build(needed) : _all = Build(needed: null));
        return TimedSelectors.Find(
            library.FindSelector(Token().Replace(query, WithKeys)), elements,
            element => key is null ? TextOf(element) : element.GetAttribute(key), found, countMax);
    }

    // Blanks between elements are only layout, and those within a text are data.
    private static string TextOf(IElement element) => element.FirstElementChild is null
        ? element.TextContent.Trim(CssQueries.Blanks)
        : string.Join(
            ' ', element.TextContent.Split(CssQueries.Blanks, StringSplitOptions.RemoveEmptyEntries));

    private static string LocalOf(string name) => name[(name.IndexOf(':', StringComparison.Ordinal) + 1)..];

    private static bool IsDeclaration(string name) => name.StartsWith("xmlns:", StringComparison.Ordinal);

    private bool TryTake(XmlReader reader)
    {
        var open = -1;
        while (reader.Read())
        {
            if (reader.Depth > DepthMax) return false;
            if (reader.NodeType == XmlNodeType.Element)
            {
                var isEmpty = reader.IsEmptyElement;
                TakeElement(reader, open);
                if (!isEmpty) open = _nodes.Count - 1;
            }
            else if (reader.NodeType == XmlNodeType.EndElement) open = _nodes[open].Parent;
            else if (open >= 0 && reader.NodeType is XmlNodeType.Text or XmlNodeType.CDATA
                or XmlNodeType.Whitespace or XmlNodeType.SignificantWhitespace)
                _nodes.Add(new Node(Name: null, reader.Value, open, Attributes: default));
        }

        return true;
    }

    private void TakeElement(XmlReader reader, int parent)
    {
        var (name, first) = (reader.Name, _attributes.Count);
        var local = LocalOf(name);
        _ofElements.Add(local);
        if (local != name) _ofElements.Add(name);
        while (reader.MoveToNextAttribute())
        {
            _attributes.Add((reader.Name, reader.Value));
            _ofAttributes.Add(reader.Name);
            if (!IsDeclaration(reader.Name)) _ofAttributes.Add(LocalOf(reader.Name));
        }

        _nodes.Add(new Node(name, local, parent, first.._attributes.Count));
    }

    /// <summary>The elements with the selected name, what they hold, and those around them. The library's
    /// tree of all costs several times as much as to read them.</summary>
    /// <returns>Null if the selector needs all.</returns>
    private bool[]? ListNeeded(string query)
    {
        if (library.FindNeeds(query) is not { NamesPlaces: false, Matched: [{ Name: not "" and var name }] })
            return null;

        var needed = new bool[_nodes.Count];
        foreach (var (number, node) in _nodes.Index())
        {
            needed[number] = number == 0 || (node.Parent > 0 && needed[node.Parent])
                || (node.Name is not null && node.Text.Equals(name, StringComparison.OrdinalIgnoreCase));
        }

        if (_nodes[0].Text.Equals(name, StringComparison.OrdinalIgnoreCase)) return null;
        for (var number = needed.Length - 1; number > 0; number--)
            needed[_nodes[number].Parent] |= needed[number];
        return needed;
    }

    private List<IElement> Build(bool[]? needed)
    {
        var (document, elements) = (library.CreateDocument(), new List<IElement>());
        var built = new INode[_nodes.Count];
        document.RemoveChild(document.DocumentElement);
        foreach (var (number, node) in _nodes.Index().Where(node => needed?[node.Index] != false))
        {
            built[number] = node.Name is null ? document.CreateTextNode(node.Text) : Create(document, node);
            (node.Parent < 0 ? document : built[node.Parent]).AppendChild(built[number]);
            if (built[number] is IElement element) elements.Add(element);
        }

        return elements;
    }

    private IElement Create(IDocument document, Node node)
    {
        var element = document.CreateElement("urn:body", _ofElements.Find(node.Text));
        if (node.Text != node.Name) element.SetAttribute(_ofElements.Find(node.Name!), "");
        foreach (var (name, value) in _attributes[node.Attributes])
        {
            element.SetAttribute(_ofAttributes.Find(name), value);
            // For selectors such as #a and .b.
            if (name is "id" or "class") element.SetAttribute(name, value);
            if (IsDeclaration(name)) continue;
            var key = _ofAttributes.Find(LocalOf(name));
            if (!element.HasAttribute(key)) element.SetAttribute(key, value);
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

    /// <param name="Name">Null for a text.</param>
    /// <param name="Text">Of an element, its name without the prefix.</param>
    private readonly record struct Node(string? Name, string Text, int Parent, Range Attributes);

    private sealed class Keys(string start)
    {
        private readonly Dictionary<string, string> _exact = new(StringComparer.Ordinal);
        private readonly Dictionary<string, string> _inAnyCase = new(StringComparer.OrdinalIgnoreCase);

        public void Add(string name)
        {
            if (!_exact.ContainsKey(name)) _inAnyCase.TryAdd(name, _exact[name] = $"{start}{_exact.Count}");
        }

        /// <summary>Another letter case counts only if the document does not have the name itself.</summary>
        public string Find(string name) =>
            _exact.GetValueOrDefault(name) ?? _inAnyCase.GetValueOrDefault(name) ?? "none";
    }
}

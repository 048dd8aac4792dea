using System.Text;
using System.Text.RegularExpressions;
using AngleSharp.Css.Dom;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using AngleSharp.Html.Parser;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>CSS selectors on XML, and on HTML, which is parsed as a browser does it. No script runs, and
/// nothing is loaded.</summary>
internal sealed partial class CssQueries : IQueryLanguage
{
    // As in Chromium. The library calls itself for each level.
    internal const int DepthMax = 512;

    internal static readonly char[] Blanks = [' ', '\t', '\n', '\f', '\r'];

    private readonly HtmlParser _parser;
    private readonly ParsedQueries<ISelector> _selectors = new(SelectorOf);

    // Of the page that is being parsed.
    private FormOwners? _owners;

    public CssQueries() =>
        _parser = new(new HtmlParserOptions { OnCreated = (element, at) => _owners?.OnCreated(element, at) });

    public string? FaultOf(string query) => _selectors[query].Fault;

    public IParsedBody? Parse(ReadOnlySpan<byte> body, string? type, out string? fault)
    {
        if (body.StartsWith("\uFEFF"u8)) body = body[3..];
        var text = Encoding.UTF8.GetString(body);
        type = type?.Split(';')[0].Trim().ToLowerInvariant();
        var isXml = type is "text/xml" or "application/xml" or [.., '+', 'x', 'm', 'l'];
        if (isXml || (type != "text/html" && LooksLikeXml(text)))
        {
            var xml = XmlPage.Read(text, _parser.ParseDocument(""), _selectors, out fault);
            // XHTML has the entities of HTML, which only its DTD names.
            if (xml is not null || (isXml && type != "application/xhtml+xml")) return xml;
        }

        var owners = _owners = new FormOwners(text);
        var elements = ElementsOf(_parser.ParseDocument(text).DocumentElement);
        _owners = null;
        fault = elements is null ? $"the HTML has more than {DepthMax} levels" : null;
        return elements is null ? null : new Page(elements, owners, _selectors);
    }

    // It has a declaration, or its first element is none of HTML.
    private bool LooksLikeXml(string text) =>
        FirstTag().Match(text) is { Success: true, Groups: [_, { Value: var name }] }
        && (name == "" || name.Contains(':', StringComparison.Ordinal)
            || _parser.ParseDocument("").CreateElement(name) is IHtmlUnknownElement);

    [GeneratedRegex(@"\A\s*<(?:\?xml|([A-Za-z_][A-Za-z0-9_.:-]*))")]
    private static partial Regex FirstTag();

    private static (ISelector?, string?) SelectorOf(string query) =>
        TimedSelectors.Parse(query) is { } selector
            ? (selector, null)
            : (null, "its syntax is wrong, or it has an unknown pseudo-class; a prefix of XML ends with |");

    // In the order of the document; null if they are too deep.
    private static List<IElement>? ElementsOf(IElement root)
    {
        var (elements, open) = (new List<IElement>(), new Stack<(IElement, int)>([(root, 1)]));
        while (open.TryPop(out var next))
        {
            var (element, depth) = next;
            if (depth > DepthMax) return null;
            elements.Add(element);
            var children = element.ChildNodes;
            for (var i = children.Length - 1; i >= 0; i--)
                if (children[i] is IElement child) open.Push((child, depth + 1));
        }

        return elements;
    }

    // A browser shows the blanks of these elements, or hands them on.
    private static string TextOf(IElement element) => element.LocalName is "pre" or "textarea" or "script"
        ? element.TextContent
        : string.Join(' ', element.TextContent.Split(Blanks, StringSplitOptions.RemoveEmptyEntries));

    private sealed class Page(List<IElement> elements, FormOwners owners, ParsedQueries<ISelector> selectors)
        : IParsedBody
    {
        public string? Find(string query, string? attribute, List<FoundValue> found, int countMax) =>
            TimedSelectors.Find(
                selectors[query].Parsed, elements,
                element => attribute is null ? TextOf(element) : element.GetAttribute(attribute), found,
                countMax);

        public PageControl? Click(string query, out string fault)
        {
            var match = (IElement?)null;
            fault = TimedSelectors.Find(selectors[query].Parsed, elements, Take, [], countMax: 1)
                ?? PageControl.NoElement;
            return match is null ? null : new PageControls(elements, owners).Click(match, out fault);

            string Take(IElement element) => (match = element).LocalName;
        }
    }
}

using System.Text;
using System.Text.RegularExpressions;
using AngleSharp.Css.Dom;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using AngleSharp.Html.Parser;
using AngleSharp.Text;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Shell.Load.Generator.Queries.Excerpts;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>CSS selectors on XML, and on HTML, which is parsed as a browser does it. No script runs, and
/// nothing is loaded.</summary>
internal sealed partial class CssQueries : IQueryLanguage
{
    // A list whose rows forget an end tag gets deeper with each. The library calls itself for each level.
    internal const int DepthMax = 2000;
    private const int MeasuresEvery = 512;

    internal static readonly char[] Blanks = [' ', '\t', '\n', '\f', '\r'];

    private readonly HtmlParser _parser;
    private readonly ParsedQueries<ISelector> _selectors = new(SelectorOf);
    private readonly ParsedQueries<SelectorNeeds> _needs = new(query => (SelectorNeeds.Find(query), null));

    // These three are of the page that is being parsed.
    private FormOwners? _owners;
    private IElement? _last;
    private int _count;

    // At its own limit, the library would only make the tree flat, and go on at the same cost.
    public CssQueries() =>
        _parser = new(new HtmlParserOptions { OnCreated = OnCreated, MaximumDepth = int.MaxValue });

    public string? FaultOf(string query) => _selectors[query].Fault;

    public IParsedBody? Parse(ReadOnlySpan<byte> body, string? type, out string? fault)
    {
        if (body.StartsWith("\uFEFF"u8)) body = body[3..];
        type = type?.Split(';')[0].Trim().ToLowerInvariant();
        var isXml = type is "text/xml" or "application/xml" or [.., '+', 'x', 'm', 'l'];
        if (type != "text/html" && Encoding.UTF8.GetString(body) is var text && (isXml || LooksLikeXml(text)))
        {
            var xml = XmlPage.Read(text, this, out fault);
            // XHTML has the entities of HTML, which only its DTD names.
            if (xml is not null || (isXml && type != "application/xhtml+xml")) return xml;
        }

        fault = null;
        return new HtmlPage(new BodyCopy(body), this);
    }

    public IDocument CreateDocument() => _parser.ParseDocument("");

    /// <summary>Null if it is malformed.</summary>
    public ISelector? FindSelector(string query) => _selectors[query].Parsed;

    /// <summary>Null if the selector is malformed, or needs the whole page.</summary>
    public SelectorNeeds? FindNeeds(string query) => FaultOf(query) is null ? _needs[query].Parsed : null;

    /// <summary>Null if it has more than <see cref="DepthMax"/> levels.</summary>
    public HtmlTree? BuildTree(string html)
    {
        var owners = _owners = new FormOwners(html);
        try
        {
            var elements = ElementsOf(_parser.ParseDocument(html).DocumentElement);
            return elements is null ? null : new HtmlTree(elements, owners, _selectors);
        }
        catch (InsufficientExecutionStackException)
        {
            return null;
        }
        finally
        {
            (_owners, _last) = (null, null);
        }
    }

    // The parser's time for a tag grows with the depth, so it must not read a deep page to its end.
    private void OnCreated(IElement element, TextPosition at)
    {
        if (_owners is null) return;
        if (++_count % MeasuresEvery == 0 && _last?.Ancestors().Count() > DepthMax)
            throw new InsufficientExecutionStackException();

        _last = element;
        _owners.OnCreated(element, at);
    }

    // It has a declaration, or its first element is none of HTML.
    private bool LooksLikeXml(string text) =>
        FirstTag().Match(text) is { Success: true, Groups: [_, { Value: var name }] }
        && (name == "" || name.Contains(':', StringComparison.Ordinal)
            || CreateDocument().CreateElement(name) is IHtmlUnknownElement);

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
}

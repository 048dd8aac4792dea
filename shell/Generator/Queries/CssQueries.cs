using System.Text;
using AngleSharp.Css.Dom;
using AngleSharp.Css.Parser;
using AngleSharp.Dom;
using AngleSharp.Html.Parser;
using Hyperscale.Det.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Generator.Queries;

/// <summary>CSS selectors on HTML, which is parsed as a browser does it. No script runs, and nothing is
/// loaded.</summary>
internal sealed class CssQueries : IQueryLanguage
{
    // As in Chromium. The library calls itself for each level.
    private const int DepthMax = 512;

    private static readonly char[] Blanks = [' ', '\t', '\n', '\f', '\r'];

    private readonly HtmlParser _parser = new();
    private readonly ParsedQueries<ISelector> _selectors = new(SelectorOf);

    public string? FaultOf(string query) => _selectors[query].Fault;

    public IParsedBody? Parse(ReadOnlySpan<byte> body, out string? fault)
    {
        if (body.StartsWith("\uFEFF"u8)) body = body[3..];
        var elements = ElementsOf(_parser.ParseDocument(Encoding.UTF8.GetString(body)).DocumentElement);
        fault = elements is null ? $"the HTML has more than {DepthMax} levels" : null;
        return elements is null ? null : new Page(elements, _selectors);
    }

    private static (ISelector?, string?) SelectorOf(string query) =>
        new CssSelectorParser().ParseSelector(query) is { } selector
            ? (selector, null)
            : (null, "its syntax is wrong, or it has an unknown pseudo-class");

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

    private sealed class Page(List<IElement> elements, ParsedQueries<ISelector> selectors) : IParsedBody
    {
        public string? Find(string query, string? attribute, List<FoundValue> found, int countMax)
        {
            if (selectors[query].Parsed is not { } selector)
                return "the selector with its values is not valid";
            foreach (var element in elements)
            {
                if (found.Count >= countMax) break;
                if (!selector.Match(element, elements[0])) continue;
                if ((attribute is null ? TextOf(element) : element.GetAttribute(attribute)) is { } value)
                    found.Add(new FoundValue(value));
            }

            return null;
        }
    }
}

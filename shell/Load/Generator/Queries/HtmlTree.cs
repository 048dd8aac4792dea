using AngleSharp.Css.Dom;
using AngleSharp.Dom;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>The library's tree of a page.</summary>
internal sealed class HtmlTree(List<IElement> elements, FormOwners owners, ParsedQueries<ISelector> selectors)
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

    // A browser shows the blanks of these elements, or hands them on.
    private static string TextOf(IElement element) => element.LocalName is "pre" or "textarea" or "script"
        ? element.TextContent
        : string.Join(
            ' ', element.TextContent.Split(CssQueries.Blanks, StringSplitOptions.RemoveEmptyEntries));
}

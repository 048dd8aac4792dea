using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using AngleSharp.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>Which form each field of a page belongs to.</summary>
/// <remarks>A table or a <c>div</c> can close a form early. The fields up to its end tag belong to it all the
/// same, which the tree does not show.</remarks>
/// <param name="source">The text that is being parsed.</param>
internal sealed class FormOwners(string source)
{
    private readonly Dictionary<IElement, IHtmlFormElement> _parsedIn = [];
    private Dictionary<string, IElement>? _byId;
    private IHtmlFormElement? _open;
    private int _openUntil;

    public static bool IsField(IElement element) =>
        element is IHtmlInputElement or IHtmlButtonElement or IHtmlSelectElement or IHtmlTextAreaElement;

    /// <summary>The parser has made an element.</summary>
    public void OnCreated(IElement element, TextPosition at)
    {
        if (element is IHtmlFormElement form)
        {
            var from = Math.Clamp(at.Position, 0, source.Length);
            // Forms without an end tag share the search, so that it stays linear.
            if (from >= _openUntil)
            {
                var end = source.IndexOf("</form", from, StringComparison.OrdinalIgnoreCase);
                _openUntil = end < 0 ? int.MaxValue : end;
            }

            _open = form;
        }
        else if (_open is not null && at.Position <= _openUntil && IsField(element))
        {
            _parsedIn[element] = _open;
        }
    }

    public IHtmlFormElement? Find(IElement field)
    {
        if (field.GetAttribute("form") is not { } id)
            return _parsedIn.GetValueOrDefault(field) ?? field.Ancestors<IHtmlFormElement>().FirstOrDefault();

        _byId ??= field.Owner!.All.Where(element => !string.IsNullOrEmpty(element.Id))
            .DistinctBy(element => element.Id).ToDictionary(element => element.Id!);
        return _byId.GetValueOrDefault(id) as IHtmlFormElement;
    }
}

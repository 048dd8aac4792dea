using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using AngleSharp.Html.Parser;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>A form of a recorded page.</summary>
/// <param name="Action">As it is written; empty without one.</param>
internal sealed record RecordedForm(string Id, string Action, bool IsPosted, HashSet<string> Names);

/// <summary>The fields of a recorded page, and the extracts that give their values.</summary>
internal sealed partial class RecordedPage
{
    private readonly Dictionary<string, List<HiddenField>> _hidden = [];
    private readonly HashSet<(string Name, string Value)> _choices = [];
    private readonly HashSet<(string Name, string Value)> _inRows = [];
    private readonly Dictionary<IElement, HashSet<string>> _linkedByRow = [];
    private readonly Dictionary<string, JsonObject> _named = [];
    private readonly Dictionary<IElement, RecordedForm> _forms = [];

    public RecordedPage(string html)
    {
        using var document = new HtmlParser().ParseDocument(html);
        var seen = new HashSet<(string Tag, string Name)>();
        foreach (var element in document.QuerySelectorAll("meta, input, select, textarea, button"))
        {
            if (element.GetAttribute("name") is not { } name) continue;

            var form = FindForm(element);
            form?.Names.Add(name);
            AddField(element, name, form);
            var attribute = element is IHtmlMetaElement ? "content" : "value";
            if (element is IHtmlMetaElement or IHtmlInputElement && seen.Add((element.LocalName, name))
                && ValueShapes.IsPlain(name) && element.GetAttribute(attribute) is { } value)
                _named.TryAdd(value, Select($"{element.LocalName}[name='{name}']", attribute));
        }

        Forms = [.. _forms.Values];
        _forms.Clear();
        _linkedByRow.Clear();
    }

    public IReadOnlyList<RecordedForm> Forms { get; }

    /// <summary>The hidden fields with the name of an id.</summary>
    public IEnumerable<(string Name, string Value)> HiddenIds =>
        from same in _hidden
        where ValueShapes.NamesId(same.Key)
        from one in same.Value
        select (same.Key, one.Value);

    /// <summary>Whether a user can choose this value in a menu or with a radio button.</summary>
    public bool Offers(string name, string value) => _choices.Contains((name, value));

    /// <summary>Whether a box or a hidden field has this number for the item of its row.</summary>
    public bool HasInRow(string name, string value) => _inRows.Contains((name, value))
        || (value.Length > 1 && ValueShapes.IsNumber(value) && _hidden.TryGetValue(name, out var same)
            && same.Exists(field => field.Value == value)
            && same.Exists(field => field.Value != value && ValueShapes.IsNumber(field.Value)));

    /// <summary>For a hidden field with this value.</summary>
    public Sighting Describe(string name, string value, RecordedStep step)
    {
        var same = _hidden[name];
        return new Sighting(value, step, FindHidden(name, value), SightingRole.Id)
        {
            IsInList = step.IsAboutOthers || HasInRow(name, value) || same.Exists(one => one.Value != value),
            Matches = ValueShapes.NamesId(name) ? same.Count : null,
        };
    }

    /// <summary>The extract for a <c>meta</c> or an <c>input</c> with this value; null without one.</summary>
    public JsonObject? FindNamed(string value) => _named.GetValueOrDefault(value);

    /// <summary>Null if no selector gives this value of a hidden field first.</summary>
    public JsonObject? FindHidden(string name, string value)
    {
        if (!ValueShapes.IsPlain(name) || !_hidden.TryGetValue(name, out var same)) return null;

        var input = $"input[type=hidden][name='{name}']";
        if (same[0].Value == value) return Select(input, "value");
        if (same.Find(field => field.Value == value)?.Form is not { } form) return null;
        if (IsFirst(form.Id, other => other.Id == form.Id))
            return Select($"form[id='{form.Id}'] {input}", "value");

        // From its first digit on, an action may be another one next time.
        var start = string.Concat(form.Action.TakeWhile(letter => !char.IsAsciiDigit(letter)));
        return IsFirst(start, other => other.Action.StartsWith(start, StringComparison.Ordinal))
            ? Select($"form[action^='{start}'] {input}", "value")
            : null;

        bool IsFirst(string mark, Func<RecordedForm, bool> matches) => ValueShapes.IsPlain(mark)
            && same.Find(field => field.Form is { } other && matches(other))?.Value == value;
    }

    private static JsonObject Select(string selector, string attribute) =>
        new() { ["css"] = selector, ["attribute"] = attribute };

    private void AddField(IElement element, string name, RecordedForm? form)
    {
        if (element is IHtmlSelectElement select)
            _choices.UnionWith(select.Options.Select(option => (name, option.Value)));
        if (element is IHtmlInputElement { Type: "radio" } radio) _choices.Add((name, radio.Value));
        if (element is IHtmlInputElement { Type: "hidden" or "checkbox" } input && IsIdOfRow(input, name))
            _inRows.Add((name, input.Value));
        if (element is not IHtmlInputElement { Type: "hidden" }) return;
        if (element.GetAttribute("value") is not { } value) return;

        _hidden.TryAdd(name, []);
        _hidden[name].Add(new HiddenField(value, form));
    }

    private bool IsIdOfRow(IHtmlInputElement input, string name)
    {
        if (!ValueShapes.LooksLikeId(input.Value)) return false;
        var row = input.Ancestors<IElement>().FirstOrDefault(outer => outer.LocalName is "tr" or "li");
        if (row is null) return false;
        if (ValueShapes.NamesId(name)) return true;

        if (!_linkedByRow.TryGetValue(row, out var linked))
        {
            var links = row.Descendants<IHtmlAnchorElement>().Select(link => link.GetAttribute("href") ?? "");
            _linkedByRow[row] = linked =
                [.. links.SelectMany(link => LinkedId().Matches(link)).Select(id => id.Value)];
        }

        return linked.Contains(input.Value);
    }

    private RecordedForm? FindForm(IElement field)
    {
        if (field.Ancestors<IHtmlFormElement>().FirstOrDefault() is not { } form) return null;
        if (_forms.TryGetValue(form, out var known)) return known;

        var (action, isPosted) = (form.GetAttribute("action") ?? "", RecordedRequest.Is(form.Method, "post"));
        return _forms[form] = new RecordedForm(form.Id ?? "", action, isPosted, []);
    }

    [GeneratedRegex(@"(?<=/|id=)[\w-]+")]
    private static partial Regex LinkedId();

    private sealed record HiddenField(string Value, RecordedForm? Form);
}

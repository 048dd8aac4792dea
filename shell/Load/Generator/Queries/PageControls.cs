using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>Says what a click on an element does, by the HTML standard. No script runs, and no field is
/// validated.</summary>
/// <remarks>The library knows the value and the state of each field. It would also submit a form, but only
/// as encoded bytes, and without the fields that follow a form that was closed early.</remarks>
/// <param name="page">All elements, in the order of the document.</param>
internal sealed class PageControls(IReadOnlyList<IElement> page, FormOwners owners)
{
    /// <inheritdoc cref="IParsedBody.Click"/>
    public PageControl? Click(IElement element, out string fault)
    {
        fault = "";
        // Enter in a form presses its first button.
        if (element is IHtmlFormElement form)
        {
            var fields = ListFields(form);
            var first = fields.Find(Submits);
            return Submit(form, fields, first is null || IsDisabled(first) ? null : first, out fault);
        }

        for (var target = element; target is not null; target = target.ParentElement)
        {
            if (target.LocalName is "a" or "area" && target.GetAttribute("href") is { } link)
                return new(link);
            if (!Submits(target)) continue;

            fault = IsDisabled(target) ? "the button is disabled" : "the button belongs to no form";
            return !IsDisabled(target) && owners.Find(target) is { } owner
                ? Submit(owner, ListFields(owner, target), target, out fault)
                : null;
        }

        fault = element.LocalName == "a"
            ? "its element is <a> without href, so only a script can follow it"
            : $"its element is <{element.LocalName}>, and no link, form or submit button";
        return null;
    }

    private static bool Submits(IElement element) =>
        element is IHtmlInputElement { Type: "submit" or "image" }
        || (element is IHtmlButtonElement
            && element.GetAttribute("type")?.ToLowerInvariant() is not ("button" or "reset"));

    // The library looks only at the nearest fieldset that is disabled.
    private static bool IsDisabled(IElement field) =>
        field.HasAttribute("disabled") || field.Ancestors<IHtmlFieldSetElement>().Any(set =>
            set.HasAttribute("disabled")
            && set.Children.FirstOrDefault(child => child.LocalName == "legend")?.Contains(field) != true);

    private static PageControl? Submit(
        IHtmlFormElement form, List<IElement> fields, IElement? button, out string fault)
    {
        var (method, type) = (Setting("method")?.ToLowerInvariant(), Setting("enctype")?.ToLowerInvariant());
        fault = method == "dialog" ? "its form only closes a dialog" : "";
        if (fault != "") return null;

        // The library would let a radio button outside of a form that was closed early untick one within.
        var ticked = fields
            .Where(field => field is IHtmlInputElement { Type: "radio", IsDefaultChecked: true })
            .GroupBy(radio => radio.GetAttribute("name")).Select(same => same.Last()).ToHashSet();
        var entries = fields
            .SelectMany(field => ListEntries(field, button, ticked).Concat(ListDirection(field))).ToList();
        return new PageControl(Setting("action") is { Length: > 0 } action ? action : null, entries)
        {
            Encoding = (method, type) switch
            {
                (not "post", _) => FormEncoding.Query,
                (_, "multipart/form-data") => FormEncoding.Multipart,
                (_, "text/plain") => FormEncoding.PlainText,
                _ => FormEncoding.UrlEncoded,
            },
            Charsets = form.AcceptCharset,
        };

        string? Setting(string name) => button?.GetAttribute($"form{name}") ?? form.GetAttribute(name);
    }

    private static IEnumerable<FormEntry> ListEntries(
        IElement field, IElement? button, HashSet<IElement> ticked)
    {
        var name = field.GetAttribute("name") ?? "";
        if (field == button && field is IHtmlInputElement { Type: "image" })
            return [new(name == "" ? "x" : $"{name}.x", "0"), new(name == "" ? "y" : $"{name}.y", "0")];
        if (name == "") return [];

        FormEntry[] unsent = [new(name, "") { IsSent = false }];
        if (IsDisabled(field)) return unsent;

        var isTicked =
            ticked.Contains(field) || field is IHtmlInputElement { Type: "checkbox", IsChecked: true };
        return field switch
        {
            IHtmlSelectElement select => select.Options.Where(IsChosen)
                .Select(option => new FormEntry(name, option.Value)).DefaultIfEmpty(unsent[0]),
            IHtmlTextAreaElement area => [new(name, area.Value)],
            IHtmlInputElement { Type: "checkbox" or "radio" } box =>
                [new(name, box.GetAttribute("value") ?? "on", FieldKind.Box) { IsSent = isTicked }],
            IHtmlInputElement { Type: "file" } => [new(name, "", FieldKind.Upload)],
            IHtmlInputElement { Type: "hidden" } hidden => [new(name, hidden.Value, FieldKind.Hidden)],
            IHtmlInputElement { Type: not ("submit" or "image" or "button" or "reset") } input =>
                [new(name, InputValues.Clean(input))],
            _ when field == button =>
                [new(name, field.GetAttribute("value") ?? (field is IHtmlInputElement ? "Submit" : ""))],
            _ => unsent,
        };
    }

    private static IEnumerable<FormEntry> ListDirection(IElement field) =>
        field.GetAttribute("dirname") is { Length: > 0 } name && !IsDisabled(field)
            ? [new(name, field.Closest("[dir]")?.GetAttribute("dir") == "rtl" ? "rtl" : "ltr")]
            : [];

    private static bool IsChosen(IHtmlOptionElement option) => option.IsSelected && !option.IsDisabled
        && option.ParentElement is not IHtmlOptionsGroupElement { IsDisabled: true };

    // A browser with scripts builds nothing of what is in a noscript.
    private List<IElement> ListFields(IHtmlFormElement form, IElement? button = null) =>
    [
        .. page.Where(element => FormOwners.IsField(element) && owners.Find(element) == form)
            .Where(field => field == button || field.Ancestors().All(outer => outer.NodeName != "NOSCRIPT")),
    ];
}

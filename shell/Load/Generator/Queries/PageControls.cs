using System.Globalization;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>Says what a click on an element does, by the HTML standard. No script runs, and no field is
/// validated.</summary>
/// <param name="page">All elements, in the order of the document.</param>
internal sealed class PageControls(IReadOnlyList<IElement> page)
{
    /// <inheritdoc cref="IParsedBody.Click"/>
    public PageControl? Click(IElement element, out string fault)
    {
        fault = "";
        // Enter in a form presses its first button.
        if (element is IHtmlFormElement form)
            return Submit(
                form, FieldsOf(form).Find(Submits) is { } first && !IsDisabled(first) ? first : null);

        for (var target = element; target is not null; target = target.ParentElement)
        {
            if (target.LocalName is "a" or "area" && target.GetAttribute("href") is { } link)
                return new(link);
            if (!Submits(target)) continue;

            fault = IsDisabled(target) ? "the button is disabled" : "the button belongs to no form";
            return !IsDisabled(target) && FormOf(target) is { } owner ? Submit(owner, target) : null;
        }

        fault = element.LocalName == "a"
            ? "its element is <a> without href, so only a script can follow it"
            : $"its element is <{element.LocalName}>, and no link, form or submit button";
        return null;
    }

    private static string TypeOf(IElement field) => field.GetAttribute("type")?.ToLowerInvariant() ?? "";

    private static bool IsField(IElement element) =>
        element.LocalName is "input" or "button" or "select" or "textarea";

    private static bool Submits(IElement element) => element.LocalName switch
    {
        "button" => TypeOf(element) is not ("button" or "reset"),
        "input" => TypeOf(element) is "submit" or "image",
        _ => false,
    };

    private static bool IsDisabled(IElement field) =>
        field.HasAttribute("disabled") || field.Ancestors<IHtmlFieldSetElement>().Any(set =>
            set.HasAttribute("disabled")
            && set.Children.FirstOrDefault(child => child.LocalName == "legend")?.Contains(field) != true);

    private static IEnumerable<FormEntry> EntriesOf(IElement field, IElement? button)
    {
        var (name, value) = (field.GetAttribute("name") ?? "", field.GetAttribute("value"));
        if (field == button && TypeOf(field) == "image")
            return [new(name == "" ? "x" : $"{name}.x", "0"), new(name == "" ? "y" : $"{name}.y", "0")];
        if (name == "" || IsDisabled(field)) return [];
        return field.LocalName switch
        {
            "select" => ChosenIn(field).Select(option => new FormEntry(name, ValueOf(option))),
            "textarea" => [new(name, field.TextContent)],
            "button" => field == button ? [new(name, value ?? "")] : [],
            _ => TypeOf(field) switch
            {
                "submit" => field == button ? [new(name, value ?? "Submit")] : [],
                "button" or "reset" or "image" => [],
                "checkbox" or "radio" => field.HasAttribute("checked") ? [new(name, value ?? "on")] : [],
                "file" => [new(name, "", IsUpload: true)],
                "hidden" when name.Equals("_charset_", StringComparison.OrdinalIgnoreCase) =>
                    [new(name, "UTF-8")],
                "hidden" => [new(name, value ?? "")],
                _ => [new(name, Clean(field, value ?? ""))],
            },
        };
    }

    private static string Clean(IElement input, string value) => TypeOf(input) switch
    {
        "color" when value is not ['#', _, _, _, _, _, _] => "#000000",
        "number" when ParseNumber(value) is null => "",
        "range" when ParseNumber(value) is null => FindMiddle(input).ToString(CultureInfo.InvariantCulture),
        "email" or "url" => value.Trim(CssQueries.Blanks),
        _ => string.Concat(value.Split('\r', '\n')),
    };

    private static double? ParseNumber(string? text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    private static double FindMiddle(IElement range)
    {
        var (least, step) = (Setting("min") ?? 0, Setting("step") is > 0 and var given ? given : 1);
        return least + (step * Math.Floor((Math.Max(0, (Setting("max") ?? 100) - least) / 2 / step) + 0.5));

        double? Setting(string name) => ParseNumber(range.GetAttribute(name));
    }

    private static bool IsCheckedRadio(IElement field) =>
        TypeOf(field) == "radio" && field.HasAttribute("checked");

    private static IEnumerable<IElement> ChosenIn(IElement select)
    {
        var options = select.Descendants<IHtmlOptionElement>().Cast<IElement>().ToList();
        var chosen = options.FindAll(option => option.HasAttribute("selected"));
        if (select.HasAttribute("multiple")) return chosen.Where(IsEnabled);
        if (chosen is [.., var last]) return IsEnabled(last) ? [last] : [];
        return select is IHtmlSelectElement { Size: > 1 } ? [] : options.Where(IsEnabled).Take(1);

        static bool IsEnabled(IElement option) => !option.HasAttribute("disabled")
            && !(option.ParentElement is { LocalName: "optgroup" } group && group.HasAttribute("disabled"));
    }

    private static string ValueOf(IElement option) => option.GetAttribute("value")
        ?? string.Join(
            ' ', option.TextContent.Split(CssQueries.Blanks, StringSplitOptions.RemoveEmptyEntries));

    private IHtmlFormElement? FormOf(IElement field) => field.GetAttribute("form") is { } id
        ? field.Owner?.GetElementById(id) as IHtmlFormElement
        : field.Ancestors<IHtmlFormElement>().FirstOrDefault() ?? FindFormInTable(field);

    // A form between the rows of a table is empty in the tree. Browsers give it the fields that follow it.
    private IHtmlFormElement? FindFormInTable(IElement field) =>
        page.TakeWhile(one => one != field).OfType<IHtmlFormElement>().LastOrDefault() is
        { ParentElement.LocalName: "table" or "tbody" or "tr" } form
        && form.Ancestors<IHtmlTableElement>().FirstOrDefault()?.Contains(field) == true
            ? form
            : null;

    private List<IElement> FieldsOf(IHtmlFormElement form) =>
        [.. page.Where(one => IsField(one) && FormOf(one) == form)];

    private PageControl Submit(IHtmlFormElement form, IElement? button)
    {
        var fields = FieldsOf(form);
        var uncheckedByLater = fields.Where(IsCheckedRadio).GroupBy(radio => radio.GetAttribute("name"))
            .SelectMany(same => same.SkipLast(1));
        var entries = fields.Except(uncheckedByLater).SelectMany(field => EntriesOf(field, button)).ToList();
        return new PageControl(Setting("action") is { Length: > 0 } action ? action : null, entries)
        {
            Encoding = (Setting("method")?.ToLowerInvariant(), Setting("enctype")?.ToLowerInvariant()) switch
            {
                (not "post", _) => FormEncoding.Query,
                (_, "multipart/form-data") => FormEncoding.Multipart,
                (_, "text/plain") => FormEncoding.PlainText,
                _ => FormEncoding.UrlEncoded,
            },
            Names = [.. fields.Select(field => field.GetAttribute("name")).OfType<string>()],
        };

        string? Setting(string name) => button?.GetAttribute($"form{name}") ?? form.GetAttribute(name);
    }
}

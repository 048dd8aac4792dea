using System.Globalization;
using System.Text.RegularExpressions;
using AngleSharp.Html.Dom;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>The standard's cleaning of what an input holds, which the library does not do.</summary>
internal static partial class InputValues
{
    public static string Clean(IHtmlInputElement input)
    {
        var value = string.Concat(input.Value.Split('\r', '\n'));
        return input.Type switch
        {
            "color" => Color().IsMatch(input.Value) ? value.ToLowerInvariant() : "#000000",
            "number" => ReadNumber(input.Value) is null ? "" : value,
            "range" => FindPosition(input).ToString(CultureInfo.InvariantCulture),
            "date" or "month" or "week" or "time" or "datetime-local" =>
                DateOrTime().IsMatch(input.Value) ? value : "",
            "email" or "url" => value.Trim(CssQueries.Blanks),
            _ => value,
        };
    }

    // A slider without a value stands in the middle.
    private static double FindPosition(IHtmlInputElement slider)
    {
        var least = ReadNumber(slider.Minimum) ?? 0;
        var most = Math.Max(least, ReadNumber(slider.Maximum) ?? 100);
        if (ReadNumber(slider.Value) is { } given) return Math.Clamp(given, least, most);

        var step = ReadNumber(slider.Step) is > 0 and var own ? own : 1;
        return least + (step * Math.Floor(((most - least) / 2 / step) + 0.5));
    }

    private static double? ReadNumber(string? text) => text is not null && Number().IsMatch(text)
        ? double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture)
        : null;

    [GeneratedRegex(@"\A#[0-9A-Fa-f]{6}\z")]
    private static partial Regex Color();

    [GeneratedRegex(@"\A-?([0-9]+(\.[0-9]+)?|\.[0-9]+)([eE][-+]?[0-9]+)?\z")]
    private static partial Regex Number();

    [GeneratedRegex(@"\A([0-9]{4,}-W?[0-9]{2}|[0-9]{2}:[0-9]{2})[-0-9T :.]*\z")]
    private static partial Regex DateOrTime();
}

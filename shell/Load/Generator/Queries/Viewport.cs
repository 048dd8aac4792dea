using System.Globalization;
using System.Text.RegularExpressions;
using AngleSharp.Html;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>Chooses among images as a browser does whose window is 1,280 plain pixels wide.</summary>
internal static partial class Viewport
{
    private const int Width = 1280;
    private const int PixelsOfEm = 16;

    /// <summary>The smallest image that is sharp enough, or else the largest; null without any.</summary>
    /// <param name="source">It counts as <c>1x</c>, unless the set has widths.</param>
    public static string? ChooseImage(string? set, string? sizes, string? source = null)
    {
        if (string.IsNullOrWhiteSpace(set)) return source;

        var shown = FindSize(sizes);
        var named = SourceSet.Parse(set).Where(image => !string.IsNullOrEmpty(image.Url)).ToList();
        var choices = named.ConvertAll(image => (image.Url, Density: GetDensity(image.Descriptor, shown)));
        if (!string.IsNullOrEmpty(source) && !named.Exists(image => image.Descriptor is [.., 'w']))
            choices.Add((source, 1));
        choices.RemoveAll(choice => !(choice.Density > 0));
        return choices.OrderBy(choice => choice.Density < 1)
            .ThenBy(choice => Math.Abs(choice.Density - 1)).FirstOrDefault().Url;
    }

    /// <summary>Whether a media query holds. It knows widths and the usual preferences.</summary>
    public static bool Matches(string? media) => string.IsNullOrWhiteSpace(media)
        || media.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries).Any(query =>
            query.StartsWith("not ", StringComparison.Ordinal) != Condition().Matches(query).All(Holds));

    private static bool Holds(Match condition)
    {
        if (!condition.Groups["name"].Success) return condition.Value is "all" or "screen";

        var value = condition.Groups["value"].Value;
        return (condition.Groups["name"].Value, condition.Groups["sign"].Value) switch
        {
            ("min-width", ":") or ("width", ">=") => Width >= ReadLength(value),
            ("max-width", ":") or ("width", "<=") => Width <= ReadLength(value),
            ("width", ">") => Width > ReadLength(value),
            ("width", "<") => Width < ReadLength(value),
            _ => value is "light" or "landscape" or "no-preference",
        };
    }

    private static double FindSize(string? sizes)
    {
        foreach (var size in sizes?.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries) ?? [])
        {
            var cut = size.IndexOf("calc(", StringComparison.Ordinal) is >= 0 and var at
                ? at
                : size.LastIndexOfAny([' ', ')']) + 1;
            if (size != "auto" && Matches(size[..cut])) return ReadLength(size[cut..]) ?? Width;
        }

        return Width;
    }

    private static double GetDensity(string? descriptor, double shown) => descriptor switch
    {
        null or "" => 1,
        [.., 'x'] => ReadNumber(descriptor[..^1]) ?? 0,
        [.., 'w'] => ReadNumber(descriptor[..^1]) / shown ?? 0,
        _ => 0,
    };

    private static double? ReadLength(string text) => text switch
    {
        // The other terms are mostly margins.
        ['c', 'a', 'l', 'c', '(', ..] => ReadLength(text.Split('(', ' ', ')')[1]),
        [.., 'p', 'x'] => ReadNumber(text[..^2]),
        [.., 'v', 'w'] => ReadNumber(text[..^2]) * Width / 100,
        [.., 'e', 'm'] => ReadNumber(text[..^2].TrimEnd('r')) * PixelsOfEm,
        _ => null,
    };

    private static double? ReadNumber(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    // A feature in brackets, or a type of media.
    [GeneratedRegex(
        @"\(\s*(?<name>[\w-]+)\s*(?<sign>[:<>]?=?)\s*(?<value>[\w.-]*)\s*\)|\b(?!(and|not|only)\b)[a-z]+",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Condition();
}

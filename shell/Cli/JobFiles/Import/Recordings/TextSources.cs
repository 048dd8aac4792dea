using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Finds the extract for a token in the HTML, the headers or the text of a recorded response.
/// </summary>
internal static partial class TextSources
{
    // Of the text before a value, from the shortest that finds it.
    private static readonly int[] ContextLengths = [12, 24, 48];

    /// <summary>Null if no extract gives the token.</summary>
    public static Sighting? Find(RecordedStep step, string token)
    {
        if ((step.Page?.FindNamed(token) ?? FindInHeaders(step.Exchange, token)) is { } named)
            return new Sighting(token, step, named, SightingRole.Token);

        var body = step.Exchange.Last.Body;
        if (FindPattern(body, token) is not { } pattern) return null;
        return new Sighting(token, step, new() { ["regex"] = pattern }, SightingRole.Token)
        {
            IsInList = Regex.Matches(body, pattern).Any(match => match.Groups[1].Value != token),
        };
    }

    /// <summary>Whether the pattern's first match in the text is this value.</summary>
    public static bool Gives(string pattern, string text, string value) =>
        !pattern.Contains("${", StringComparison.Ordinal)
        && Regex.Match(text, pattern) is { Success: true } match && match.Groups[1].Value == value;

    // What stands before the value must be the same next time, so it ends at the last digit before it.
    private static string? FindPattern(string text, string value)
    {
        if (text.IndexOf(value, StringComparison.Ordinal) is not (> 0 and var at)) return null;

        var rest = text.AsSpan(at + value.Length);
        var part = rest is [('"' or '\'' or '<' or '&') and var end, ..] ? $"([^{end}]+)" : @"([\w.+=%~-]+)";
        return ContextLengths
            .Select(length => SteadyEnd().Match(text[Math.Max(0, at - length)..at]).Value)
            .Where(before => before != "").Select(before => Regex.Escape(before) + part)
            .FirstOrDefault(pattern => Gives(pattern, text, value));
    }

    private static JsonObject? FindInHeaders(HarExchange exchange, string token)
    {
        // A redirect can set a cookie too.
        var cookies = exchange.Entries.SelectMany(entry => entry.Response["headers"].Pairs)
            .Where(header => RecordedRequest.Is(header.Name, "Set-Cookie"))
            .SelectMany(header => header.Value.Split('\n'))
            .Select(line => line.Split(';')[0].Split('=', 2));
        foreach (var cookie in cookies)
        {
            if (cookie is [var name, var value] && value == token && ValueShapes.IsPlain(name.Trim()))
                return new() { ["cookie"] = name.Trim() };
        }

        var last = exchange.Last;
        foreach (var (name, value) in last.Response["headers"].Pairs)
            if (value == token && ValueShapes.IsPlain(name)) return new() { ["header"] = name };
        if (FindPattern(last.Header("Location") ?? "", token) is { } inLocation)
            return new() { ["header"] = "Location", ["regex"] = inLocation };
        return exchange.Entries.Count > 1 && FindPattern(last.Url!.Target, token) is { } inUrl
            ? new() { ["url"] = true, ["regex"] = inUrl }
            : null;
    }

    [GeneratedRegex(@"[ -/:-~]*\z")]
    private static partial Regex SteadyEnd();
}

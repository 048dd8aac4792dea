using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>A value that a step sends, without its escapes.</summary>
/// <param name="Name">Of its field, its header, or the segment of the path before it.</param>
/// <param name="IsField">Whether it is in the body of a form.</param>
/// <param name="Before">The text before it in a URL; null elsewhere.</param>
internal sealed record SentValue(string Name, string Value, bool IsField = false, string? Before = null);

/// <summary>Walks through the values that a converted step sends, and puts placeholders in their places.
/// The job escapes each for its place again.</summary>
/// <param name="formulaOf">What stands for a value; null keeps it.</param>
internal sealed partial class SentValues(Func<SentValue, string?> formulaOf)
{
    // Browsers make these themselves.
    private static readonly string[] OfBrowser =
        ["accept", "cache-control", "connection", "content-type", "cookie", "origin", "sec-", "user-agent"];

    public static List<(string Name, string Value)> ListFields(JsonObject step)
    {
        var fields = new List<(string, string)>();
        Replace(step, sent =>
        {
            if (sent.IsField) fields.Add((sent.Name, sent.Value));
            return null;
        });
        return fields;
    }

    public static void Replace(JsonObject step, Func<SentValue, string?> formulaOf)
    {
        var values = new SentValues(formulaOf);
        var headers = step["headers"]?.AsObject() ?? [];
        var type = headers.FirstOrDefault(header => RecordedRequest.Is(header.Key, "Content-Type")).Value;

        // The body comes first, because its hidden fields are the surest sources.
        values.ReplaceBody(step, $"{type}".ToLowerInvariant());
        if (step["url"] is { } url) step["url"] = values.InUrl($"{url}");
        foreach (var (name, value) in headers.Select(one => (one.Key, $"{one.Value}")).ToList())
        {
            if (RecordedRequest.Is(name, "Referer")) headers[name] = values.InUrl(value, isPlain: true);
            else if (!OfBrowser.Any(start => name.StartsWith(start, StringComparison.OrdinalIgnoreCase)))
                headers[name] =
                    LastWord().Replace(value, word => values.Text(new(name, word.Value), word.Value));
        }
    }

    // In a text that is written for a job, $${ stands for ${, and any other ${ begins a placeholder.
    private string Text(SentValue sent, string written)
    {
        if (Placeholder().IsMatch(written)) return written;

        var value = sent.Value.Replace("$${", "${", StringComparison.Ordinal);
        return formulaOf(sent with { Value = value }) is { } formula ? $"${{{formula}}}" : written;
    }

    private void ReplaceBody(JsonObject step, string type)
    {
        if (step["form"] is JsonObject form)
            foreach (var (name, value) in form.Select(one => (one.Key, $"{one.Value}")).ToList())
                form[name] = InUrl(Text(new(name, value, IsField: true), value), isPlain: true);
        foreach (var part in step["multipart"]?.AsArray() ?? [])
            if ((string?)part!["text"] is { } text)
                part["text"] = Text(new($"{part["name"]}", text, IsField: true), text);

        if (step["body"] is not JsonValue body)
        {
            _ = InJson(step["body"], "");
            return;
        }

        var (pattern, isForm) = type.StartsWith(RequestBodies.Form, StringComparison.Ordinal) ? (Pair(), true)
            : (type.StartsWith("multipart/", StringComparison.Ordinal) ? Part() : Member(), false);
        step["body"] = pattern.Replace($"{body}", found =>
        {
            var (name, value) = (found.Groups["name"].Value, found.Value);
            if (isForm)
                return Text(new(WebUtility.UrlDecode(name), WebUtility.UrlDecode(value), true), value);
            if (found.Groups["json"].Success) return Text(new(name, Regex.Unescape(value)), value);
            if (pattern == Part()) return Text(new(name, value, IsField: true), value);
            return Text(new(name, WebUtility.HtmlDecode(value)), value);
        });
    }

    /// <returns>What takes its place; null if it stays.</returns>
    private string? InJson(JsonNode? json, string name)
    {
        if (json is JsonObject members)
            foreach (var (key, value) in members.ToList())
                if (InJson(value, key) is { } replaced) members[key] = replaced;
        for (var i = 0; json is JsonArray items && i < items.Count; i++)
            if (InJson(items[i], name) is { } replaced) items[i] = replaced;
        if (json?.GetValueKind() is not (JsonValueKind.String or JsonValueKind.Number)) return null;

        var (written, text) = ($"{json}", Text(new(name, $"{json}"), $"{json}"));
        if (text == written) return null;

        // In quotes, only this function keeps a number a number.
        return json.GetValueKind() == JsonValueKind.Number ? $"${{json({text[2..^1]} + 0)}}" : text;
    }

    /// <param name="isPlain">Whether it is a value itself, so that the job does not escape its parts.</param>
    private string InUrl(string url, bool isPlain = false)
    {
        if (Url().Match(url) is not { Success: true, Groups: var parts }) return url;
        return parts["server"].Value + Segment().Replace(parts["path"].Value, found => Part(found, "/", "/"))
            + Pair().Replace(parts["query"].Value, found => Part(found, "", "=")) + parts["fragment"].Value;

        string Part(Match found, string start, string end)
        {
            var (name, written) = (found.Groups["name"].Value, found.Value);
            var value = end == "=" ? WebUtility.UrlDecode(written) : Uri.UnescapeDataString(written);
            var before = name == "" ? "/" : $"{start}{name}{end}";
            return isPlain && value != written ? written : Text(new(name, value, Before: before), written);
        }
    }

    [GeneratedRegex(
        @"\A(?<server>\$\{TARGET\}|(http|ws)s?://[^/?]+)?(?<path>/[^?#\s]*)"
            + @"(?<query>\?[^#\s]*)?(?<fragment>#\S*)?\z")]
    private static partial Regex Url();

    [GeneratedRegex("(?<=(?<name>[^/]*)/)[^/]+")]
    private static partial Regex Segment();

    [GeneratedRegex(@"(?<=(\A|[?&])(?<name>[^?&=]{1,128})=)[^&]*")]
    private static partial Regex Pair();

    [GeneratedRegex("""(?<=; name="(?<name>[^"]{1,128})"\r\n\r\n)[^\r\n]*(?=\r\n--)""")]
    private static partial Regex Part();

    [GeneratedRegex(@"(?<!\$)\$\{")]
    private static partial Regex Placeholder();

    // A string of JSON, or the text of an element.
    [GeneratedRegex(
        """(?<="(?<name>[\w-]{1,128})" ?: ?")(?<json>([^"\\]|\\["\\/bfnrt]|\\u[0-9a-fA-F]{4})+)(?=")"""
            + "|(?<=<(?<name>[\\w:-]{1,128})( [^<>]{0,400})?>)[^<]+(?=</)")]
    private static partial Regex Member();

    [GeneratedRegex(@"(?<=\A|\A\w{1,16} )\S+\z")]
    private static partial Regex LastWord();
}

using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

internal enum SentPlace : byte
{
    Path,
    Query,

    /// <summary>Of a form.</summary>
    Field,

    /// <summary>Of JSON or XML.</summary>
    Member,
    Header,

    /// <summary>A part of a longer value.</summary>
    Word,
}

/// <summary>A value that a step sends, without its escapes.</summary>
/// <param name="Name">Of its field, its header, or the segment of the path before it.</param>
internal sealed record SentValue(string Name, string Value, SentPlace Place)
{
    /// <summary>The name of the object of JSON that has it.</summary>
    public string Owner { get; init; } = "";

    /// <summary>Whether it is a key or an item of a list, and so has no name of its own.</summary>
    public bool IsBare { get; init; }

    /// <summary>Whether it only tells which page is open.</summary>
    public bool IsInReferer { get; init; }
}

/// <summary>Walks through the values that a converted step sends, and puts placeholders in their places.
/// The job escapes each for its place again.</summary>
/// <param name="formulaOf">What stands for a value; null keeps it.</param>
internal sealed partial class SentValues(Func<SentValue, string?> formulaOf)
{
    // Browsers make these themselves.
    private static readonly string[] OfBrowser =
        ["accept", "cache-control", "connection", "content-type", "cookie", "origin", "sec-", "user-agent"];

    public static void ReplaceInMessage(JsonNode webSocket, Func<SentValue, string?> formulaOf)
    {
        if ((string?)webSocket["send"] is not { } message) return;

        var asBody = new JsonObject { ["body"] = message };
        Replace(asBody, formulaOf);
        webSocket["send"] = (string?)asBody["body"];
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
            if (RecordedRequest.Is(name, "Referer"))
                headers[name] = new SentValues(sent => formulaOf(sent with { IsInReferer = true }))
                    .InUrl(value, isPlain: true);
            else if (!OfBrowser.Any(start => name.StartsWith(start, StringComparison.OrdinalIgnoreCase)))
                headers[name] = LastWord().Replace(
                    value, word => values.Text(new(name, word.Value, SentPlace.Header), word.Value));
        }
    }

    // In a text that is written for a job, $${ stands for ${, and any other ${ begins a placeholder.
    private string Text(SentValue sent, string written)
    {
        if (Placeholder().IsMatch(written)) return written;

        var value = sent.Value.Replace("$${", "${", StringComparison.Ordinal);
        return formulaOf(sent with { Value = value }) is { } formula ? $"${{{formula}}}" : written;
    }

    /// <summary>Also for a value that has others in it, as a URL or a query of GraphQL does.</summary>
    private string Compound(SentValue sent, string written)
    {
        var whole = Text(sent, written);
        if (whole != written || Placeholder().IsMatch(written)) return whole;
        if (sent.Value == written && Url().IsMatch(written)) return InUrl(written, isPlain: true);
        if (sent.Value.StartsWith('/'))
        {
            return EncodedSegment().Replace(written, found => Text(
                new(found.Groups["name"].Value, found.Value, SentPlace.Path), found.Value));
        }

        return InnerValue().Replace(written, inner => Text(
            inner.Groups["name"] is { Success: true } name ? new(name.Value, inner.Value, SentPlace.Member)
            : inner.Groups["marked"].Success ? sent with { Value = inner.Value }
            : new SentValue(sent.Name, inner.Value, SentPlace.Word),
            inner.Value));
    }

    private void ReplaceBody(JsonObject step, string type)
    {
        if (step["form"] is JsonObject form)
            foreach (var (name, value) in form.Select(one => (one.Key, $"{one.Value}")).ToList())
                form[name] = Compound(new(name, value, SentPlace.Field), value);
        foreach (var part in step["multipart"]?.AsArray() ?? [])
            if ((string?)part!["text"] is { } text)
                part["text"] = Compound(new($"{part["name"]}", text, SentPlace.Field), text);

        if (step["body"] is not JsonValue body)
        {
            _ = InJson(step["body"], name: "", owner: "");
            return;
        }

        var (pattern, isForm) = type.StartsWith(RequestBodies.Form, StringComparison.Ordinal) ? (Pair(), true)
            : (type.StartsWith("multipart/", StringComparison.Ordinal) ? Part() : Member(), false);
        var replaced = pattern.Replace($"{body}", found =>
        {
            var (name, value) = (found.Groups["name"].Value, found.Value);
            var sent = isForm ? new(WebUtility.UrlDecode(name), WebUtility.UrlDecode(value), SentPlace.Field)
                : pattern == Part() ? new(name, value, SentPlace.Field)
                : found.Groups["json"].Success ? new(name, Regex.Unescape(value), SentPlace.Member)
                : new SentValue(name, WebUtility.HtmlDecode(value), SentPlace.Member);
            return Compound(sent, value);
        });
        step["body"] = RequestBodies.IdInName().Replace(
            replaced, key => Text(new("", key.Value, SentPlace.Member) { IsBare = true }, key.Value));
    }

    /// <returns>What takes its place; null if it stays.</returns>
    private string? InJson(JsonNode? json, string name, string owner, bool isItem = false)
    {
        if (json is JsonObject members)
            foreach (var (key, value) in members.ToList())
                if (InJson(value, key, name) is { } replaced) members[key] = replaced;
        for (var i = 0; json is JsonArray items && i < items.Count; i++)
            if (InJson(items[i], name, owner, isItem: true) is { } replaced) items[i] = replaced;
        if (json?.GetValueKind() is not (JsonValueKind.String or JsonValueKind.Number)) return null;

        var written = $"{json}";
        var sent = new SentValue(name, written, SentPlace.Member) { Owner = owner, IsBare = isItem };
        var isNumber = json.GetValueKind() == JsonValueKind.Number;
        var text = isNumber ? Text(sent, written) : Compound(sent, written);
        if (text == written) return null;

        // In quotes, only this function keeps a number a number.
        return isNumber ? $"${{json({text[2..^1]} + 0)}}" : text;
    }

    /// <param name="isPlain">Whether it is a value itself, so that the job does not escape its parts.</param>
    private string InUrl(string url, bool isPlain = false)
    {
        if (Url().Match(url) is not { Success: true, Groups: var parts }) return url;

        var path = Segment().Replace(parts["path"].Value, found => Part(found, SentPlace.Path));
        var query = Pair().Replace(parts["query"].Value, found => Part(found, SentPlace.Query));
        return parts["server"].Value + path + query + parts["fragment"].Value;

        string Part(Match found, SentPlace place)
        {
            var (name, written) = (found.Groups["name"].Value, found.Value);
            var isQuery = place == SentPlace.Query;
            var value = isQuery ? WebUtility.UrlDecode(written) : Uri.UnescapeDataString(written);
            if (isPlain && value != written) return written;

            var sent = new SentValue(WebUtility.UrlDecode(name), value, place);
            if (!isQuery) return InSegment(sent, written);
            return isPlain ? Text(sent, written) : Compound(sent, written);
        }
    }

    private string InSegment(SentValue sent, string written)
    {
        var whole = Text(sent, written);
        if (whole != written || Placeholder().IsMatch(written)) return whole;
        return IdInSegment().Replace(written, id => Text(
            new(id.Groups["name"].Success ? id.Groups["name"].Value : sent.Name, id.Value, SentPlace.Path),
            id.Value));
    }

    [GeneratedRegex(
        @"\A(?<server>(\$\{\w+\})+|(http|ws)s?://[^/?]+)?(?<path>/[^?#\s]*|(?<=\}))"
            + @"(?<query>\?[^#\s]*)?(?<fragment>#\S*)?\z")]
    private static partial Regex Url();

    [GeneratedRegex("(?<=(?<name>[^/]*)/)[^/]+")]
    private static partial Regex Segment();

    [GeneratedRegex(@"(?<=(/|%2[Ff])(?<name>[\w.-]{0,128})(/|%2[Ff]))[\w.-]+")]
    private static partial Regex EncodedSegment();

    // As in 7.json, 7:archive and Items(7).
    [GeneratedRegex(
        @"\A[\w-]+(?=\.(json|xml|js|html?)\z|:[A-Za-z]+\z)|(?<=\A(?<name>\w+)\('?)[\w-]+(?='?\)\z)")]
    private static partial Regex IdInSegment();

    // An id after a name as in "id: 7", or after a mark as in "eq.7". Or a long word, which begins after
    // an escape, and not in the middle of one.
    [GeneratedRegex(
        """(?<=\b(?<name>(\w{1,40}_)?id|\w{1,40}I[dD])\\?"? ?: ?\\?"?)(?=[\w-]{0,64}\d)[\w-]+(?![\w.-])"""
            + @"|(?<=\A[a-z]{2,20}[.:-])(?<marked>\d+)\z"
            + @"|(?<=\A|[^\w%\\.-]|%[0-9A-Fa-f]{2}|\\[nrt])(?!\A[\w-]+\z)(?=[\w-]{0,64}\d)"
            + @"[\w-]{5,128}(?![\w-])")]
    private static partial Regex InnerValue();

    [GeneratedRegex(@"(?<=(\A|[?&])(?<name>[^?&=]{1,128})=)[^&]*")]
    private static partial Regex Pair();

    [GeneratedRegex("""(?<=; name="(?<name>[^"]{1,128})"\r\n\r\n)[^\r\n]*(?=\r\n--)""")]
    private static partial Regex Part();

    [GeneratedRegex(@"(?<!\$)\$\{")]
    private static partial Regex Placeholder();

    // A string or a number of JSON, or the text of an element.
    [GeneratedRegex(
        """(?<="(?<name>[\w-]{1,128})" ?: ?")(?<json>([^"\\]|\\["\\/bfnrt]|\\u[0-9a-fA-F]{4})+)(?=")"""
            + """|(?<="(?<name>[\w-]{1,128})" ?: ?)\d+(?=[,}\s])"""
            + "|(?<=<(?<name>[\\w:-]{1,128})( [^<>]{0,400})?>)[^<]+(?=</)")]
    private static partial Regex Member();

    [GeneratedRegex(@"(?<=\A|\A\w{1,16} )\S+\z")]
    private static partial Regex LastWord();
}

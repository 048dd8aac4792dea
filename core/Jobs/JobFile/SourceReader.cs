using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads where a check or an extract looks.</summary>
internal sealed class SourceReader(TemplateReader texts)
{
    private const string PathGrammar = "a JSON path, such as $.items[0].id or $.items[?@.price < 10].id";

    /// <summary>Of the step that is being read; null if it has no stream.</summary>
    public StreamFormat? Format { get; set; }

    public ResponseSource? Read(string kind, JsonValue at, JsonFields fields)
    {
        var attribute = fields.Find("attribute");
        if (kind != "css") attribute?.Fault("belongs to css; remove it");
        var source = kind switch
        {
            "json" => Path(at),
            "css" => Query(at, QueryLanguage.Css) is { } selector
                ? new ResponseSource.Css(selector, attribute?.Name())
                : null,
            "link" => Query(at, QueryLanguage.Css) is { } link
                ? new ResponseSource.Css(link, "href") { IsLink = true }
                : null,
            "url" => Url(at, fields),
            "xpath" => Query(at, QueryLanguage.XPath) is { } path ? new ResponseSource.XPath(path) : null,
            "header" => at.Name() is { } header
                ? new ResponseSource.Header(header, fields.Find("regex") is { } part ? Pattern(part) : null)
                : null,
            "cookie" => at.Name() is { } cookie ? new ResponseSource.Cookie(cookie) : null,
            "event" => new ResponseSource.EventData(),
            _ => Pattern(at) is { } pattern ? new ResponseSource.Regex(pattern) : null,
        };
        // A null counts as absent elsewhere, but here it would be the only source.
        var type = kind == "event" ? at : fields.Find("event");
        return source is null || type is null ? source : OfEvents(source, type.Value);
    }

    private ResponseSource.Url Url(JsonValue at, JsonFields fields)
    {
        if (at.Flag() == false) at.Refuse("true");
        return new(fields.Find("regex") is { } part ? Pattern(part) : null);
    }

    private ResponseSource OfEvents(ResponseSource source, JsonValue at)
    {
        if (!source.IsInBody) at.Fault("belongs to json, css or regex; remove it");
        else if (Format is null or StreamFormat.Chunks)
            at.Fault("needs a step with a stream of events or lines; add stream, or remove it");
        return at.Name() is { } type and not ResponseSource.EventData.AnyType
            ? source with { Event = type }
            : source;
    }

    public ResponseSource? Path(JsonValue at)
    {
        if (at.Text() is not { } text) return null;
        if (JsonPath.TryParse(text) is { } path)
        {
            if (at.IsStored || !NeedsFullGrammar(path.Written)) return new ResponseSource.Json(path);
            // With this blank, no release takes the stored path for a simple one.
            return Query(at, QueryLanguage.JsonPath, $"$ {path.Written[1..]}") is { } full
                ? new ResponseSource.JsonQuery(full)
                : null;
        }

        if (text.TrimStart().StartsWith('$') && !text.TrimStart().StartsWith("${", StringComparison.Ordinal))
            return Query(at, QueryLanguage.JsonPath) is { } query
                ? new ResponseSource.JsonQuery(query)
                : null;
        var isStatus = text.Contains("status", StringComparison.Ordinal);
        at.Expect(PathGrammar, isStatus ? "; an extract takes the status with { status: true }" : "");
        return null;
    }

    // A backslash that is no escape of RFC 9535 stays a part of its name.
    private bool NeedsFullGrammar(string path) =>
        UnfilledTexts.NamesIn(path).Any(name => texts.Has(name) || texts.IsComputed(name))
        || path.Any(char.IsControl)
        || (Regex.Replace(path, """\\([bfnrt/\\'"]|u[0-9A-Fa-f]{4})""", "") is var rest && rest != path
            && !rest.Contains('\\', StringComparison.Ordinal) && rest.AsSpan().ContainsAny("'\""));

    public TextTemplate? Query(JsonValue at, QueryLanguage language, string? written = null)
    {
        if ((written ?? at.Trimmed(QueryText.LengthMax)) is not { } text) return null;
        if (texts.Of(at, text, QueryText.LengthMax) is not { } query) return null;
        var known = new SlotText(
        [
            .. query.Parts.Select(part =>
                new SlotPart(part.IsName ? texts.ConstantOf(part.Text) ?? "" : part.Text, -1, part.IsName)),
        ]);
        if (QueryText.DepthOf(query.Fill(_ => "")) > QueryText.DepthMax)
            at.Fault($"has more than {QueryText.DepthMax} levels of nested brackets; make it simpler");
        else if (QueryText.Fill(known, language, []) is null)
            at.Fault("has a placeholder whose value is neither a word nor a number; put it in quotes");
        // Nobody knows yet whether a placeholder will be a number or a word.
        else if (at.FaultOf(language, query.Fill(_ => "1")) is { } fault
            && (!query.HasNames || at.FaultOf(language, query.Fill(_ => "a")) is not null))
            at.Refuse(((string[])["a JSON path", "a CSS selector", "an XPath"])[(int)language],
                $" ({fault})");
        return query;
    }

    private string? Pattern(JsonValue at)
    {
        if (at.Text() is not { } pattern) return null;
        if (at.IsStored) return pattern;
        pattern = texts.Pattern(at, pattern);
        try
        {
            _ = new Regex(pattern, ResponseSource.Regex.Options);
            return pattern;
        }
        // Look-arounds and back-references could take for ever, and are not supported.
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            at.Refuse($"a regular expression without look-arounds and back-references ({e.Message})");
            return null;
        }
    }
}

using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Finds the matches of one rule in a response, or in the events of a stream.</summary>
internal sealed class PreparedSource
{
    private readonly ResponseSource _source;
    private readonly bool _isOfCheck;
    private readonly SlotText? _query;
    private readonly string? _fixedQuery;

    public PreparedSource(ResponseSource source, ScenarioProgram program, bool isOfCheck)
    {
        (_source, _isOfCheck) = (source, isOfCheck);
        if (source.Query is not { } query) return;
        _query = program.Prepare(query);
        if (_query.Value.Fixed is not null) _fixedQuery = QueryText.Fill(_query.Value, Language, []);
    }

    private QueryLanguage Language => _source.Language;

    /// <summary>Null if there is none. A null of JSON is no match.</summary>
    public FoundValue? First(in ResponseView response, ResponseParts parts, IReadOnlyList<string> values)
    {
        parts.Begin();
        // A login that sets no cookie must fail its check, even if an earlier page has set one of that name.
        if (_source is ResponseSource.Cookie cookie)
            return FoundValue.Of(response.Cookie(cookie.Name, isOfStep: _isOfCheck));
        if (_source is ResponseSource.Header { Pattern: not null } or ResponseSource.Url
            or ResponseSource.Css { IsLink: true })
            return All(response, parts, values) is [var part, ..] ? part : null;
        if (LacksEvents(response)) return null;
        if (!_source.IsInBody || (_query is null && !response.IsOfStream))
            return parts.Find(_source, response);
        // Only a JSON query can find nulls before its first value.
        var countMax = _source is ResponseSource.JsonQuery ? ResponseParts.MatchesMax : 1;
        return Find(response, parts, values, countMax, keepsNulls: false) is [var first, ..] ? first : null;
    }

    /// <param name="keepsNulls">Whether a null of JSON is a match.</param>
    public List<FoundValue> All(
        in ResponseView response, ResponseParts parts, IReadOnlyList<string> values, bool keepsNulls = false)
    {
        parts.Begin();
        if (_source is ResponseSource.Header header)
            return parts.MatchesIn(response.Headers(header.Name), header.Pattern);
        if (_source is ResponseSource.Url url)
            return parts.MatchesIn([response.Site.ToUrl().ToString()], url.Pattern);
        if (_source is ResponseSource.Cookie or ResponseSource.Status)
            return First(response, parts, values) is { } value ? [value] : [];
        return LacksEvents(response)
            ? []
            : Find(response, parts, values, ResponseParts.MatchesMax, keepsNulls);
    }

    /// <summary>What it looks for, in words for people.</summary>
    public string Wanted() => _source switch
    {
        ResponseSource.Json or ResponseSource.JsonQuery or ResponseSource.XPath =>
            $"a value at {_source.Written}",
        ResponseSource.Url url => $"a match of {url.Pattern} in the URL",
        ResponseSource.Css { IsLink: true } => $"a link {_source.Written} to an http or https URL",
        ResponseSource.Css { Attribute: null } => $"an element {_source.Written}",
        ResponseSource.Css css => $"an element {css.Written} with the attribute {css.Attribute}",
        ResponseSource.Header(var name, { } pattern) => $"a match of {pattern} in a header {name}",
        ResponseSource.Header header => $"a header {header.Name}",
        ResponseSource.Cookie cookie => $"a cookie {cookie.Name}",
        ResponseSource.Regex regex => $"a match of {regex.Pattern}",
        ResponseSource.EventData => "an event",
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {_source}"),
    } + (_source.Event is null ? ""
        : _source is ResponseSource.EventData ? $" of type {_source.Event}"
        : $" in an event of type {_source.Event}");

    /// <summary>Right after a search without a match: that, and why if it is known.</summary>
    public static string Nothing(in ResponseView response, ResponseParts parts) =>
        response.Events is { } events ? $"nothing found in {ResponseWords.Counted(events.Count, "event")}"
        : parts.Fault is { } fault ? $"nothing found: {fault}"
        : "nothing found";

    // An error page in place of a stream has no events.
    private bool LacksEvents(in ResponseView response) =>
        !response.IsOfStream && (_source is ResponseSource.EventData || _source.Event is not null);

    private List<FoundValue> Find(
        in ResponseView response, ResponseParts parts, IReadOnlyList<string> values, int countMax,
        bool keepsNulls)
    {
        var found = new List<FoundValue>();
        var query = _query is { } text ? _fixedQuery ?? QueryText.Fill(text, Language, values) : null;
        if (_query is not null && query is null)
        {
            parts.Begin("a placeholder outside of quotes has a value that is neither a word nor a number"
                + (_source is ResponseSource.XPath ? ", or one within quotes has such a quote" : ""));
            return found;
        }

        var events = response.Events;
        var type = _source is ResponseSource.Css ? response.Header("Content-Type") : null;
        for (var i = 0; i < (events?.Count ?? 1) && found.Count < countMax; i++)
        {
            if (!LooksAt(events is null ? response.EventType : events.TypeOf(i))) continue;
            var body = events is null ? response.Body : events.DataOf(i);
            parts.AddMatches(_source, query, body, type, i, found, countMax);
            // A null in one event must not end the search.
            if (!keepsNulls && found is [.., { IsNull: true }]) found.RemoveAt(found.Count - 1);
        }

        if (!keepsNulls) found.RemoveAll(one => one.IsNull);
        if (_source is not ResponseSource.Css { IsLink: true } || found is []) return found;

        var page =
            response.Site.ToUrl().WithBase(ResponseParts.FindBase(parts.ParseHtml(response.Body, type)));
        return [.. found.Select(link => page.Resolve(link.Text)).OfType<PageUrl>().Select(ToValue)];
    }

    private static FoundValue ToValue(PageUrl url) => new(url.ToString());

    private bool LooksAt(string? type) => _source.Event is null || _source.Event == type;
}

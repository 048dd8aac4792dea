using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Finds the matches of one rule in an answer, or in the events of a stream.</summary>
internal sealed class PreparedSource
{
    private readonly AnswerSource _source;
    private readonly bool _isOfCheck;
    private readonly SlotText? _query;
    private readonly string? _fixedQuery;

    public PreparedSource(AnswerSource source, ScenarioProgram program, bool isOfCheck)
    {
        (_source, _isOfCheck) = (source, isOfCheck);
        if (source.Query is not { } query) return;
        _query = program.Prepare(query);
        if (_query.Value.Fixed is not null) _fixedQuery = QueryText.Fill(_query.Value, Language, []);
    }

    private QueryLanguage Language => _source.Language;

    /// <summary>Null if there is none. A null of JSON is no match.</summary>
    public FoundValue? First(in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values)
    {
        parts.Fault = null;
        // A login that sets no cookie must fail its check, even if an earlier page has set one of that name.
        if (_source is AnswerSource.Cookie cookie)
            return FoundValue.Of(answer.Cookie(cookie.Name, isOfStep: _isOfCheck));
        if (_source is AnswerSource.Header { Pattern: not null })
            return All(answer, parts, values) is [var part, ..] ? part : null;
        if (LacksEvents(answer)) return null;
        if (!_source.IsInBody || (_query is null && !answer.IsOfStream)) return parts.Find(_source, answer);
        // Only a JSON query can find nulls before its first value.
        var countMax = _source is AnswerSource.JsonQuery ? AnswerParts.MatchesMax : 1;
        return Find(answer, parts, values, countMax, keepsNulls: false) is [var first, ..] ? first : null;
    }

    /// <param name="keepsNulls">Whether a null of JSON is a match.</param>
    public List<FoundValue> All(
        in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values, bool keepsNulls = false)
    {
        parts.Fault = null;
        if (_source is AnswerSource.Header header)
            return parts.MatchesIn(answer.Headers(header.Name), header.Pattern);
        if (_source is AnswerSource.Cookie)
            return First(answer, parts, values) is { } value ? [value] : [];
        return LacksEvents(answer) ? [] : Find(answer, parts, values, AnswerParts.MatchesMax, keepsNulls);
    }

    /// <summary>What it looks for, in words for people.</summary>
    public string Wanted() => _source switch
    {
        AnswerSource.Json or AnswerSource.JsonQuery or AnswerSource.XPath => $"a value at {_source.Written}",
        AnswerSource.Css { Attribute: null } => $"an element {_source.Written}",
        AnswerSource.Css css => $"an element {css.Written} with the attribute {css.Attribute}",
        AnswerSource.Header(var name, { } pattern) => $"a match of {pattern} in a header {name}",
        AnswerSource.Header header => $"a header {header.Name}",
        AnswerSource.Cookie cookie => $"a cookie {cookie.Name}",
        AnswerSource.Regex regex => $"a match of {regex.Pattern}",
        AnswerSource.EventData => "an event",
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {_source}"),
    } + (_source.Event is null ? ""
        : _source is AnswerSource.EventData ? $" of type {_source.Event}"
        : $" in an event of type {_source.Event}");

    /// <summary>Right after a search without a match: that, and why if it is known.</summary>
    public static string Nothing(in AnswerView answer, AnswerParts parts) =>
        answer.Events is { } events ? $"nothing found in {AnswerWords.Counted(events.Count, "event")}"
        : parts.Fault is { } fault ? $"nothing found: {fault}"
        : "nothing found";

    // An error page in place of a stream has no events.
    private bool LacksEvents(in AnswerView answer) =>
        !answer.IsOfStream && (_source is AnswerSource.EventData || _source.Event is not null);

    private List<FoundValue> Find(
        in AnswerView answer, AnswerParts parts, IReadOnlyList<string> values, int countMax, bool keepsNulls)
    {
        var found = new List<FoundValue>();
        var query = _query is { } text ? _fixedQuery ?? QueryText.Fill(text, Language, values) : null;
        if (_query is not null && query is null)
        {
            parts.Fault = "a placeholder outside of quotes has a value that is neither a word nor a number"
                + (_source is AnswerSource.XPath ? ", or one within quotes has such a quote" : "");
            return found;
        }

        var events = answer.Events;
        var type = _source is AnswerSource.Css ? answer.Header("Content-Type") : null;
        for (var i = 0; i < (events?.Count ?? 1) && found.Count < countMax; i++)
        {
            if (!LooksAt(events is null ? answer.EventType : events.TypeOf(i))) continue;
            var body = events is null ? answer.Body : events.DataOf(i);
            parts.AddMatches(_source, query, body, type, i, found, countMax);
            // A null in one event must not end the search.
            if (!keepsNulls && found is [.., { IsNull: true }]) found.RemoveAt(found.Count - 1);
        }

        if (!keepsNulls) found.RemoveAll(one => one.IsNull);
        return found;
    }

    private bool LooksAt(string? type) => _source.Event is null || _source.Event == type;
}

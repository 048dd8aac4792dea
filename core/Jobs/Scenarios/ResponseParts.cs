using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>Finds parts of responses, with the regular expressions of a scenario ready.</summary>
/// <remarks>It parses a body once, and keeps the result until <see cref="Forget"/>.</remarks>
/// <param name="queries">Null if no rule has a query.</param>
public sealed class ResponseParts(IResponseQueries? queries = null)
{
    /// <summary>A rule sees at most so many matches.</summary>
    public const int MatchesMax = 1_000_000;

    private readonly SortedMap<string, Regex> _patterns = [];

    // By the number of the event; a whole body has number 0.
    private readonly List<(IParsedBody? Body, string? Fault)> _json = [];
    private readonly List<(IParsedBody? Body, string? Fault)> _html = [];
    private readonly List<(IParsedBody? Body, string? Fault)> _xml = [];
    private string? _text;

    // The body again. A new string for each large one would cost more than the search.
    private char[] _letters = [];
    private int? _letterCount;

    // The shortest body on which each query took too long. All users of a thread wait for a query.
    private readonly SortedMap<string, int> _overdueFrom = [];
    private bool _wasOverdue;

    /// <summary>Why the last search could not look everywhere; null if it could.</summary>
    internal string? Fault { get; private set; }

    /// <summary>A rule begins its search.</summary>
    /// <param name="fault">Why it cannot search.</param>
    internal void Begin(string? fault = null)
    {
        Fault = fault;
        queries?.Begin();
    }

    /// <summary>Builds the regular expressions of the steps now. Each takes milliseconds.</summary>
    public ResponseParts ReadyFor(IEnumerable<StepSpec> steps)
    {
        foreach (var source in steps.SelectMany(ResponseSyntax.SourcesOf))
            if (source.WrittenRegex is { } pattern) _ = FirstMatch(pattern, "<a b=\"1\">"u8);
        Forget();
        return this;
    }

    /// <summary>For another thread. Both have the same regular expressions, as each takes megabytes.
    /// </summary>
    public ResponseParts CopyWith(IResponseQueries own)
    {
        var copy = new ResponseParts(own);
        foreach (var (pattern, regex) in _patterns) copy._patterns.Add(pattern, regex);
        return copy;
    }

    /// <summary>Null unless a query took too long since the last call. Its rule then proves nothing.
    /// </summary>
    internal string? TakeOverdue()
    {
        (var was, _wasOverdue) = (_wasOverdue, false);
        return was ? IResponseQueries.Overdue : null;
    }

    /// <summary>The next search is in another response.</summary>
    public void Forget()
    {
        Release(_json);
        Release(_html);
        Release(_xml);
        (_text, _letterCount, _wasOverdue) = (null, null, false);
    }

    /// <summary>The first match of a source without a query in a whole body; null if there is none.
    /// </summary>
    internal FoundValue? Find(ResponseSource source, in ResponseView response) => source switch
    {
        ResponseSource.Json json =>
            JsonSearch.FindValue(response.Body, json.Path) is { IsNull: false } value ? value : null,
        ResponseSource.Header header => FoundValue.Of(response.Header(header.Name)),
        ResponseSource.Status => new(ResponseWords.Text(response.Status), IsJson: true),
        ResponseSource.Regex regex => FoundValue.Of(FirstMatch(regex.Pattern, response.Body)),
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {source}"),
    };

    /// <summary>Adds the matches in one body or event, until the list has <paramref name="countMax"/>.
    /// </summary>
    /// <param name="query">That of the source, with its values.</param>
    /// <param name="type">The Content-Type of the body, if a selector looks at it.</param>
    /// <param name="number">Of the event.</param>
    internal void AddMatches(
        ResponseSource source, string? query, ReadOnlySpan<byte> body, string? type, int number,
        List<FoundValue> found, int countMax)
    {
        if (_wasOverdue || (_overdueFrom.TryGetValue(source.Written, out var from) && body.Length >= from))
        {
            (Fault, _wasOverdue) = (IResponseQueries.Overdue, true);
            return;
        }

        Search(source, query, body, type, number, found, countMax);
        if (Fault != IResponseQueries.Overdue) return;
        _wasOverdue = true;
        // Bodies of one kind differ a little. The events of a stream share their time.
        if (number == 0) _overdueFrom[source.Written] = body.Length - (body.Length / 16);
    }

    private void Search(
        ResponseSource source, string? query, ReadOnlySpan<byte> body, string? type, int number,
        List<FoundValue> found, int countMax)
    {
        switch (source)
        {
            case ResponseSource.Json json:
                if (JsonSearch.FindValue(body, json.Path) is { } value) found.Add(value);
                break;
            case ResponseSource.JsonQuery or ResponseSource.Css or ResponseSource.XPath:
                var parsed = Parsed(source.Language, body, type, number);
                Fault = parsed?.Find(query!, (source as ResponseSource.Css)?.Attribute, found, countMax)
                    ?? Fault;
                break;
            case ResponseSource.Regex regex:
                var text = (number == 0 ? _text : null) ?? Encoding.UTF8.GetString(body);
                if (number == 0) _text = text;
                AddMatches(RegexOf(regex.Pattern), text, found, countMax);
                break;
            case ResponseSource.EventData:
                found.Add(new FoundValue(Encoding.UTF8.GetString(body)));
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"unhandled {source}");
        }
    }

    /// <summary>Null, with a <see cref="Fault"/>, if the body cannot be read.</summary>
    internal IParsedBody? ParseHtml(ReadOnlySpan<byte> body, string? type) =>
        Parsed(QueryLanguage.Css, body, type, number: 0);

    /// <summary>The URL of a page's base element; null without one.</summary>
    internal static string? FindBase(IParsedBody? page)
    {
        var found = new List<FoundValue>();
        _ = page?.Find("base", "href", found, countMax: 1);
        return found is [var first] ? first.Text : null;
    }

    /// <inheritdoc cref="IResponseQueries.FindAssets"/>
    internal string? FindAssets(ReadOnlySpan<byte> page, List<NamedAsset> found) =>
        queries?.FindAssets(page, found);

    /// <param name="pattern">Null for the whole texts.</param>
    internal List<FoundValue> MatchesIn(List<string> texts, string? pattern)
    {
        var found = new List<FoundValue>();
        foreach (var text in texts)
        {
            if (pattern is null) found.Add(new FoundValue(text));
            else AddMatches(RegexOf(pattern), text, found, MatchesMax);
        }

        return found;
    }

    // Each match takes linear time, but all of them together need not.
    private void AddMatches(Regex regex, string text, List<FoundValue> found, int countMax)
    {
        for (var match = regex.Match(text); match.Success; match = match.NextMatch())
        {
            found.Add(new FoundValue(TextOf(match, text)));
            if (found.Count >= countMax) return;
            if (queries?.IsOverdue() != true) continue;
            (Fault, _wasOverdue) = (IResponseQueries.Overdue, true);
            return;
        }
    }

    private static string TextOf(Match match, string text)
    {
        var found = match.Groups[match.Groups.Count > 1 ? 1 : 0];
        if (found.Length == 0) return "";
        // A dot matches half of a character such as an emoji, and no request can hold a half.
        var (start, end) = (found.Index, found.Index + found.Length);
        if (char.IsLowSurrogate(text[start])) start--;
        if (char.IsHighSurrogate(text[end - 1])) end++;
        return text[start..end];
    }

    private IParsedBody? Parsed(QueryLanguage language, ReadOnlySpan<byte> body, string? type, int number)
    {
        Invariant.Holds(queries is not null);
        var known = language == QueryLanguage.Css ? _html : language == QueryLanguage.XPath ? _xml : _json;
        while (known.Count <= number) known.Add(default);
        if (known[number] is (null, null))
            known[number] = (queries!.Parse(language, body, type, out var fault), fault);
        Fault = known[number].Fault ?? Fault;
        return known[number].Body;
    }

    private static void Release(List<(IParsedBody? Body, string? Fault)> parsed)
    {
        foreach (var (body, _) in parsed) body?.Release();
        parsed.Clear();
    }

    private string? FirstMatch(string pattern, ReadOnlySpan<byte> body)
    {
        if (_letters.Length < body.Length) _letters = new char[body.Length + (body.Length / 4)];
        var letters = _letters.AsSpan(0, _letterCount ??= Encoding.UTF8.GetChars(body, _letters));
        var regex = RegexOf(pattern);
        foreach (var place in regex.EnumerateMatches(letters))
        {
            // Only a search in a string gives groups. Anchors look one letter back, and two ahead.
            var start = Math.Max(0, place.Index - 1);
            var text = new string(letters[start..Math.Min(place.Index + place.Length + 2, letters.Length)]);
            var match = regex.Match(text, place.Index - start);
            if (match.Length != place.Length) match = regex.Match(text = new string(letters), place.Index);
            return TextOf(match, text);
        }

        return null;
    }

    private Regex RegexOf(string pattern)
    {
        if (!_patterns.TryGetValue(pattern, out var regex))
            _patterns.Add(pattern, regex = new Regex(pattern, ResponseSource.Regex.Options));
        return regex;
    }
}

using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Scenarios;

/// <summary>Finds parts of answers, with the regular expressions of a scenario ready.</summary>
public sealed class AnswerParts
{
    private readonly SortedMap<string, Regex> _patterns = [];

    /// <summary>Null if the answer has no such part.</summary>
    public string? Find(AnswerSource source, in AnswerView answer) => source switch
    {
        AnswerSource.Json json => JsonSearch.Find(answer.Body, json.Path),
        AnswerSource.Header header => answer.Header(header.Name),
        AnswerSource.Cookie cookie => answer.Cookie(cookie.Name),
        AnswerSource.Regex regex => Match(regex.Pattern, answer.Body),
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {source}"),
    };

    private string? Match(string pattern, ReadOnlySpan<byte> body)
    {
        if (!_patterns.TryGetValue(pattern, out var regex))
            _patterns.Add(pattern, regex = new Regex(pattern, AnswerSource.Regex.Options));
        var match = regex.Match(Encoding.UTF8.GetString(body));
        if (!match.Success) return null;
        return match.Groups.Count > 1 ? match.Groups[1].Value : match.Value;
    }
}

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
        var text = Encoding.UTF8.GetString(body);
        var match = regex.Match(text);
        if (!match.Success) return null;
        var found = match.Groups[match.Groups.Count > 1 ? 1 : 0];
        if (found.Length == 0) return "";
        // A dot matches half of a character such as an emoji, and no request can hold a half.
        var (start, end) = (found.Index, found.Index + found.Length);
        if (char.IsLowSurrogate(text[start])) start--;
        if (char.IsHighSurrogate(text[end - 1])) end++;
        return text[start..end];
    }
}

using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Makes the name of a step from what a tool calls a request.</summary>
/// <remarks>Tools use the URL if the script gives no name. Everybody who may read jobs sees names, and there
/// is room for few. So a URL loses everything but its path, and the path loses its ids.</remarks>
internal static partial class RowName
{
    private const string Id = ":id";

    // Enough for any host and the start of its path.
    private const int ReadLengthMax = 2048;

    /// <summary>The name of a step. It is masked first, because a shortened URL can keep half a secret.
    /// </summary>
    public static string RowOf(this ToolResults results, string text) => Of(results.Mask.Of(text));

    public static string RowOf(this ToolResults results, string method, string name) =>
        Of(method, results.Mask.Of(name));

    public static string Of(string text)
    {
        text = ErrorText.OneLine(text, ReadLengthMax);
        if (text.AsSpan().ContainsAny('/', '?'))
        {
            text = Query().Replace(text, "");
            var url = Url().Match(text);
            if (url.Success) text = text[..url.Index] + PathOf(text[(url.Index + url.Length)..]);
        }

        return NamedCounts.Fitted(text, JobLimits.NameLengthMax);
    }

    /// <summary>A URL or a path gets the method before it; any other name stays alone.</summary>
    public static string Of(string method, string name) =>
        Of(name == "" || Url().Match(name) is { Success: true, Index: 0 } ? $"{method} {name}" : name);

    private static string PathOf(string rest)
    {
        var end = rest.AsSpan().IndexOfAny('?', '#');
        var path = end < 0 ? rest : rest[..end];
        return path == "" ? "/" : string.Join('/', path.Split('/').Select(SegmentOf));
    }

    private static string SegmentOf(string segment)
    {
        // Some servers keep the session after a semicolon.
        if (segment.IndexOf(';', StringComparison.Ordinal) is >= 0 and var end) segment = segment[..end];
        return IsId(segment) ? Id : segment;
    }

    private static bool IsId(string segment)
    {
        var (digits, numbers, capitals) = (0, 0, 0);
        for (var i = 0; i < segment.Length; i++)
        {
            if (char.IsAsciiLetterUpper(segment[i])) capitals++;
            if (!char.IsAsciiDigit(segment[i])) continue;
            digits++;
            if (i == 0 || !char.IsAsciiDigit(segment[i - 1])) numbers++;
        }

        // Words such as v2 and oauth2 stay. k6 writes ${} for each value in a template of http.url.
        return segment.Length >= 40 || (segment.Length >= 16 && (digits > 0 || capitals * 4 > segment.Length))
            || digits >= 4 || (numbers >= 2 && segment.Length >= 6) || Marked().IsMatch(segment);
    }

    // The start of a word that is a URL, up to its path. The word can also be a path, or lack a scheme.
    [GeneratedRegex(@"(?<![^ ])([a-zA-Z][a-zA-Z0-9+.-]*://[^/?#]*|[^ /:]+:[^ /]*@[^/?#]*|(?=/))")]
    private static partial Regex Url();

    [GeneratedRegex(@"\?[^ ].*")]
    private static partial Regex Query();

    [GeneratedRegex(@"^[0-9]+($|\.)|[-_:=][0-9]+$|@|%40|\$\{\}")]
    private static partial Regex Marked();
}

using System.Collections.Immutable;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.JobFile;

/// <summary>Reads the <c>http</c> block of a workflow.</summary>
internal static class HttpSpecReader
{
    private static readonly ImmutableArray<string> Known =
        ["method", "url", "headers", "body", "expect", "timeout"];

    private static readonly ImmutableArray<string> WellKnownMethods =
        ["GET", "POST", "PUT", "DELETE", "HEAD", "OPTIONS", "PATCH", "TRACE", "QUERY"];

    internal const string HeaderText =
        "a text of printable ASCII characters, blanks and tabs, without line breaks";

    // The client sets these from the body.
    private static readonly ImmutableArray<string> ClientsHeaders = ["Content-Length", "Transfer-Encoding"];

    /// <summary>The block without its timeout's default; null after a fault that leaves nothing of it.
    /// </summary>
    public static (HttpSpec Spec, Duration? Timeout)? Read(JsonValue block, TargetPlaceholder target)
    {
        if (block.Fields(Known) is not { } fields) return null;
        var timeout = fields.Find("timeout")
            ?.Duration(Duration.FromSeconds(JobLimits.RequestTimeoutSecondsMax));
        NoteNullBody(fields);
        if (fields.Find("method") is null)
            fields.Find("body")?.Note("is sent with GET; add method: POST, or method: GET if you mean that");
        var spec = new HttpSpec(
            fields.Find("method") is { } method ? Method(method) : JobDefaults.Method,
            fields.Require("url", "an http or https URL") is { } url ? Url(url, target) : "",
            fields.Find("headers") is { } headers ? Headers(headers, target) : [],
            fields.Find("body") is { } body ? Filled(body, target, JobLimits.BodyLengthMax) : null,
            fields.Find("expect") is { } expect ? Statuses(expect) : [],
            JobDefaults.RequestTimeout);
        return (spec, timeout);
    }

    /// <summary>With other methods, people write null for no body.</summary>
    internal static void NoteNullBody(JsonFields fields)
    {
        if (fields.Find("method") is { } at && at.IsText(out var method)
            && method.Trim().ToUpperInvariant() is "POST" or "PUT" or "PATCH")
            fields.NoteNull("body", RequestReader.ForNull);
    }

    internal static string Method(JsonValue at)
    {
        if (at.Trimmed(JobLimits.MethodLengthMax) is not { } method) return "";
        var upper = method.ToUpperInvariant();
        if (!HttpToken.Is(method))
            at.Refuse($"a method such as {FoundText.Listed(WellKnownMethods)}");
        else if (upper == "CONNECT")
            at.Refuse("another method; a load test cannot open tunnels");
        // The case of any other method is its own (RFC 9110, 9.1).
        return WellKnownMethods.Contains(upper) ? upper : method;
    }

    internal static string Url(JsonValue at, TargetPlaceholder target)
    {
        if (at.Trimmed(JobLimits.UrlLengthMax) is not { } text) return "";
        if (target.Fill(at, text, JobLimits.UrlLengthMax) is not { } url) return "";
        if (UrlSyntax.FaultOf(url) is not { } fault)
        {
            at.UseUrl(url);
            return url;
        }

        var hint = url.Contains("${", StringComparison.Ordinal)
            ? $"; the only placeholder is {TargetPlaceholder.Written}"
            : UrlSyntax.HintFor(text);
        at.Fault($"{fault}: {FoundText.Quoted(url)}{hint}");
        return url;
    }

    private static List<HttpHeader> Headers(JsonValue block, TargetPlaceholder target) =>
        [.. Headers(block, at => HeaderValue(at, target)).Select(h => new HttpHeader(h.Name, h.Value))];

    /// <summary>Headers with their values as <paramref name="read"/> returns them.</summary>
    internal static List<(string Name, T Value)> Headers<T>(JsonValue block, Func<JsonValue, T?> read)
        where T : class
    {
        if (block.AnyFields("an object of header names and their texts") is not { } fields) return [];
        if (fields.InOrder.Count > JobLimits.HeadersMax)
            block.Fault($"has {fields.InOrder.Count} headers; at most {JobLimits.HeadersMax} are allowed");
        var headers = new List<(string Name, T Value)>();
        var names = new SortedSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, value) in fields.InOrder.Take(JobLimits.HeadersMax))
        {
            if (name.Length > JobLimits.HeaderLengthMax || !HttpToken.Is(name))
                value.Fault(
                    $"is not a header name; use letters, digits and {HttpToken.Marks}");
            else if (!names.Add(name))
                value.Fault("appears more than once (letter case does not count); keep one");
            else if (ClientsHeaders.Contains(name, StringComparer.OrdinalIgnoreCase))
                value.Fault("is set from the body; remove it");
            if (read(value) is { } found) headers.Add((name, found));
        }

        return headers;
    }

    private static string? HeaderValue(JsonValue at, TargetPlaceholder target)
    {
        if (Filled(at, target, JobLimits.HeaderLengthMax) is not { } text) return null;
        if (IsInHeader(text)) return text;
        at.Refuse(HeaderText);
        return null;
    }

    internal static bool IsInHeader(string text) => text.All(c => c is (>= ' ' and <= '~') or '\t');

    internal static List<int> Statuses(JsonValue list)
    {
        var statuses = new List<int>();
        foreach (var item in list.Items("statuses from 100 to 599", 0, JobLimits.ExpectMax))
        {
            if (item.Integer(100, 599) is not { } status) continue;
            if (statuses.Contains(status)) item.Fault($"repeats {status}; list each status once");
            statuses.Add(status);
        }

        return statuses;
    }

    private static string? Filled(JsonValue at, TargetPlaceholder target, int lengthMax) =>
        at.Text(lengthMax) is { } text ? target.Fill(at, text, lengthMax) : null;
}

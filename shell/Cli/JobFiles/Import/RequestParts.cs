using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Shell.Load.Generator;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Writes a recorded request as a step that sends the same.</summary>
internal static class RequestParts
{
    private static readonly string[] UsualMethods =
        ["GET", "POST", "PUT", "DELETE", "HEAD", "OPTIONS", "PATCH", "TRACE", "QUERY"];

    /// <summary>A text without placeholders.</summary>
    public static string Literal(string text) => text.Replace("${", "$${", StringComparison.Ordinal);

    public static JsonObject StepOf(RecordedRequest request, ConvertedJob job)
    {
        var step = new JsonObject();
        var method = Literal(RawText.Mended(request.Method.Trim()));
        if (method != "GET" || request.HasBody) step["method"] = method;
        if (Array.Find(UsualMethods, usual => RecordedRequest.Is(usual, method)) is { } sent
            && sent != method)
            job.Note($"{request}: the job sends the method as {sent}");
        var target = RequestRules.EncodedTarget(RawText.Encoded(request.Url.Target, _ => true));
        if (target != request.Url.Target)
            job.Note($"{request}: the job percent-encodes the characters that a URL may not have");
        step["url"] = job.StartOf(request.Url) + target;
        var body = RequestBodies.FieldOf(request, job);
        if (HeadersOf(request, job) is { Count: > 0 } headers) step["headers"] = headers;
        if (body is var (name, value)) step[name] = value;
        return step;
    }

    private static JsonObject HeadersOf(RecordedRequest request, ConvertedJob job)
    {
        var kept = new JsonObject(new JsonNodeOptions { PropertyNameCaseInsensitive = true });
        foreach (var (name, value) in request.Headers)
        {
            var lower = name.ToLowerInvariant();
            // The load generator sends these by itself.
            if (lower == "content-length") continue;
            if (lower == "host" && RecordedRequest.Is(value, request.Url.Authority)) continue;
            if (lower == "transfer-encoding")
                job.Note($"{request}: left out the header {name}; the job sends the body in one piece");
            else if (!HttpToken.Is(name) || value.Any(c => c is (< ' ' or > '~') and not '\t'))
                job.Note($"left out the header {RawText.Shown(name)}; a header of a job can only have "
                    + "printable ASCII characters");
            else if (kept[name] is not { } first)
                kept[name] = lower is "origin" or "referer" ? Linked(value, job) : Literal(value);
            else
            {
                kept[name] = $"{first}{(lower == "cookie" ? "; " : ", ")}{Literal(value)}";
                job.Note($"the header {name} is repeated; the job sends its values in one line");
            }
        }

        return kept;
    }

    // Servers compare these with their own address.
    private static string Linked(string value, ConvertedJob job) =>
        RecordedUrl.Parse(value) is { } url && url.Has(job.TargetHost)
        && value.StartsWith(url.Origin, StringComparison.Ordinal)
        && value[url.Origin.Length..] is "" or ['/', ..]
            ? $"${{TARGET}}{Literal(value[url.Origin.Length..])}"
            : Literal(value);
}

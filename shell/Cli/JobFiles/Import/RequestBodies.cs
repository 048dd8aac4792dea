using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Writes a body as a field of a step. An object is easier to change than a text, so it is chosen
/// where it sends the same bytes.</summary>
internal static partial class RequestBodies
{
    public const string Form = "application/x-www-form-urlencoded";
    public const string Json = "application/json";

    // The job file around it is nested, too.
    private const int DepthMax = 32;

    /// <summary>Null without a body. Removes the header Content-Type if the field implies it.</summary>
    public static (string Name, JsonNode Value)? FieldOf(RecordedRequest request, ConvertedJob job)
    {
        if (request.Parts is not null && MultipartBodies.ListOf(request, job) is { } parts)
            return ("multipart", parts);
        if (request.BodyFile is { } path) return ("bodyFile", job.Use(path));
        if (request.Body is not { } body) return null;
        var (isText, text) = (RawText.IsText(body), RequestParts.Literal(body));
        if (!isText || !job.TryHold(text))
            return ("bodyFile", Save(request, isText ? "is too long for a job file" : "is not UTF-8", job));
        var type = request.Header("Content-Type");
        if (type is null && BodyType.Of(body) is { } added)
            job.Note($"{request}: has no Content-Type; the job sends {added}");
        var (name, implied, value) = type?.Split(';')[0].Trim().ToLowerInvariant() switch
        {
            Json => ("body", Json, JsonOf(text)),
            Form => ("form", Form, FormOf(body)),
            _ => ("body", null, null),
        };
        // Only a text has room for a placeholder in a name.
        if (value is null || IdInName().IsMatch(body)) return ("body", text);
        if (type == implied) request.Headers.RemoveAt(request.Headers.FindIndex(IsType));
        return (name, value);
    }

    /// <summary>As in <c>qty[17]=2</c> and <c>{"17":2}</c>.</summary>
    [GeneratedRegex(
        """(?<=%5B|\w\[)\d{2,}(?=%5D|\][\[=])|(?<=[{,]\s{0,40}")(\d{2,}|[0-9a-f-]{36})(?=" ?:)""")]
    public static partial Regex IdInName();

    private static bool IsType((string Name, string Value) header) =>
        RecordedRequest.Is(header.Name, "Content-Type");

    private static string Save(RecordedRequest request, string reason, ConvertedJob job)
    {
        var name = job.Folder.Add(RawText.Bytes(request.Body));
        job.Note(job.Folder.CanWrite
            ? $"{request}: the body {reason}, so it is in the file {name}"
            : $"{request}: the body {reason}; add --out JOB, and convert writes it into a file");
        return name;
    }

    private static JsonNode? JsonOf(string text)
    {
        try
        {
            var options = new JsonDocumentOptions { MaxDepth = DepthMax, AllowDuplicateProperties = false };
            if (JsonNode.Parse(text, null, options) is not ((JsonObject or JsonArray) and var json))
                return null;
            return json.ToJsonString(YamlWriter.Readable) == text && SurvivesYaml(json) ? json : null;
        }
        // It is not JSON, or has half a character.
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static JsonObject? FormOf(string body)
    {
        var form = new JsonObject();
        foreach (var pair in body.Split('&'))
        {
            if (form.Count == JobLimits.StepPartsMax || pair.Split('=') is not [var first, var second])
                return null;
            var (name, value) = (WebUtility.UrlDecode(first), WebUtility.UrlDecode(second));
            if ($"{WebUtility.UrlEncode(name)}={WebUtility.UrlEncode(value)}" != pair) return null;
            value = RequestParts.Literal(value);
            if (RequestParts.Literal(name) != name || value.Length > JobLimits.VariableLengthMax) return null;
            if (!form.TryAdd(name, value)) return null;
        }

        return SurvivesYaml(form) ? form : null;
    }

    // YAML has its own ways to spell numbers, and a limit for the length of names.
    private static bool SurvivesYaml(JsonNode value)
    {
        var written = new JsonObject { ["value"] = value.DeepClone() };
        var read = JobText.Of("job.yaml", Encoding.UTF8.GetBytes(YamlWriter.Write(written)));
        return read.Fault is null && JsonNode.Parse(read.Json.Span)!.ToJsonString(YamlWriter.Readable)
            == written.ToJsonString(YamlWriter.Readable);
    }
}

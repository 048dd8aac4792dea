using System.Text.Json.Nodes;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Json;

/// <summary>A job file as those get it who do not own the job: its load, its names, and where it
/// goes.</summary>
/// <remarks>A field is masked unless it is listed here, so a new one cannot give a secret away.</remarks>
internal static class MaskedSpec
{
    public static JsonObject Of(JsonObject fields) =>
        new(fields.Select(field => KeyValuePair.Create(field.Key, Of(field.Key, field.Value))));

    private static JsonNode? Of(string name, JsonNode? value) => (name, value) switch
    {
        _ when IsShown(name) => value?.DeepClone(),
        ("url", JsonValue url) => WithoutSecrets(url.GetValue<string>()),
        ("workflows" or "steps" or "before" or "after" or "files", JsonArray items) =>
            new JsonArray([.. items.Select(item => Of(item!.AsObject()))]),
        ("http" or "webSocket" or "exec" or "tool", JsonObject block) => Of(block),
        ("headers" or "form" or "auth" or "variables" or "check" or "extract", JsonObject named) =>
            new JsonObject(named.Select(one => KeyValuePair.Create(one.Key, (JsonNode?)JobMask.Text))),
        (not "body", JsonArray items) => items.Count == 0 ? [] : new JsonArray((JsonNode)JobMask.Text),
        _ => JobMask.Text,
    };

    // Not the SHA-256 of a file: whoever knows it can use the file in a job of their own.
    private static bool IsShown(string name) => name is "name" or "datacenters" or "retryBudget"
        or "retryBudgetPerWorkflow" or "bestEffort" or "maxWait" or "slo" or "thresholds" or "data"
        or "failureSamples" or "bytes" or "kind" or "cores" or "workers" or "duration" or "timeout" or "vus"
        or "ramp" or "rate" or "stages" or "maxVus" or "warmUp" or "dependsOn" or "pause" or "budget"
        or "method" or "expect" or "redirects" or "version" or "tls" or "think" or "repeat" or "bodyFile"
        or "script" or "results" or "stopWithoutGate" or "onRetry" or "maxMissingLoad" or "firstRun";

    /// <summary>The URL without user, password and query.</summary>
    private static string WithoutSecrets(string url)
    {
        var query = url.AsSpan().IndexOfAny('?', '#');
        var plain = query < 0 ? url : $"{url[..(query + 1)]}{JobMask.Text}";
        var host = plain.IndexOf("://", StringComparison.Ordinal) is >= 0 and var scheme ? scheme + 3 : 0;
        var path = plain.IndexOf('/', host);
        var user = plain.AsSpan(0, path < 0 ? plain.Length : path).LastIndexOf('@');
        return user < host ? plain : $"{plain[..host]}{JobMask.Text}{plain[user..]}";
    }
}

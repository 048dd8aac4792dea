using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>A job file as those get it who do not own the job: its load, its names, and where it
/// goes.</summary>
internal static class MaskedSpec
{
    public static JsonNode Of(JsonNode job) => Of(job, JobSpecReader.Shape);

    private static JsonNode Of(JsonNode? value, JobFileShape shape) => (shape.Declared.Seen, value) switch
    {
        (Seen.ByAll, JsonObject fields) =>
            Each(fields, name => Of(fields[name], shape.Field(name)!.Value)),
        (Seen.ByAll, JsonArray items) => new JsonArray([.. items.Select(item => Of(item, shape.Each))]),
        (Seen.ByAll, JsonValue plain) =>
            shape.Has(Forms.Url) ? WithoutSecrets(plain.GetValue<string>()) : plain.DeepClone(),
        (_, JsonObject named) when shape.Has(Forms.Map) => Each(named, _ => JobMask.Text),
        (_, JsonArray items) when shape.Has(Forms.List) =>
            items.Count == 0 ? [] : new JsonArray((JsonNode)JobMask.Text),
        _ => JobMask.Text,
    };

    private static JsonObject Each(JsonObject fields, Func<string, JsonNode?> valueOf) =>
        new(fields.Select(field => KeyValuePair.Create(field.Key, valueOf(field.Key))));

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

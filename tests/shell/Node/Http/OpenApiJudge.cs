using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Tests.Shell.Docs;
using Json.Schema;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

/// <summary>Holds every response of a client against the OpenAPI document of the manual.</summary>
internal sealed class OpenApiJudge(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private static readonly ConcurrentDictionary<string, JsonSchema> Schemas = new();

    private static readonly JsonElement Document = JsonElement.Parse(Manual.TextOf("openapi.json")
        .Replace("#/components/schemas/", "#/$defs/", StringComparison.Ordinal));

    public static IEnumerable<(string Pattern, string Method, JsonElement Operation)> Operations =>
        from path in Document.GetProperty("paths").EnumerateObject()
        from method in path.Value.EnumerateObject()
        select (path.Name, method.Name.ToUpperInvariant(), method.Value);

    /// <summary>The operations that had a success.</summary>
    public ConcurrentBag<string> Seen { get; } = [];

    /// <summary>Where a body differs from a schema. Unlike for clients, an unknown field is a fault.
    /// </summary>
    public static List<string> FaultsOf(string body, string schema)
    {
        var options =
            new EvaluationOptions { OutputFormat = OutputFormat.List, RequireFormatValidation = true };
        var result = Schemas.GetOrAdd(schema, Strict).Evaluate(JsonElement.Parse(body), options);
        return result.IsValid ? [] :
        [
            .. from part in result.Details!.Prepend(result)
               from error in part.Errors ?? []
               select $"{part.InstanceLocation}: {error.Value}",
        ];
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        var (pattern, _, operation) = Operations.FirstOrDefault(one => one.Method == request.Method.Method
            && Regex.IsMatch(
                request.RequestUri!.AbsolutePath, $"^{Regex.Replace(one.Pattern, "{.*}", "[^/]+")}$"));
        // The web server itself refuses some requests, without a body.
        if (pattern is null || response.Content.Headers.ContentType?.MediaType is not { } type)
            return response;
        var declared = response.IsSuccessStatusCode
            ? operation.GetProperty("responses").GetProperty($"{(int)response.StatusCode}")
            : Document.GetProperty("components").GetProperty("responses").GetProperty("Problem");
        var schema = declared.GetProperty("content").GetProperty(type).GetProperty("schema");
        if (response.IsSuccessStatusCode) Seen.Add($"{request.Method} {pattern}");
        if (!type.EndsWith("json", StringComparison.Ordinal)) return response;
        var faults = FaultsOf(await response.Content.ReadAsStringAsync(cancellationToken), $"{schema}");
        Assert.True(faults is [], $"{request.Method} {pattern}: {string.Join('\n', faults)}");
        return response;
    }

    private static JsonSchema Strict(string schema)
    {
        var named = JsonObject.Create(Document.GetProperty("components").GetProperty("schemas"))!;
        foreach (var (_, one) in named) one!["additionalProperties"] = false;
        var whole = JsonNode.Parse(schema)!;
        whole["$defs"] = named;
        return JsonSchema.FromText(
            whole.ToJsonString(), new() { Dialect = Dialect.Draft202012, SchemaRegistry = new() });
    }
}

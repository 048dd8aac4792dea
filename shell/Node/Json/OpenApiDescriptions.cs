using System.Diagnostics;
using System.Text.Json.Nodes;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>Adds the texts of <c>OpenApiDescriptions.json</c> to OpenAPI's schemas.</summary>
/// <remarks>In that file, a key names one or more fields, and the empty key the schema itself. A text is a
/// string, or a list of lines.</remarks>
internal static class OpenApiDescriptions
{
    public static JsonObject AddTo(JsonObject schemas)
    {
        using var file = typeof(OpenApiDescriptions).Assembly.GetManifestResourceStream("descriptions.json")!;
        foreach (var (name, texts) in JsonNode.Parse(file)!.AsObject())
        {
            if (schemas[name] is { } schema) Describe(schema, texts!.AsObject());
        }

        return schemas;
    }

    private static void Describe(JsonNode schema, JsonObject texts)
    {
        foreach (var (fields, text) in texts)
        {
            var description = text is JsonArray lines ? string.Join('\n', lines) : $"{text}";
            foreach (var field in fields.Split(", "))
            {
                var described = (field == "" ? schema : schema["properties"]![field])
                    ?? throw new UnreachableException($"{schema.GetPropertyName()} has no field {field}");
                described["description"] = description;
            }
        }
    }
}

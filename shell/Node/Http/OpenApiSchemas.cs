using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Makes OpenAPI's schemas from what the serializer knows of each type.</summary>
internal sealed class OpenApiSchemas
{
    private static readonly Dictionary<Type, (string Type, string? Format)> Scalars = new()
    {
        [typeof(string)] = ("string", null),
        [typeof(bool)] = ("boolean", null),
        [typeof(int)] = ("integer", "int32"),
        [typeof(long)] = ("integer", "int64"),
        [typeof(decimal)] = ("number", "double"),
        [typeof(double)] = ("number", "double"),
        [typeof(float)] = ("number", "float"),
        [typeof(JobId)] = ("string", null),
        [typeof(Duration)] = ("string", null),
        [typeof(WallTime)] = ("string", "date-time"),
    };

    private readonly Dictionary<Type, JsonObject> _named = [];

    public static JsonObject AnyObject() => new() { ["type"] = "object", ["additionalProperties"] = true };

    /// <summary>The objects and enums that the schemas refer to.</summary>
    public JsonObject Named() => new(_named
        .Select(one => KeyValuePair.Create(NameOf(one.Key), (JsonNode?)one.Value))
        .OrderBy(one => one.Key, StringComparer.Ordinal));

    public JsonObject Of(JsonTypeInfo json)
    {
        if (Scalars.TryGetValue(json.Type, out var scalar))
            return scalar.Format is null
                ? new() { ["type"] = scalar.Type }
                : new() { ["type"] = scalar.Type, ["format"] = scalar.Format };
        if (json.Type == typeof(JsonElement)) return AnyObject();
        if (json.ElementType is { } element)
        {
            var each = Of(element, json.Options, isNullable: Nullable.GetUnderlyingType(element) is not null);
            return json.Kind == JsonTypeInfoKind.Dictionary
                ? new() { ["type"] = "object", ["additionalProperties"] = each }
                : new() { ["type"] = "array", ["items"] = each };
        }

        // A type can hold itself, so it is known before it is described.
        if (_named.TryAdd(json.Type, [])) _named[json.Type] = Describe(json);
        return new() { ["$ref"] = $"#/components/schemas/{NameOf(json.Type)}" };
    }

    // Generated clients have classes of these names. 'File' would hide that of most languages.
    private static string NameOf(Type type) => type.Name == nameof(Json.FileJson)
        ? "StoredFile"
        : type.Name.Replace("Json", "", StringComparison.Ordinal);

    private JsonObject Of(Type type, JsonSerializerOptions options, bool isNullable)
    {
        var json = options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
        var schema = Of(json);
        if (!isNullable) return schema;
        if (schema["type"] is not { } own)
            return new() { ["oneOf"] = new JsonArray(new JsonObject { ["type"] = "null" }, schema) };
        schema["type"] = new JsonArray(own.DeepClone(), "null");
        return schema;
    }

    private JsonObject Describe(JsonTypeInfo json)
    {
        if (json.Type.IsEnum)
            return new() { ["type"] = "string", ["enum"] = json.GetJsonSchemaAsNode()["enum"]!.DeepClone() };
        if (json.Kind != JsonTypeInfoKind.Object) throw new UnreachableException($"unhandled {json.Type}");
        var (properties, required) = (new JsonObject(), new JsonArray());
        foreach (var field in json.Properties.Where(field => field.Get is not null))
        {
            properties[field.Name] = Of(field.PropertyType, json.Options, field.IsGetNullable);
            if (field is { IsRequired: true, ShouldSerialize: null }) required.Add((JsonNode)field.Name);
        }

        var schema = new JsonObject { ["type"] = "object", ["properties"] = properties };
        if (required.Count > 0) schema["required"] = required;
        return schema;
    }
}

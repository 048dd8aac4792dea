using System.Collections;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Hyperscale.Det.Testing;

/// <summary>The value of a field that takes several kinds: a string, a number, a boolean, a time, a list or
/// any JSON. Assign a plain value, or use <see cref="List"/> or <see cref="Json"/>.</summary>
public sealed class JobValue
{
    private static readonly JsonSerializerOptions Readable = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly JsonNode? _json;

    private JobValue(object? value) => _json = ToJson(value);

    /// <summary>A string, which can have placeholders.</summary>
    public static implicit operator JobValue(string value) => new(value);

    /// <summary>True or false.</summary>
    public static implicit operator JobValue(bool value) => new(value);

    /// <summary>A whole number.</summary>
    public static implicit operator JobValue(long value) => new(value);

    /// <summary>A number.</summary>
    public static implicit operator JobValue(double value) => new(value);

    /// <summary>A number with all its digits.</summary>
    public static implicit operator JobValue(decimal value) => new(value);

    /// <summary>A duration.</summary>
    public static implicit operator JobValue(TimeSpan value) => new(value);

    /// <summary>A list of values.</summary>
    public static JobValue List(params IEnumerable<JobValue> items) => new(items);

    /// <summary>Any object as JSON. Its strings can have placeholders.</summary>
    /// <param name="options">By default those of ASP.NET, which writes names in camel case.</param>
    public static JobValue Json(object? value, JsonSerializerOptions? options = null) =>
        new(JsonSerializer.SerializeToNode(value, options ?? JsonSerializerOptions.Web));

    /// <summary>The value as JSON.</summary>
    public override string ToString() => TextOf(_json);

    internal static string TextOf(JsonNode? json) => json?.ToJsonString(Readable) ?? "null";

    internal static JsonNode? ToJson(object? value) => value switch
    {
        null => null,
        JsonNode json => json,
        JobValue other => other._json?.DeepClone(),
        JobPart part => part.ToJson(),
        string text => text,
        TimeSpan time => FormattableString.Invariant($"{(decimal)time.Ticks / TimeSpan.TicksPerSecond}s"),
        IDictionary map => new JsonObject(
            map.Keys.Cast<string>().Select(name => KeyValuePair.Create(name, ToJson(map[name])))),
        IEnumerable items => new JsonArray([.. items.Cast<object?>().Select(ToJson)]),
        _ => JsonSerializer.SerializeToNode(value),
    };
}

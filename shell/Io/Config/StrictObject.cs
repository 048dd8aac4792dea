using System.Text.Json;
using System.Text.Json.Nodes;

namespace Hyperscale.Det.Shell.Io.Config;

/// <summary>The fields of one JSON object: each is taken by name, <see cref="Done"/> reports the rest, and
/// every fault is collected with its path.</summary>
/// <remarks>The reader of job files takes null for an absent field. Here that would turn a guard off without
/// a word, as in <c>"allowedTargets": null</c>.</remarks>
internal sealed class StrictObject
{
    private readonly SortedDictionary<string, JsonElement> _fields = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _known = new(StringComparer.Ordinal);
    private readonly List<string> _faults;
    private readonly string _path;

    private StrictObject(List<string> faults, string path)
    {
        _faults = faults;
        _path = path;
    }

    /// <summary>Takes an object apart; null, with a fault, when the value is none.</summary>
    public static StrictObject? Open(JsonElement element, string path, List<string> faults)
    {
        if (element.ValueKind != JsonValueKind.Object)
        {
            faults.Add($"{path}: is {Describe(element)}; an object is needed");
            return null;
        }

        var opened = new StrictObject(faults, path);
        foreach (var property in element.EnumerateObject()) opened._fields.Add(property.Name, property.Value);
        return opened;
    }

    public string PathOf(string name) => $"{_path}.{name}";

    public void Fault(string name, string what) => _faults.Add($"{PathOf(name)}: {what}");

    /// <summary>A field without taking it; undefined if it is absent.</summary>
    public JsonElement Peek(string name) => _fields.GetValueOrDefault(name);

    /// <summary>A field that may be absent.</summary>
    public JsonElement? Take(string name)
    {
        _known.Add(name);
        return _fields.Remove(name, out var value) ? value : null;
    }

    /// <summary>A text; empty, with a fault where it is required, when it is absent or ill-typed.</summary>
    public string Text(string name, bool isRequired, string needed)
    {
        var value = Take(name);
        if (value is { ValueKind: JsonValueKind.String } text && text.GetString() is { Length: > 0 } result)
            return result;
        if (value is not null) Fault(name, $"is {Describe(value.Value)}; {needed} is needed");
        else if (isRequired) Fault(name, $"is missing; {needed} is needed");
        return "";
    }

    public int Integer(string name, int min, int max, int? absent)
    {
        var value = Take(name);
        if (value is null && absent is not null) return absent.Value;
        if (value is { ValueKind: JsonValueKind.Number } number && number.TryGetInt32(out var result)
            && result >= min && result <= max)
            return result;
        var found = value is null ? "missing" : Describe(value.Value);
        Fault(name, $"is {found}; a whole number from {min} to {max} is needed");
        return min;
    }

    /// <summary>False if it is absent.</summary>
    public bool Flag(string name)
    {
        var value = Take(name);
        if (value is { ValueKind: not (JsonValueKind.True or JsonValueKind.False) } other)
            Fault(name, $"is {Describe(other)}; true or false is needed");
        return value?.ValueKind == JsonValueKind.True;
    }

    /// <summary>A list's elements with their paths; none, with a fault, when it is absent, empty or no list.
    /// </summary>
    public IReadOnlyList<(string Path, JsonElement Element)> List(string name, string needed)
    {
        var value = Take(name);
        if (value is { ValueKind: JsonValueKind.Array } list && list.GetArrayLength() > 0)
            return [.. list.EnumerateArray().Select((element, i) => ($"{PathOf(name)}[{i}]", element))];
        Fault(name, $"is {(value is null ? "missing" : Describe(value.Value))}; {needed} is needed");
        return [];
    }

    /// <summary>The members of an object whose names the user chooses, in their order.</summary>
    public IReadOnlyList<(string Name, string Path, JsonElement Element)> Named(
        string name, bool isRequired, string needed)
    {
        var value = Take(name);
        if (value is { ValueKind: JsonValueKind.Object } named)
            return [.. named.EnumerateObject().Select(m => (m.Name, $"{PathOf(name)}.{m.Name}", m.Value))];
        if (isRequired || value is { ValueKind: not JsonValueKind.Null })
            Fault(name, $"is {(value is null ? "missing" : Describe(value.Value))}; write {needed}");
        return [];
    }

    /// <summary>A list of texts, which may be empty; null when it is absent, or ill-typed, with a
    /// fault.</summary>
    public IReadOnlyList<string>? Texts(string name, string needed)
    {
        if (Take(name) is not { } value) return null;
        if (value.ValueKind == JsonValueKind.Array
            && value.EnumerateArray().All(item => item.ValueKind == JsonValueKind.String))
            return [.. value.EnumerateArray().Select(item => item.GetString()!)];
        Fault(name, $"is {Describe(value)}; {needed} is needed");
        return null;
    }

    /// <summary>Takes all fields that are left, for an object whose fields another reader checks.</summary>
    public JsonObject TakeRest()
    {
        var rest = new JsonObject();
        foreach (var (name, value) in _fields) rest[name] = NodeOf(value);
        _fields.Clear();
        return rest;
    }

    /// <summary>A copy of a value that can be changed, and that outlives its document.</summary>
    public static JsonNode? NodeOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => JsonObject.Create(value.Clone()),
        JsonValueKind.Array => JsonArray.Create(value.Clone()),
        JsonValueKind.Undefined or JsonValueKind.Null => null,
        JsonValueKind.String or JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False =>
            JsonValue.Create(value.Clone()),
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {value.ValueKind}"),
    };

    /// <summary>Ends the object: what nobody took is unknown.</summary>
    public void Done()
    {
        foreach (var name in _fields.Keys)
            Fault(name, $"is unknown; allowed here: {string.Join(", ", _known)}");
    }

    private static string Describe(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => element.GetArrayLength() == 0 ? "an empty list" : "a list",
        JsonValueKind.String => $"the string '{element.GetString()}'",
        JsonValueKind.Number => $"the number {element.GetRawText()}",
        JsonValueKind.True => "true",
        JsonValueKind.False => "false",
        JsonValueKind.Null => "null",
        JsonValueKind.Undefined => "nothing",
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {element.ValueKind}"),
    };
}

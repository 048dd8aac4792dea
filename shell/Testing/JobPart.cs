using System.Collections;
using System.Text.Json.Nodes;

namespace Hyperscale.Det.Testing;

/// <summary>An object of a job file. It has only the fields that you set.</summary>
public abstract class JobPart
{
    private readonly OrderedDictionary<string, object?> _fields = [];

    private protected JobPart() { }

    /// <summary>A string or another value that stands for the whole object.</summary>
    private protected JobValue? ShortForm { get; init; }

    /// <summary>The object as the JSON of a job file.</summary>
    public sealed override string ToString() => JobValue.TextOf(ToJson());

    internal JsonNode? ToJson()
    {
        // Reading a map makes it, so an empty one was not asked for.
        var fields = _fields.Where(field => field.Value is not IDictionary { Count: 0 });
        return JobValue.ToJson((object?)ShortForm ?? fields.ToDictionary(field => field.Key, Round));

        // A rate has three decimals. A tiny one would change too much, so it is left to be refused.
        static object? Round(KeyValuePair<string, object?> field) =>
            field is ("rate", double rate and >= 0.01) ? Math.Round(rate, 3) : field.Value;
    }

    private protected T Get<T>(string name) => (T)_fields.GetValueOrDefault(name)!;

    private protected Dictionary<string, T> Map<T>(string name) =>
        (Dictionary<string, T>)(_fields.GetValueOrDefault(name) ?? Set(name, new Dictionary<string, T>()))!;

    private protected object? Set(string name, object? value) => ShortForm is null
        ? _fields[name] = value
        : throw new InvalidOperationException(
            $"{ShortForm} is a short form, and has no '{name}'; use new {GetType().Name} {{ ... }}");
}

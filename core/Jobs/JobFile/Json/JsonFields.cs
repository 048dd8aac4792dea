using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>The fields of a JSON object. Null counts as absent.</summary>
internal sealed class JsonFields
{
    private readonly SortedMap<string, JsonValue> _fields = [];
    private readonly List<(string Name, JsonValue Value)> _inOrder = [];
    private readonly string _path;
    private readonly JobFileFindings _findings;
    private readonly JobFileShape? _shape;

    public JsonFields(
        JsonElement element, string path, JobFileFindings findings, JobFileShape? shape = null)
    {
        (_path, _findings, _shape) = (path, findings, shape);
        foreach (var property in element.EnumerateObject())
        {
            if (NameOf(property) is not { } name)
            {
                findings.Fault(path, "has a field whose name is invalid Unicode; correct it");
                continue;
            }

            var own = PathOf(path, name);
            findings.Unfilled.ReadName(own, name);
            var value = new JsonValue(property.Value, own, findings, shape?.Field(name));
            if (_fields.TryAdd(name, value)) _inOrder.Add((name, value));
            else value.Fault("appears more than once; keep one");
        }
    }

    /// <summary>All fields, in the order of the file.</summary>
    public IReadOnlyList<(string Name, JsonValue Value)> InOrder => _inOrder;

    /// <summary>The field, unless it is absent or null.</summary>
    public JsonValue? Find(string name) =>
        _fields.TryGetValue(name, out var value) && !value.IsNull ? value : null;

    /// <summary>The field if it is null, for places where people can mean that as a value.</summary>
    public JsonValue? FindNull(string name) =>
        _fields.TryGetValue(name, out var value) && value.IsNull ? value : null;

    /// <summary>Notes that the field is null, if it is.</summary>
    public void NoteNull(string name, string advice) =>
        FindNull(name)?.Note($"is null, so it counts as left out; {advice}");

    /// <summary>The field. Reports a fault if it is absent.</summary>
    /// <param name="needed">For a field that only some jobs need.</param>
    public JsonValue? Require(string name, string? needed = null)
    {
        if (Find(name) is { } found) return found;
        needed ??= _shape?.Field(name)?.Declared.Required;
        _findings.Fault(PathOf(_path, name), $"is missing; add {needed}");
        return null;
    }

    /// <summary>The block with the values of all its plain fields.</summary>
    public T Plain<T>(T block)
        where T : IJobBlock<T>
    {
        foreach (var (index, field) in block.Fields.Own.Index())
        {
            if (!field.IsPlain) continue;
            var at = field.Required is null ? Find(field.Name) : Require(field.Name);
            block = block.WithValue(index, at?.Plain());
        }

        return block;
    }

    /// <summary>Numbers and durations that are read from now on can use these.</summary>
    public void Offer(JobValues values) => _findings.Values = values;

    public void Fault(string message) => _findings.Fault(_path, message);

    public void Note(string message) => _findings.Note(_path, message);

    /// <summary>Reports the fields that are not declared. Nobody finds them afterwards.</summary>
    public void RefuseUnknown(ReadOnlySpan<(string Home, DeclaredFields Fields)> homes)
    {
        var shape = _shape!.Value;
        foreach (var (name, value) in _inOrder)
        {
            var declared = shape.Field(name)?.Declared;
            if (declared is { IsOnlyOfClients: false }
                && (!declared.IsInternal || _findings.IsStored)) continue;
            _fields.Remove(name);
            if (_findings.IsFull || IsForEditors(name)) continue;
            if (declared is { IsOnlyOfClients: true })
            {
                if (!value.IsNull)
                    value.Unreadable(name == "with"
                        ? "needs flow, in a job that the command hyperscale reads"
                        : "is read only by the command hyperscale; for the API, write the job out");
                continue;
            }

            var known = shape.Fields.Select(field => field.Name).ToList();
            value.Unreadable(HomeOf(name, homes) is { } home
                ? $"belongs to {home}; move it there"
                : $"is an unknown field; use one of {FoundText.Listed(known)}"
                    + NearestName.Hint(name, known));
        }

        _inOrder.RemoveAll(field => !_fields.ContainsKey(field.Name));
    }

    private static string? HomeOf(string name, ReadOnlySpan<(string Home, DeclaredFields Fields)> homes)
    {
        foreach (var (home, fields) in homes)
            if (fields.Has(name)) return home;
        return null;
    }

    private bool IsForEditors(string name) => name == "$schema" && _path == "$";

    internal static string PathOf(string path, string name)
    {
        var isPlain = name.Length is > 0 and <= 40
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_')
            && !char.IsAsciiDigit(name[0]);
        if (isPlain) return $"{path}.{name}";
        return $"{path}['{FoundText.Shown(name).Replace("'", "\\'", StringComparison.Ordinal)}']";
    }

    private static string? NameOf(JsonProperty property)
    {
        try
        {
            return property.Name;
        }
        // A lone surrogate is valid JSON but not valid text.
        catch (InvalidOperationException)
        {
            return null;
        }
    }
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>Lays one object over another. The upper one wins, and its null removes a field.</summary>
internal static class Overlay
{
    /// <param name="mergeField">For a name that both have. Without it, the upper value replaces the lower.
    /// </param>
    public static JobNode Merge(
        JobNode lower, JobNode upper, Func<string, JobNode, JobNode, JobNode>? mergeField = null,
        bool ignoresCase = false)
    {
        if (lower is not JobNode.Map || upper is not JobNode.Map) return upper;

        var replaced = new SortedKeys<string>(upper.Fields.Select(KeyOf));
        var below = new SortedMap<string, JobNode>();
        foreach (var field in lower.Fields) below[KeyOf(field)] = field.Value;

        var fields = lower.Fields.Where(field => !replaced.Contains(KeyOf(field))).ToList();
        foreach (var field in upper.Fields)
        {
            if (!below.TryGetValue(KeyOf(field), out var old)) fields.Add(field);
            else if (!field.Value.IsNull)
                fields.Add(
                    field with { Value = mergeField?.Invoke(field.Name, old, field.Value) ?? field.Value });
        }

        return new JobNode.Map(fields, upper.Place);

        string KeyOf(NodeField field) => ignoresCase ? field.Name.ToUpperInvariant() : field.Name;
    }

    /// <summary>For the fields of requests. Headers are merged by name.</summary>
    public static JobNode MergeHttp(JobNode lower, JobNode upper)
    {
        // Both fields make the same header.
        if (upper["auth"] is not null) lower = WithoutHeader(lower, "Authorization");
        if (upper["headers"]?.Fields.Any(header => IsHeader(header, "Authorization")) == true)
            lower = lower.With("auth", null);
        if ((upper["form"] ?? upper["multipart"]) is not null) lower = WithoutHeader(lower, "Content-Type");

        return Merge(
            lower, upper, (name, shared, own) =>
                name == "headers" ? Merge(shared, own, ignoresCase: true) : own);
    }

    private static JobNode WithoutHeader(JobNode request, string name) =>
        request.Change("headers", headers => headers.KeepFields(header => !IsHeader(header, name)));

    private static bool IsHeader(NodeField header, string name) =>
        header.Name.Equals(name, StringComparison.OrdinalIgnoreCase);
}

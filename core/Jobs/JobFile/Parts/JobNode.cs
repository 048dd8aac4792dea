using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>Where the user has written a value.</summary>
/// <param name="File">Its path from the job's folder; empty for the job file.</param>
/// <param name="Path">A JSON path in that file.</param>
public sealed record JobPlace(string File, string Path)
{
    /// <summary>The step that calls its flow; null outside of flows.</summary>
    public JobPlace? Caller { get; init; }
}

internal readonly record struct NodeField(string Name, JobNode Value);

/// <summary>A value of a job that is being put together.</summary>
internal abstract record JobNode(JobPlace Place)
{
    /// <summary>Empty unless it is a list.</summary>
    public IReadOnlyList<JobNode> Items => (this as List)?.Values ?? [];

    /// <summary>Empty unless it is an object. A name can be there twice, which the reader refuses.</summary>
    public IReadOnlyList<NodeField> Fields => (this as Map)?.Values ?? [];

    /// <summary>A string, a number or a boolean as text; null for other values.</summary>
    public string? Scalar => (this as Text)?.Value ?? (IsNull ? null : (this as Literal)?.Json);

    public bool IsNull => this is Literal { Json: "null" };

    /// <summary>Null if the field is absent or null.</summary>
    public JobNode? this[string name] =>
        Fields.FirstOrDefault(field => field.Name == name).Value is { IsNull: false } value ? value : null;

    /// <summary>Null if it is no JSON, or has a lone surrogate.</summary>
    public static JobNode? Parse(ReadOnlyMemory<byte> json, string file, out string fault)
    {
        using var document = JsonText.Parse(json, out fault);
        try
        {
            return document is null ? null : Read(document.RootElement, new JobPlace(file, "$"));
        }
        catch (InvalidOperationException)
        {
            fault = "has a string that is invalid Unicode; correct it";
            return null;
        }
    }

    public byte[] ToJson()
    {
        var buffer = new ArrayBufferWriter<byte>();
        var asWritten = new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        using (var writer = new Utf8JsonWriter(buffer, asWritten)) WriteTo(writer);
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>The object with this field in place of the old one; null removes it.</summary>
    public JobNode With(string name, JobNode? value)
    {
        if (this is not Map) return this;
        if (value is null) return KeepFields(field => field.Name != name);

        return Fields.Any(field => field.Name == name)
            ? ChangeFields(field => field.Name == name ? value : field.Value)
            : new Map([.. Fields, new(name, value)], Place);
    }

    /// <summary>The object with a changed field, if it has that field.</summary>
    public JobNode Change(string name, Func<JobNode, JobNode> change) =>
        ChangeFields(field => field.Name == name ? change(field.Value) : field.Value);

    public JobNode ChangeFields(Func<NodeField, JobNode> change) => this is Map
        ? new Map([.. Fields.Select(field => field with { Value = change(field) })], Place)
        : this;

    public JobNode KeepFields(Func<NodeField, bool> isKept) =>
        this is Map ? new Map([.. Fields.Where(isKept)], Place) : this;

    public JobNode KeepItems(Func<JobNode, bool> isKept) =>
        this is List ? new List([.. Items.Where(isKept)], Place) : this;

    public JobNode ChangeItems(Func<JobNode, JobNode> change) =>
        this is List ? new List([.. Items.Select(change)], Place) : this;

    /// <summary>The list of steps with each changed, in the order in which a user comes to them.</summary>
    public JobNode ChangeSteps(Func<JobNode, JobNode> change) => ChangeItems(step => change(step)
        .Change("steps", steps => steps.ChangeSteps(change))
        .Change("choose", lists => lists.ChangeItems(
            list => list.Change("steps", steps => steps.ChangeSteps(change)))));

    /// <summary>It and all values within it.</summary>
    public List<JobNode> ListAll()
    {
        List<JobNode> all = [this];
        for (var i = 0; i < all.Count; i++)
            all.AddRange(all[i].Items.Concat(all[i].Fields.Select(field => field.Value)));
        return all;
    }

    private static JobNode Read(JsonElement value, JobPlace place)
    {
        if (value.ValueKind == JsonValueKind.String) return new Text(value.GetString() ?? "", place);
        if (value.ValueKind == JsonValueKind.Array)
        {
            var items = value.EnumerateArray()
                .Select((item, index) => Read(item, place with { Path = $"{place.Path}[{index}]" }));
            return new List([.. items], place);
        }

        if (value.ValueKind != JsonValueKind.Object) return new Literal(value.GetRawText(), place);

        var fields = value.EnumerateObject().Select(field => new NodeField(
            field.Name, Read(field.Value, place with { Path = JsonFields.PathOf(place.Path, field.Name) })));
        return new Map([.. fields], place);
    }

    private void WriteTo(Utf8JsonWriter writer)
    {
        switch (this)
        {
            case Text text:
                writer.WriteStringValue(text.Value);
                break;
            case Literal literal:
                writer.WriteRawValue(literal.Json);
                break;
            case List:
                writer.WriteStartArray();
                foreach (var item in Items) item.WriteTo(writer);
                writer.WriteEndArray();
                break;
            default:
                writer.WriteStartObject();
                foreach (var (name, value) in Fields)
                {
                    writer.WritePropertyName(name);
                    value.WriteTo(writer);
                }

                writer.WriteEndObject();
                break;
        }
    }

    public sealed record Text(string Value, JobPlace Place) : JobNode(Place);

    /// <summary>A number, a boolean or null.</summary>
    public sealed record Literal(string Json, JobPlace Place) : JobNode(Place);

    public sealed record List(IReadOnlyList<JobNode> Values, JobPlace Place) : JobNode(Place);

    public sealed record Map(IReadOnlyList<NodeField> Values, JobPlace Place) : JobNode(Place);
}

using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.JobFile;
using Hyperscale.Det.JobFile.Json;

namespace Hyperscale.Det.Shell.JobFiles;

/// <summary>Writes the JSON schema of job files, by which editors complete and check them.</summary>
/// <remarks>It allows what the reader of job files allows, except for odd spellings such as numbers in
/// quotes. What depends on several fields is left to the reader.</remarks>
internal sealed class JobSchema(Utf8JsonWriter json)
{
    // Draft 7 is what most editors know.
    private const string Draft = "http://json-schema.org/draft-07/schema#";

    // As long as a text may be a duration, the reader says what is wrong with it.
    private const string DurationPattern = "^\\s*[0-9.][0-9.a-zA-Z ]*$";

    public static string Write()
    {
        var buffer = new ArrayBufferWriter<byte>();
        var readable = new JsonWriterOptions
        {
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            Indented = true,
            NewLine = "\n",
        };
        using (var json = new Utf8JsonWriter(buffer, readable))
        {
            json.WriteStartObject();
            json.WriteString("$schema", Draft);
            json.WriteString("title", "A job of Hyperscale.Det");
            var (schema, job) = (new JobSchema(json), EveryField.Shape());
            schema.WriteValue(job, "", isRequired: true);
            json.WriteStartObject("definitions");
            json.WriteStartObject("step");
            schema.WriteValue(job.Step, "steps", isRequired: true);
            json.WriteEndObject();
            json.WriteEndObject();
            json.WriteEndObject();
        }

        return $"{Encoding.UTF8.GetString(buffer.WrittenSpan)}\n";
    }

    // Keywords for one type say nothing of the others, so a value of several types needs no alternatives.
    private void WriteValue(JobFileShape shape, string place, bool isRequired)
    {
        if (shape.Choices.Count > 0) WriteChoices(shape.Choices, isRequired);
        else WriteTypes(TypesOf(shape.Types), isRequired);
        if (shape.Types.HasFlag(JobFileTypes.Duration)) json.WriteString("pattern", DurationPattern);
        WriteRange(shape.RangeOf(JobFileTypes.Whole), "minimum", "maximum");
        WriteRange(shape.RangeOf(JobFileTypes.Number), "minimum", "maximum");
        if (shape.Choices.Count == 0) WriteRange(shape.RangeOf(JobFileTypes.Text), null, "maxLength");
        if (shape.Types.HasFlag(JobFileTypes.List))
        {
            WriteRange(shape.RangeOf(JobFileTypes.List), "minItems", "maxItems");
            json.WriteStartObject("items");
            if (shape.Each == shape.Step) json.WriteString("$ref", "#/definitions/step");
            else WriteValue(shape.Each!, place, isRequired: true);
            json.WriteEndObject();
        }

        if (shape.Types.HasFlag(JobFileTypes.Object)) WriteFields(shape, place);
    }

    private void WriteFields(JobFileShape shape, string place)
    {
        if (shape.Known.Count == 0)
        {
            json.WriteStartObject("additionalProperties");
            WriteValue(shape.Each!, place, isRequired: true);
            json.WriteEndObject();
            return;
        }

        json.WriteStartObject("properties");
        if (place == "")
        {
            json.WriteStartObject("$schema");
            json.WriteString("type", "string");
            json.WriteEndObject();
        }

        foreach (var name in shape.Known)
        {
            json.WriteStartObject(name);
            if (FieldTexts.Of(place, name) is { } text) json.WriteString("description", text);
            WriteValue(shape.Field(name)!, name, shape.IsRequired(name));
            json.WriteEndObject();
        }

        json.WriteEndObject();
        json.WriteBoolean("additionalProperties", false);
        if (!shape.Known.Any(shape.IsRequired)) return;
        json.WriteStartArray("required");
        foreach (var name in shape.Known.Where(shape.IsRequired)) json.WriteStringValue(name);
        json.WriteEndArray();
    }

    private void WriteChoices(IReadOnlyList<string> choices, bool isRequired)
    {
        json.WriteStartArray("enum");
        foreach (var choice in choices) json.WriteStringValue(choice);
        if (!isRequired) json.WriteNullValue();
        json.WriteEndArray();
    }

    // Null counts as absent.
    private void WriteTypes(IEnumerable<string> types, bool isRequired)
    {
        var all = types.Concat(isRequired ? [] : ["null"]).Distinct().ToList();
        if (all.Count == 1)
        {
            json.WriteString("type", all[0]);
            return;
        }

        json.WriteStartArray("type");
        foreach (var type in all) json.WriteStringValue(type);
        json.WriteEndArray();
    }

    // The ends of the number types are no limits that a user meets.
    private void WriteRange((decimal Min, decimal Max)? range, string? min, string max)
    {
        if (range is not { } ends) return;
        if (min is not null && ends.Min > int.MinValue) json.WriteNumber(min, ends.Min);
        if (ends.Max < int.MaxValue) json.WriteNumber(max, ends.Max);
    }

    private static IEnumerable<string> TypesOf(JobFileTypes types)
    {
        if (types.HasFlag(JobFileTypes.Flag)) yield return "boolean";
        if (types.HasFlag(JobFileTypes.Whole)) yield return "integer";
        if (types.HasFlag(JobFileTypes.Number)) yield return "number";
        if (types.HasFlag(JobFileTypes.Text)) yield return "string";
        if ((types & (JobFileTypes.Duration | JobFileTypes.Scalar)) != 0)
        {
            yield return "string";
            yield return "number";
        }

        if (types.HasFlag(JobFileTypes.Scalar)) yield return "boolean";
        if ((types & (JobFileTypes.Object | JobFileTypes.Json)) != 0) yield return "object";
        if ((types & (JobFileTypes.List | JobFileTypes.Json)) != 0) yield return "array";
    }
}

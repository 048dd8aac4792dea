using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Writes <c>--scale</c> and the text of each <c>bodyTemplate</c> into a job file. So a gate checks
/// the placeholders of a template like all others.</summary>
/// <param name="scale">Null to keep that of the file.</param>
/// <param name="fileOf">The bytes of a file beside the job file; null if it cannot be read.</param>
public sealed class ClientFields(string? scale, Func<string, byte[]?> fileOf)
{
    /// <summary>What is wrong with the job stays for its reader.</summary>
    public ReadOnlyMemory<byte> Fill(ReadOnlyMemory<byte> job)
    {
        if (scale is null && JsonText.Plain(job).Span.IndexOf("\"bodyTemplate\""u8) < 0) return job;
        using var document = JsonText.Parse(job, out _);
        if (document is null) return job;
        var buffer = new ArrayBufferWriter<byte>();
        try
        {
            using var writer = new Utf8JsonWriter(
                buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
            Write(writer, document.RootElement, JobSpecReader.Shape);
        }
        // A lone surrogate is valid JSON but not valid text.
        catch (InvalidOperationException)
        {
            return job;
        }

        return buffer.WrittenMemory;
    }

    private void Write(Utf8JsonWriter writer, JsonElement value, JobFileShape? shape)
    {
        if (value.ValueKind == JsonValueKind.Array && shape?.Has(Forms.List) == true)
        {
            writer.WriteStartArray();
            foreach (var item in value.EnumerateArray()) Write(writer, item, shape.Value.Each);
            writer.WriteEndArray();
        }
        else if (value.ValueKind == JsonValueKind.Object && shape?.Has(Forms.Block) == true)
        {
            var isScaled = scale is not null && writer.CurrentDepth == 0;
            writer.WriteStartObject();
            foreach (var field in value.EnumerateObject().Where(one => !isScaled || one.Name != "scale"))
            {
                writer.WritePropertyName(field.Name);
                Write(writer, field.Value, shape.Value.Field(field.Name));
            }

            if (isScaled) writer.WriteString("scale", scale);
            writer.WriteEndObject();
        }
        else if (shape?.Declared.Name == "bodyTemplate" && TextOf(value) is { } text)
            BlockWriter.Write(writer, new[] { new MapEntry("text", text) });
        else value.WriteTo(writer);
    }

    private string? TextOf(JsonElement name) =>
        name.ValueKind == JsonValueKind.String && JobFileName.Of(name.GetString()!.Trim()) is { } file
        && fileOf(file) is { } saved && SavedText.ToUtf8(saved, out _) is { } utf8
            ? Encoding.UTF8.GetString(utf8.Span)
            : null;
}

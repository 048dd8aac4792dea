using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Writes <c>--scale</c> and the text of each <c>bodyTemplate</c> into a job file. So a gate checks
/// the placeholders of a template like all others. Full paths within the job's folder become names.</summary>
/// <param name="scale">Null to keep that of the file.</param>
/// <param name="fileOf">The bytes of a file beside the job file; null if it cannot be read.</param>
/// <param name="folder">The full path of the job's folder.</param>
public sealed class ClientFields(string? scale, Func<string, byte[]?> fileOf, string? folder = null)
{
    private bool _isChanged = scale is not null;

    /// <summary>What is wrong with the job stays for its reader.</summary>
    public ReadOnlyMemory<byte> Fill(ReadOnlyMemory<byte> job)
    {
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

        return _isChanged ? buffer.WrittenMemory : job;
    }

    private void Write(Utf8JsonWriter writer, JsonElement value, JobFileShape? shape)
    {
        if (value.ValueKind == JsonValueKind.Array && shape?.Has(Forms.List) == true)
        {
            writer.WriteStartArray();
            foreach (var item in value.EnumerateArray()) Write(writer, item, shape.Value.Each);
            writer.WriteEndArray();
        }
        else if (value.ValueKind == JsonValueKind.Object
            && (shape?.Has(Forms.Block) == true || shape?.Has(Forms.Map) == true))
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
        else if (value.ValueKind == JsonValueKind.String && shape?.Has(Forms.File) == true)
            WriteFile(writer, value.GetString()!, isTemplate: shape.Value.Declared.Name == "bodyTemplate");
        else value.WriteTo(writer);
    }

    private void WriteFile(Utf8JsonWriter writer, string written, bool isTemplate)
    {
        var start = $"{folder?.Replace('\\', '/').TrimEnd('/')}/";
        var isInside =
            folder is not null && written.Replace('\\', '/').StartsWith(start, StringComparison.Ordinal);
        var name = isInside ? written[start.Length..] : written;
        var text = isTemplate ? TextOf(name) : null;
        if (text is null) writer.WriteStringValue(name);
        else BlockWriter.Write(writer, new[] { new MapEntry("text", text) });
        _isChanged |= isInside || text is not null;
    }

    private string? TextOf(string name) =>
        JobFileName.Of(name.Trim()) is { } file
        && fileOf(file) is { } saved && SavedText.ToUtf8(saved, out _) is { } utf8
            ? Encoding.UTF8.GetString(utf8.Span)
            : null;
}

using System.Buffers;
using System.Text.Json;
using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Reads results that are one JSON document.</summary>
internal abstract class JsonDocumentReader : ResultReader
{
    private const int BytesMax = 64 * 1024 * 1024;

    private readonly ArrayBufferWriter<byte> _text = new();

    public override bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        // Warnings come before the document.
        if (_text.WrittenCount == 0 && !line.StartsWith("{"u8)) return false;
        if (_text.WrittenCount + line.Length > BytesMax) results.Refuse("the results are larger than 64 MiB");
        else
        {
            _text.Write(line);
            _text.Write("\n"u8);
        }

        return true;
    }

    public override void End(ToolResults results)
    {
        if (_text.WrittenCount == 0 || results.Fault is not null) return;
        try
        {
            using var document = JsonDocument.Parse(_text.WrittenMemory);
            Read(document.RootElement, results);
        }
        catch (JsonException e)
        {
            results.Refuse($"the results are not valid JSON: {e.Message}");
        }
    }

    protected abstract void Read(JsonElement root, ToolResults results);

    /// <summary>A number below the root; 0 if it is not there.</summary>
    protected static double Number(JsonElement root, params ReadOnlySpan<string> path)
    {
        foreach (var name in path)
            if (root.ValueKind != JsonValueKind.Object || !root.TryGetProperty(name, out root)) return 0;
        return root.ValueKind == JsonValueKind.Number && Number(root.GetRawText(), out var number)
            ? number
            : 0;
    }
}

using System.Buffers;
using System.Collections;
using System.Diagnostics;
using System.Text.Json;

namespace Hyperscale.Det.Kernel.Declarations;

/// <summary>A value that is JSON already.</summary>
public sealed record RawJson(string Text);

/// <summary>An item of a map.</summary>
public sealed record MapEntry(string Name, object Value);

/// <summary>Writes the declared fields of a block as JSON. Equal blocks give equal bytes.</summary>
public static class BlockWriter
{
    public static byte[] ToJson(IJobBlock block)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer)) Write(writer, block);
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>How many of its own fields would be written.</summary>
    public static int CountOf(IJobBlock block) =>
        Enumerable.Range(0, block.Fields.Own.Length).Count(index => ValueOf(block, index, null) is not null);

    public static void Write(Utf8JsonWriter writer, object value, IJobBlock? around = null)
    {
        switch (value)
        {
            case string text: writer.WriteStringValue(text); break;
            case bool flag: writer.WriteBooleanValue(flag); break;
            case int number: writer.WriteNumberValue(number); break;
            case long number: writer.WriteNumberValue(number); break;
            case decimal number: writer.WriteNumberValue(number); break;
            case Duration time: writer.WriteStringValue(time.ToString()); break;
            case RawJson json: writer.WriteRawValue(json.Text); break;
            case MapEntry entry:
                writer.WritePropertyName(entry.Name);
                Write(writer, entry.Value, around);
                break;
            case IJobBlock block:
                writer.WriteStartObject();
                WriteFields(writer, block, around);
                writer.WriteEndObject();
                break;
            case IEnumerable<MapEntry> entries:
                writer.WriteStartObject();
                foreach (var entry in entries) Write(writer, entry, around);
                writer.WriteEndObject();
                break;
            case IEnumerable items:
                writer.WriteStartArray();
                foreach (var item in items) Write(writer, item, around);
                writer.WriteEndArray();
                break;
            default: throw new UnreachableException($"unhandled {value.GetType().Name}");
        }
    }

    /// <summary>Null for a field that is left out.</summary>
    internal static object? ValueOf(IJobBlock block, int index, IJobBlock? around)
    {
        var value = block.ValueOf(index, around);
        var isEmpty = value is IEnumerable items and not string && !items.Cast<object>().Any();
        return isEmpty && !block.Fields.Own[index].IsAlwaysWritten ? null : value;
    }

    private static void WriteFields(Utf8JsonWriter writer, IJobBlock block, IJobBlock? around)
    {
        for (var i = 0; i < block.Fields.Own.Length; i++)
        {
            if (ValueOf(block, i, around) is not { } value) continue;
            var field = block.Fields.Own[i];
            if (!field.IsInline) writer.WritePropertyName(field.Name);
            if (field.IsInline && value is IJobBlock inline) WriteFields(writer, inline, block);
            else Write(writer, value, block);
        }
    }
}

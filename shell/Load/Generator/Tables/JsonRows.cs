using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Shell.Load.Generator.Tables;

/// <summary>Reads a data file with JSON objects: one after the other, or in one list.</summary>
/// <remarks>Any row can bring a new column, so a first pass collects their names.</remarks>
internal static class JsonRows
{
    private delegate void RowReader(ref Utf8JsonReader reader, int line);

    public static void Read(ReadOnlyMemory<byte> text, TableBuilder table)
    {
        var names = new List<string>();
        var placeOfName = new Dictionary<string, int>();
        ReadEach(text, table, (ref reader, _) =>
        {
            for (; ReadName(ref reader) is { } name; reader.Skip())
                if (placeOfName.TryAdd(name, names.Count)) names.Add(name);
        });
        if (names.Count == 0) return;

        var used = Array.ConvertAll(table.FindColumns(names), place => names[place]);
        ReadEach(text, table, (ref reader, line) =>
        {
            var row = new TypedValue[used.Length];
            Array.Fill(row, "");
            for (; ReadName(ref reader) is { } name; reader.Skip())
            {
                for (var column = 0; column < used.Length; column++)
                    if (used[column] == name) row[column] = ReadValue(reader, text);
            }

            table.AddRow(row, line);
        });
    }

    private static void ReadEach(ReadOnlyMemory<byte> text, TableBuilder table, RowReader readRow)
    {
        var bytes = text.Span;
        var reader = new Utf8JsonReader(bytes, new JsonReaderOptions { AllowMultipleValues = true });
        var isList = bytes.TrimStart(" \t\r\n"u8)[0] == '[';
        var (line, counted) = (1, 0);
        try
        {
            while (reader.Read())
            {
                var isBracket = reader.TokenType is JsonTokenType.StartArray or JsonTokenType.EndArray;
                if (isList && isBracket && reader.CurrentDepth == 0) continue;
                line += bytes[counted..(int)reader.TokenStartIndex].Count((byte)'\n');
                counted = (int)reader.TokenStartIndex;
                if (reader.TokenType != JsonTokenType.StartObject)
                    throw table.CreateFault(line,
                        """the row is no object, so it has no columns; write it like {"id": 1}, or use the """
                        + "name of the data alone, as in ${urls}");
                readRow(ref reader, line);
            }
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{table.File} {JsonText.Describe(e)}", e);
        }
    }

    /// <summary>Moves on to the value of the row's next member. Null at the end of the row.</summary>
    private static string? ReadName(ref Utf8JsonReader reader)
    {
        reader.Read();
        if (reader.TokenType == JsonTokenType.EndObject) return null;
        var name = Unescape(Encoding.UTF8.GetString(reader.ValueSpan));
        reader.Read();
        return name;
    }

    private static TypedValue ReadValue(Utf8JsonReader reader, ReadOnlyMemory<byte> text)
    {
        if (reader.TokenType == JsonTokenType.Null) return "";
        var isString = reader.TokenType == JsonTokenType.String;
        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        var bytes = isString ? reader.ValueSpan : text.Span[start..(int)reader.BytesConsumed];
        var value = Encoding.UTF8.GetString(bytes);
        return isString ? new(Unescape(value), ValueKind.Quoted) : new(value, ValueKind.Json);
    }

    // The reader has checked the escapes, and a regular expression has the same ones. The reader's own method
    // throws on half an emoji; the way through UTF-8 replaces that.
    private static string Unescape(string written) => written.Contains('\\')
        ? Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(Regex.Unescape(written)))
        : written;
}

using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.JobFile.Parts;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Shell.Load.Generator.Tables;

/// <summary>Writes a data file as JSON Lines that have each whole row in one column.</summary>
public sealed partial class WholeRowFile : IDisposable
{
    private readonly ArrayBufferWriter<byte> _lines = new();
    private readonly Utf8JsonWriter _writer;
    private readonly string _file;
    private readonly WholeRowsOrder _order;

    private WholeRowFile(string file, WholeRowsOrder order)
    {
        (_file, _order) = (file, order);
        _writer = new(
            _lines, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
    }

    /// <exception cref="InvalidDataException">The bytes have no rows, or it is not clear which.</exception>
    public static byte[] Write(string file, byte[] saved, WholeRowsOrder order)
    {
        using var made = new WholeRowFile(file, order);
        var text = DataTable.Decode(file, saved, order.Encoding);
        if (DataTable.IsJson(text.Span)) made.AddJson(text.Span);
        else if (made.FindHeader(text) is { } names)
            made.AddTable(names, DataTable.Read(file, saved, names, order.Encoding).Rows);
        else made.AddLines(text.Span);
        return made._lines.WrittenCount > 0
            ? made._lines.WrittenSpan.ToArray()
            : throw new InvalidDataException($"{file} has no rows");
    }

    public void Dispose() => _writer.Dispose();

    /// <summary>Null for a list of values. Names above other values are a header. If a line can be both, only
    /// the user knows.</summary>
    private List<string>? FindHeader(ReadOnlyMemory<byte> text)
    {
        if (_order.HasHeader == false) return null;

        var lines = CsvRows.ReadFirstCells(text);
        // A title can stand above the names.
        var wide = lines.FindIndex(cells => cells.Count > 1);
        if (wide >= 0 && lines[wide].TrueForAll(Name().IsMatch))
        {
            var hasOtherValues = lines.Skip(wide + 1).Any(cells => !cells.TrueForAll(Name().IsMatch));
            if (_order.HasHeader == true || (hasOtherValues && wide < lines.Count / 2.0)) return lines[wide];
        }

        if (_order.HasHeader == true) return lines.FirstOrDefault();
        if (lines is not [var first, ..] || !first.TrueForAll(Name().IsMatch)) return null;
        if (first is [var only] && only.Any(char.IsDigit)) return null;

        throw new InvalidDataException(
            $"the first line of {_file} can be a header or a value; write "
            + $"{{ file: {_file}, header: false }} if it is a value, or header: true");
    }

    private void AddLines(ReadOnlySpan<byte> text)
    {
        foreach (var range in text.SplitAny("\r\n"u8))
        {
            var value = Encoding.UTF8.GetString(text[range]).Trim();
            // A spreadsheet puts a value with a separator in quotes.
            if (value is ['"', .. var quoted, '"'] && !quoted.Replace("\"\"", "").Contains('"'))
                value = quoted.Replace("\"\"", "\"");
            if (value != "") AddRow(() => _writer.WriteStringValue(value));
        }
    }

    private void AddTable(List<string> names, IReadOnlyList<TypedValue[]> rows)
    {
        // A column has one type, so that the zip code 01234 is no string beside the number 12345.
        var areLiterals = names.Select((_, column) => rows.All(row => IsLiteral(row[column].Text))).ToList();
        foreach (var row in rows) AddRow(() => WriteWhole(row), () => WriteCells(row));

        void WriteWhole(TypedValue[] row)
        {
            if (row is [var only])
            {
                _writer.WriteStringValue(only.Text);
                return;
            }

            _writer.WriteStartObject();
            WriteCells(row);
            _writer.WriteEndObject();
        }

        void WriteCells(TypedValue[] row)
        {
            for (var column = 0; column < names.Count; column++)
            {
                var value = row[column].Text;
                _writer.WritePropertyName(names[column]);
                if (areLiterals[column]) _writer.WriteRawValue(value == "" ? "null" : value);
                else _writer.WriteStringValue(value);
            }
        }
    }

    private static bool IsLiteral(string value) =>
        value is "" or "true" or "false" || JsonValues.IsNumber(value);

    private void AddJson(ReadOnlySpan<byte> text)
    {
        var reader = new Utf8JsonReader(text, new JsonReaderOptions { AllowMultipleValues = true });
        try
        {
            var values = new List<JsonElement>();
            while (reader.Read()) values.Add(JsonElement.ParseValue(ref reader));
            if (values is [{ ValueKind: JsonValueKind.Array } list]) values = [.. list.EnumerateArray()];
            values.ForEach(Add);
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{_file} {JsonText.Describe(e)}", e);
        }
        catch (InvalidOperationException e)
        {
            throw new InvalidDataException($"{_file} has a string that is invalid Unicode; correct it", e);
        }
    }

    private void Add(JsonElement row) => AddRow(() => row.WriteTo(_writer), () =>
    {
        if (row.ValueKind != JsonValueKind.Object) return;
        foreach (var member in row.EnumerateObject()) member.WriteTo(_writer);
    });

    private void AddRow(Action writeWhole, Action? writeColumns = null)
    {
        _writer.WriteStartObject();
        _writer.WritePropertyName(WholeRowsOrder.Column);
        writeWhole();
        if (_order.HasColumns) writeColumns?.Invoke();
        _writer.WriteEndObject();
        _writer.Flush();
        _writer.Reset();
        _lines.Write("\n"u8);
    }

    [GeneratedRegex(@"\A[\p{L}_][\w ()#%-]*\z")]
    private static partial Regex Name();
}

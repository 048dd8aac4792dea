using System.Globalization;
using System.Text;
using System.Text.Json;
using CsvHelper;
using CsvHelper.Configuration;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>A file with rows, as spreadsheets and scripts save it: CSV with a line of column names, or JSON
/// objects, one a line or in a list.</summary>
public sealed class DataTable
{
    private const string SeparatorLine = "sep=";

    private static readonly string[] Separators = [",", ";", "\t", "|"];

    private readonly string _file;
    private readonly List<string> _columns;

    private DataTable(string file, List<string> columns, List<TypedValue[]> rows)
    {
        (_file, _columns, Rows) = (file, columns, rows);
        if (rows.Count == 0) throw new InvalidDataException($"{file} has no rows");
    }

    public IReadOnlyList<string> Columns => _columns;

    /// <summary>Each has a value for every column.</summary>
    public IReadOnlyList<TypedValue[]> Rows { get; }

    /// <exception cref="InvalidDataException">The bytes are no such file; the message says what is wrong
    /// where.</exception>
    public static DataTable Read(string file, ReadOnlySpan<byte> saved)
    {
        if (saved.StartsWith("PK\u0003\u0004"u8))
            throw new InvalidDataException($"{file} is a workbook or an archive; save it as CSV");
        var text = TextOf(saved);
        return text.TrimStart() is ['{' or '[', ..] ? ReadJson(file, text) : ReadCsv(file, text);
    }

    /// <summary>The place of a column; letter case counts only if there are two with the same
    /// letters.</summary>
    /// <exception cref="InvalidDataException">There is no such column.</exception>
    public int IndexOf(string column)
    {
        var index = _columns.IndexOf(column);
        if (index < 0) index = _columns.FindIndex(c => c.Equals(column, StringComparison.OrdinalIgnoreCase));
        return index >= 0
            ? index
            : throw new InvalidDataException(
                $"{_file} has no column '{column}'; its columns are {string.Join(", ", _columns)}"
                + (column.Any("+-*/%[.".Contains) ? "; to compute, write ${(data.column + 1)}" : ""));
    }

    /// <summary>Its rows with only the columns that a scenario uses.</summary>
    /// <exception cref="InvalidDataException">There is no such column.</exception>
    public TypedValue[][] RowsFor(ProgramTable table)
    {
        var columns = table.Columns.Select(column => IndexOf(column.Column)).ToList();
        return [.. Rows.Select(row => columns.Select(i => row[i]).ToArray())];
    }

    // Spreadsheets on Windows save without a mark what is no UTF-8.
    private static string TextOf(ReadOnlySpan<byte> saved)
    {
        if (saved.StartsWith("\uFEFF"u8)) return Encoding.UTF8.GetString(saved[3..]);
        if (saved.StartsWith([(byte)0xFF, (byte)0xFE])) return Encoding.Unicode.GetString(saved[2..]);
        if (saved.StartsWith([(byte)0xFE, (byte)0xFF]))
            return Encoding.BigEndianUnicode.GetString(saved[2..]);
        if (System.Text.Unicode.Utf8.IsValid(saved)) return Encoding.UTF8.GetString(saved);
        return CodePagesEncodingProvider.Instance.GetEncoding(1252)!.GetString(saved);
    }

    private static DataTable ReadCsv(string file, string text)
    {
        // Spreadsheets take this first line for an order, not for a column.
        var lines = text.Split('\n', 2);
        var separator = Separators.FirstOrDefault(one =>
            lines[0].TrimEnd('\r').Equals($"{SeparatorLine}{one}", StringComparison.OrdinalIgnoreCase));
        if (separator is not null) text = lines[^1];
        separator ??= Separators.MaxBy(one => lines[0].Split(one).Length)!;
        var settings = new CsvConfiguration(CultureInfo.InvariantCulture)
        {
            Delimiter = separator,
            // A quote in a value that does not begin with one is a part of it.
            BadDataFound = bad =>
            {
                if (bad.Field.TrimStart().StartsWith('"'))
                    throw new InvalidDataException(
                        $"{file}, line {bad.Context.Parser!.RawRow}: a quote is not closed or not doubled");
            },
        };
        using var reader = new CsvReader(new StringReader(text), settings);
        if (!reader.Read() || !reader.ReadHeader()) throw new InvalidDataException($"{file} is empty");
        List<string> columns = [.. reader.HeaderRecord!.Select(column => column.Trim())];
        var rows = new List<TypedValue[]>();
        while (reader.Read())
        {
            var row = reader.Parser.Record!;
            // A last line of blanks is no row.
            if (row.All(string.IsNullOrWhiteSpace)) continue;
            if (row.Length > columns.Count && row.Skip(columns.Count).Any(value => value != ""))
                throw new InvalidDataException(
                    $"{file}, line {reader.Parser.RawRow}: {row.Length} values for {columns.Count} columns");
            rows.Add([.. columns.Select((_, i) => i < row.Length ? row[i] : "")]);
        }

        return new DataTable(file, columns, rows);
    }

    private static DataTable ReadJson(string file, string text)
    {
        var objects = new List<Dictionary<string, TypedValue>>();
        var columns = new List<string>();
        try
        {
            if (text.TrimStart().StartsWith('['))
            {
                using var list = JsonDocument.Parse(text);
                foreach (var element in list.RootElement.EnumerateArray()) Add(element, objects.Count + 1);
            }
            else
            {
                var lines = text.Split('\n');
                for (var i = 0; i < lines.Length; i++)
                {
                    if (lines[i].Trim() == "") continue;
                    using var line = JsonDocument.Parse(lines[i]);
                    Add(line.RootElement, i + 1);
                }
            }
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{file} is not valid JSON: {e.Message}", e);
        }

        return new DataTable(
            file, columns,
            [.. objects.Select(row => columns.Select(c => row.GetValueOrDefault(c, "")).ToArray())]);

        void Add(JsonElement element, int number)
        {
            if (element.ValueKind != JsonValueKind.Object)
                throw new InvalidDataException($"{file}: row {number} is not a JSON object");
            var row = new Dictionary<string, TypedValue>();
            foreach (var member in element.EnumerateObject())
            {
                row[member.Name] = member.Value.ValueKind switch
                {
                    JsonValueKind.Null => "",
                    JsonValueKind.String => new TypedValue(member.Value.GetString()!, ValueKind.Quoted),
                    _ => new TypedValue(member.Value.GetRawText(), ValueKind.Json),
                };
                if (!columns.Contains(member.Name)) columns.Add(member.Name);
            }

            objects.Add(row);
        }
    }
}

using System.Globalization;
using System.Text.RegularExpressions;
using CsvHelper;
using CsvHelper.Configuration;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Shell.Load.Generator.Tables;

/// <summary>Reads a data file that is CSV. Its first line tells the separator.</summary>
internal static partial class CsvRows
{
    // Spreadsheets take such a first line for an order, not for a column.
    private const string SeparatorOrder = "sep=";

    private static readonly string[] Separators = [",", ";", "\t", "|"];

    public static void Read(DataText text, TableBuilder table)
    {
        using var records = ReadRecords(text, table).GetEnumerator();
        if (!records.MoveNext()) throw new InvalidDataException($"{table.File} is empty");
        var header = records.Current;
        List<string> names = [.. header.Values.Select(name => text.Decode(name, out _).Trim())];
        var places = table.FindColumns(names);
        while (records.MoveNext())
        {
            var (values, raw, line) = records.Current;
            if (values.Skip(names.Count).Any(value => value != ""))
                throw table.CreateFault(
                    line,
                    $"{values.Length} values for {names.Count} columns; put a value with a separator in "
                    + "quotes");
            // Files that were joined have the header of each.
            if (values.SequenceEqual(header.Values)) table.Add(Doubt.ColumnName, 0, line);
            var row = new TypedValue[places.Length];
            for (var column = 0; column < row.Length; column++)
            {
                var written = values.ElementAtOrDefault(places[column]) ?? "";
                var value = table.Decode(written, column, line);
                if (value.AsSpan().Trim().Length < value.Length && !IsQuoted(written, raw))
                    table.Add(Doubt.OuterSpace, column, line);
                row[column] = value;
            }

            table.AddRow(row, line);
        }
    }

    private static bool IsQuoted(string value, string record) => record.Contains(
        $"\"{value.Replace("\"", "\"\"", StringComparison.Ordinal)}\"", StringComparison.Ordinal);

    /// <summary>The header and the rows. Lines without any value are left out.</summary>
    private static IEnumerable<Record> ReadRecords(DataText text, TableBuilder table)
    {
        var line = 1;
        var settings = CreateSettings(text, out var hasOrder);
        // A quote in a value that does not begin with one is a part of it.
        settings.BadDataFound = bad =>
        {
            if (!bad.Field.TrimStart().StartsWith('"')) return;
            throw table.CreateFault(line, bad.Field[0] == '"'
                ? "a quote is not closed or not doubled"
                : "a space comes before a value in quotes; remove it");
        };
        using var parser = new CsvParser(Open(text), settings);
        for (; parser.Read(); line = parser.RawRow + 1)
        {
            var values = parser.Record!;
            if (values.All(string.IsNullOrWhiteSpace)) continue;
            if (!hasOrder) yield return new Record(values, parser.RawRecord, line);
            hasOrder = false;
        }
    }

    private static CsvConfiguration CreateSettings(DataText text, out bool hasOrder)
    {
        using var lines = Open(text);
        var header = ReadFilledLine(lines);
        var separator = Array.Find(
            Separators, one => header.Equals(SeparatorOrder + one, StringComparison.OrdinalIgnoreCase));
        hasOrder = separator is not null;
        header = Quoted().Replace(hasOrder ? ReadFilledLine(lines) : header, "name");
        separator ??= Separators.MaxBy(one => header.AsSpan().Count(one))!;
        // People who write "id, name" also write "1, Anna".
        var isPadded = header.Split(separator) is [_, _, ..] names
            && names.Skip(1).All(name => name.StartsWith(' '));
        return new CsvConfiguration(CultureInfo.InvariantCulture)
        {
            Delimiter = separator,
            TrimOptions = isPadded ? TrimOptions.Trim : TrimOptions.None,
            IgnoreBlankLines = false,
        };
    }

    private static string ReadFilledLine(StreamReader lines)
    {
        while (lines.ReadLine() is { } line)
            if (!string.IsNullOrWhiteSpace(line)) return line;
        return "";
    }

    private static StreamReader Open(DataText text) => new(
        new MemoryStream(text.Bytes.Array!, text.Bytes.Offset, text.Bytes.Count, writable: false),
        text.RawEncoding, detectEncodingFromByteOrderMarks: false);

    [GeneratedRegex("\"[^\"]*\"")]
    private static partial Regex Quoted();

    /// <param name="Line">Where it begins.</param>
    private readonly record struct Record(string[] Values, string Raw, int Line);
}

using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using CsvHelper;
using CsvHelper.Configuration;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Shell.Load.Generator.Tables;

/// <summary>Reads a data file that is CSV. Its header tells the separator.</summary>
internal static partial class CsvRows
{
    // Spreadsheets take such a first line for an order, not for a column.
    private const string SeparatorOrder = "sep=";

    // Titles, dates and remarks of a sheet.
    private const int LinesAboveHeaderMax = 20;

    private static readonly string[] Separators = [",", ";", "\t", "|"];

    public static void Read(ReadOnlyMemory<byte> utf8, TableBuilder table)
    {
        using var records = ReadRecords(Encoding.UTF8.GetString(utf8.Span), table).GetEnumerator();
        if (!records.MoveNext()) throw new InvalidDataException($"{table.File} is empty");
        var header = records.Current;
        List<string> names = [.. header.Values.Select(name => name.Trim())];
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
                var value = values.ElementAtOrDefault(places[column]) ?? "";
                if (value.AsSpan().Trim().Length < value.Length && !IsQuoted(value, raw))
                    table.Add(Doubt.OuterSpace, column, line);
                row[column] = value;
            }

            table.AddRow(row, line);
        }
    }

    private static bool IsQuoted(string value, string record) => record.Contains(
        $"\"{value.Replace("\"", "\"\"", StringComparison.Ordinal)}\"", StringComparison.Ordinal);

    /// <summary>The header and the rows. Lines without any value are left out.</summary>
    private static IEnumerable<Record> ReadRecords(string text, TableBuilder table)
    {
        var header = FindHeader(text, table.Columns);
        using var rest = new StringReader(text);
        for (var skipped = 0; skipped < header.LinesAbove; skipped++) rest.ReadLine();
        var line = header.LinesAbove + 1;
        var settings = CreateSettings(header);
        // A quote in a value that does not begin with one is a part of it.
        settings.BadDataFound = bad =>
        {
            if (!bad.Field.TrimStart().StartsWith('"')) return;
            throw table.CreateFault(line, bad.Field[0] == '"'
                ? "a quote is not closed or not doubled"
                : "a space comes before a value in quotes; remove it");
        };
        using var parser = new CsvParser(rest, settings);
        for (; parser.Read(); line = header.LinesAbove + parser.RawRow + 1)
        {
            var values = parser.Record!;
            if (values.All(string.IsNullOrWhiteSpace)) continue;
            yield return new Record(values, parser.RawRecord, line);
        }
    }

    /// <summary>The first line that names all used columns, because a title can stand above it. Without
    /// one, the first line with text.</summary>
    private static Header FindHeader(string text, IReadOnlyList<string> columns)
    {
        using var lines = new StringReader(text);
        Header? first = null;
        string? ordered = null;
        for (var above = 0; lines.ReadLine() is { } line; above++)
        {
            if (above > first?.LinesAbove + LinesAboveHeaderMax) break;
            if (string.IsNullOrWhiteSpace(line)) continue;
            if (first is null && ordered is null && (ordered = FindOrder(line)) is not null) continue;

            var unquoted = Quoted().Replace(line, "name");
            var separator = ordered ?? Separators.MaxBy(one => unquoted.AsSpan().Count(one))!;
            var header = new Header(above, unquoted, separator);
            var names = line.Split(separator).Select(name => name.Trim().Trim('"').Trim());
            if (!columns.Except(names, StringComparer.OrdinalIgnoreCase).Any()) return header;
            first ??= header;
        }

        return first ?? new Header(0, "", Separators[0]);
    }

    private static string? FindOrder(string line) => Array.Find(
        Separators, separator => line.Equals(SeparatorOrder + separator, StringComparison.OrdinalIgnoreCase));

    private static CsvConfiguration CreateSettings(Header header)
    {
        // People who write "id, name" also write "1, Anna".
        var isPadded = header.Text.Split(header.Separator) is [_, _, ..] names
            && names.Skip(1).All(name => name.StartsWith(' '));
        return new CsvConfiguration(CultureInfo.InvariantCulture)
        {
            Delimiter = header.Separator,
            TrimOptions = isPadded ? TrimOptions.Trim : TrimOptions.None,
            IgnoreBlankLines = false,
        };
    }

    [GeneratedRegex("\"[^\"]*\"")]
    private static partial Regex Quoted();

    /// <param name="Text">With a plain word in place of each quoted one.</param>
    private sealed record Header(int LinesAbove, string Text, string Separator);

    /// <param name="Line">Where it begins.</param>
    private readonly record struct Record(string[] Values, string Raw, int Line);
}

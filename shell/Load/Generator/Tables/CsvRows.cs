using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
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
        using var records = ReadRecords(utf8, table).GetEnumerator();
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
            // Files that were joined have the header of each, and a title can equal the only column's name.
            if (values.SequenceEqual(header.Values, StringComparer.OrdinalIgnoreCase))
                table.Add(Doubt.ColumnName, 0, line);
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

    /// <summary>The cells with text of each line that can be the header.</summary>
    public static List<List<string>> ReadFirstCells(ReadOnlyMemory<byte> utf8) =>
    [
        .. ReadFirstLines(utf8).Select(line => line.Names.Where(name => name != "").ToList())
            .Where(cells => cells.Count > 0),
    ];

    private static bool IsQuoted(string value, string record) => record.Contains(
        $"\"{value.Replace("\"", "\"\"", StringComparison.Ordinal)}\"", StringComparison.Ordinal);

    /// <summary>The header and the rows. Lines without any value are left out.</summary>
    private static IEnumerable<Record> ReadRecords(ReadOnlyMemory<byte> utf8, TableBuilder table)
    {
        var header = FindHeader(utf8, table);
        using var rest = Open(utf8);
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
    private static Header FindHeader(ReadOnlyMemory<byte> utf8, TableBuilder table)
    {
        var lines = ReadFirstLines(utf8);
        var matches = lines.FindAll(line => line.HasAll(table.Columns));
        if (matches.Count == 0) return lines.FirstOrDefault() ?? new Header(0, "", Separators[0]);

        // A single name is a title, or the header of a file with one column. Only the user knows which.
        var header = matches[0];
        var mayBeTitle = header.NameCount == 1 && table.Columns.Count > 0;
        if (mayBeTitle && matches.Find(line => line.NameCount > 1) is { } wider)
            throw table.CreateFault(
                header.LinesAbove + 1,
                $"this may be a title, because line {wider.LinesAbove + 1} names the column "
                + $"'{table.Columns[0]}' too; remove the title, or put that line in quotes if it is a value");
        return header;
    }

    /// <summary>The lines with text that can be the header.</summary>
    private static List<Header> ReadFirstLines(ReadOnlyMemory<byte> utf8)
    {
        using var reader = Open(utf8);
        var lines = new List<Header>();
        string? ordered = null;
        for (var above = 0; reader.ReadLine() is { } line; above++)
        {
            if (lines.Count > 0 && above > lines[0].LinesAbove + LinesAboveHeaderMax) break;
            if (string.IsNullOrWhiteSpace(line)) continue;
            if (lines.Count == 0 && ordered is null && (ordered = FindOrder(line)) is not null) continue;

            var unquoted = Unquote(line);
            var separator = ordered ?? Separators.MaxBy(one => unquoted.AsSpan().Count(one))!;
            lines.Add(new Header(above, line, separator));
        }

        return lines;
    }

    // One string of the whole file would take twice its size.
    private static StreamReader Open(ReadOnlyMemory<byte> utf8)
    {
        if (!MemoryMarshal.TryGetArray(utf8, out var bytes)) throw new UnreachableException("no array");
        var stream = new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false);
        return new StreamReader(stream, Encoding.UTF8, detectEncodingFromByteOrderMarks: false);
    }

    /// <summary>Puts a plain word in place of each quoted one.</summary>
    private static string Unquote(string line) => Quoted().Replace(line, "name");

    private static string? FindOrder(string line) => Array.Find(
        Separators, separator => line.Equals(SeparatorOrder + separator, StringComparison.OrdinalIgnoreCase));

    private static CsvConfiguration CreateSettings(Header header)
    {
        // People who write "id, name" also write "1, Anna".
        var isPadded = Unquote(header.Text).Split(header.Separator) is [_, _, ..] names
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

    private sealed record Header(int LinesAbove, string Text, string Separator)
    {
        public int NameCount =>
            Unquote(Text).Split(Separator).Count(name => !string.IsNullOrWhiteSpace(name));

        public IEnumerable<string> Names =>
            Text.Split(Separator).Select(name => name.Trim().Trim('"').Trim());

        public bool HasAll(IReadOnlyList<string> columns) =>
            !columns.Except(Names, StringComparer.OrdinalIgnoreCase).Any();
    }

    /// <param name="Line">Where it begins.</param>
    private readonly record struct Record(string[] Values, string Raw, int Line);
}

using System.Globalization;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Shell.Load.Generator.Tables;

/// <summary>Why a value may not be what the user meant.</summary>
internal enum Doubt : byte { Empty, Damaged, OuterSpace, ColumnName }

/// <summary>Collects the rows of a data file, and the doubts about their values.</summary>
/// <param name="columns">Those that the job uses. A column's number is its place here.</param>
internal sealed class TableBuilder(string file, IReadOnlyList<string> columns)
{
    private readonly PackedRows.Writer _rows = new(columns.Count);
    private readonly List<string> _warnings = [];
    private readonly SortedDictionary<(int Column, Doubt Doubt), Finding> _findings = [];

    public string File => file;

    public IReadOnlyList<string> Columns => columns;

    /// <summary>Finds the place of each used column among those of the file. Letter case counts only if
    /// there are two with the same letters.</summary>
    /// <exception cref="InvalidDataException">The file lacks one.</exception>
    public int[] FindColumns(List<string> names) => [.. columns.Select(column => FindColumn(names, column))];

    public void AddRow(TypedValue[] row, int line)
    {
        for (var column = 0; column < row.Length; column++)
        {
            if (row[column].Text == "") Add(Doubt.Empty, column, line);
            if (row[column].Text.AsSpan().ContainsAny('\uFFFD', '\0')) Add(Doubt.Damaged, column, line);
        }

        _rows.Add(row);
    }

    public void Add(Doubt doubt, int column, int line)
    {
        var found = _findings.GetValueOrDefault((column, doubt), new Finding(0, line));
        _findings[(column, doubt)] = found with { Rows = found.Rows + 1 };
    }

    public InvalidDataException CreateFault(int line, string what) => new($"{file}, line {line}: {what}");

    /// <exception cref="InvalidDataException">It has no rows.</exception>
    public DataTable Build()
    {
        if (_rows.Count == 0) throw new InvalidDataException($"{file} has no rows");
        var doubts = _findings.Select(one => Describe(one.Key.Doubt, columns[one.Key.Column], one.Value));
        return new DataTable(_rows.Finish(), [.. _warnings, .. doubts]);
    }

    private int FindColumn(List<string> names, string column)
    {
        var index = names.IndexOf(column);
        if (index < 0) index = names.FindIndex(c => c.Equals(column, StringComparison.OrdinalIgnoreCase));
        if (index < 0)
            throw new InvalidDataException(
                $"{file} has no column '{column}'; its columns are {string.Join(", ", names)}"
                + (column.Any("+-*/%[.".Contains) ? "; to compute, write ${(data.column + 1)}" : ""));
        if (names.LastIndexOf(names[index]) != index)
            _warnings.Add($"{file} has several columns '{names[index]}', and the first is used; rename one");
        return index;
    }

    private string Describe(Doubt doubt, string column, Finding found)
    {
        var rows = found.Rows == 1
            ? $"line {found.Line}"
            : string.Create(CultureInfo.InvariantCulture, $"{found.Rows} rows, such as line {found.Line}");
        return doubt switch
        {
            Doubt.Empty => $"{file} has no value for {column} in {rows}; such an iteration uses an empty "
                + "string",
            Doubt.Damaged => $"{file} has a damaged character or a zero byte in {column} in {rows}; "
                + "correct the value, or export the file again as UTF-8",
            Doubt.OuterSpace => $"{file} has a space before or after {column} in {rows}, and it is sent; "
                + "remove it, or put the value in quotes",
            Doubt.ColumnName => $"{file} repeats the names of its columns in {rows}, and they are sent as "
                + "values; remove such lines",
        };
    }

    private readonly record struct Finding(int Rows, int Line);
}

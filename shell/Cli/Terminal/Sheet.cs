using Spectre.Console;

namespace Hyperscale.Det.Shell.Cli.Terminal;

/// <summary>A table before it is drawn: for a terminal with lines around it, for everything else as aligned
/// text that tools can read.</summary>
internal sealed class Sheet(IReadOnlyList<SheetColumn> columns, IEnumerable<IReadOnlyList<string>> rows)
{
    private const string Gap = "  ";
    private const int NameLengthMin = 12;

    public IReadOnlyList<SheetColumn> Columns => columns;

    public IReadOnlyList<IReadOnlyList<string>> Rows { get; } =
        [.. rows.Select(row => row.Select(Figures.Clean).ToList())];

    /// <summary>Of its plain text.</summary>
    public int Width => WidthOf(Widths());

    public Sheet Without(string title) => new(
        [.. columns.Where(column => column.Title != title)],
        Rows.Select(row => row.Where((_, i) => columns[i].Title != title).ToList()));

    public string ToPlainText() => string.Concat(ToLines(int.MaxValue).Select(line => line + '\n'));

    /// <summary>Aligned columns, one line a row, without trailing blanks. The longest names are shortened
    /// until the lines fit.</summary>
    public IEnumerable<string> ToLines(int widthMax)
    {
        var widths = Widths();
        List<int> names = [.. Enumerable.Range(0, columns.Count).Where(i => !columns[i].IsNumber)];
        while (WidthOf(widths) > widthMax && names.Exists(i => widths[i] > NameLengthMin))
            widths[names.MaxBy(i => widths[i])]--;
        return Rows.Prepend([.. columns.Select(column => column.Title)]).Select(row => string.Join(
            Gap,
            row.Select((cell, i) => columns[i].IsNumber
                ? cell.PadLeft(widths[i])
                : Shortened(cell, widths[i]).PadRight(widths[i]))).TrimEnd());
    }

    public Table ToTable()
    {
        var table = new Table().Border(TableBorder.Rounded).BorderColor(Color.Grey);
        foreach (var column in columns)
        {
            var drawn = new TableColumn(new Text(column.Title, new Style(decoration: Decoration.Bold)));
            table.AddColumn(column.IsNumber ? drawn.RightAligned().NoWrap() : drawn);
        }

        foreach (var row in Rows) table.AddRow(row.Select(cell => new Text(cell, Tint.Of(cell))));
        return table;
    }

    private static int WidthOf(List<int> widths) => widths.Sum() + (Gap.Length * (widths.Count - 1));

    // Names of requests often differ only at their ends, so the middle goes.
    private static string Shortened(string name, int length)
    {
        if (name.Length <= length) return name;
        var end = name[^((length - 3) / 2)..];
        if (char.IsLowSurrogate(end[0])) end = end[1..];
        return Figures.Clipped(name, length - end.Length) + end;
    }

    private List<int> Widths() =>
    [
        .. columns.Select((column, i) => Rows.Select(row => row[i].Length).Append(column.Title.Length).Max()),
    ];
}

internal sealed record SheetColumn(string Title, bool IsNumber = false);

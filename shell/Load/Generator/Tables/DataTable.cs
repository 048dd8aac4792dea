using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Shell.Load.Generator.Tables;

/// <summary>The columns that a job uses of a file with rows: CSV with a line of column names, or JSON
/// objects, one a line or in a list.</summary>
/// <remarks>Other columns take no memory and cause no warning.</remarks>
/// <param name="Rows">Each has a value for every column that was asked for.</param>
/// <param name="Warnings">Each names values that may not be what the user meant, a line, and the cure.
/// </param>
public sealed record DataTable(TypedValue[][] Rows, IReadOnlyList<string> Warnings)
{
    /// <inheritdoc cref="Read(string, byte[], IReadOnlyList{string})"/>
    public static DataTable Read(ProgramTable used, byte[] saved) =>
        Read(used.Data.File, saved, [.. used.Columns.Select(column => column.Column)]);

    /// <exception cref="InvalidDataException">The bytes are no such file, or lack a column. The message says
    /// what is wrong where.</exception>
    public static DataTable Read(string file, byte[] saved, IReadOnlyList<string> columns)
    {
        if (IsPacked(saved))
            throw new InvalidDataException($"{file} is a workbook or an archive; save it as CSV");
        var text = new DataText(saved);
        var table = new TableBuilder(file, text, columns);
        if (text.Bytes.AsSpan().TrimStart(" \t\r\n"u8) is [(byte)'{' or (byte)'[', ..])
            JsonRows.Read(text, table);
        else CsvRows.Read(text, table);
        return table.Build();
    }

    // Zip, gzip, and the workbooks of old Excel.
    private static bool IsPacked(byte[] saved) =>
        saved is [0x50, 0x4B, 3, 4, ..] or [0x1F, 0x8B, ..] or [0xD0, 0xCF, 0x11, 0xE0, ..];
}

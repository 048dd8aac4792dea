using System.Security.Cryptography;
using System.Text;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Shell.Load.Generator.Tables;

/// <summary>The columns that a job uses of a file with rows: CSV with a line of column names, or JSON
/// objects, one a line or in a list.</summary>
/// <remarks>Other columns take no memory and cause no warning.</remarks>
/// <param name="Rows">Each has a value for every column that was asked for.</param>
/// <param name="Warnings">Each names values that may not be what the user meant, a line, and the cure.
/// </param>
public sealed record DataTable(PackedRows Rows, IReadOnlyList<string> Warnings)
{
    /// <summary>Under this name, a worker puts the <see cref="PackedRows"/> beside the file.</summary>
    public static string NamePacked(ProgramTable used)
    {
        string?[] parts =
            [used.Data.File, used.Data.Encoding, .. used.Columns.Select(column => column.Column)];
        return $"#{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts))))}";
    }

    /// <inheritdoc cref="Read(string, byte[], IReadOnlyList{string}, string)"/>
    public static DataTable Read(ProgramTable used, byte[] saved) =>
        Read(used.Data.File, saved, [.. used.Columns.Select(column => column.Column)], used.Data.Encoding);

    /// <exception cref="InvalidDataException">The bytes are no such file, or lack a column. The message says
    /// what is wrong where.</exception>
    public static DataTable Read(
        string file, byte[] saved, IReadOnlyList<string> columns, string? encoding = null)
    {
        var text = Decode(file, saved, encoding);
        var table = new TableBuilder(file, columns);
        if (IsJson(text.Span)) JsonRows.Read(text, table);
        else CsvRows.Read(text, table);
        return table.Build();
    }

    internal static bool IsJson(ReadOnlySpan<byte> text) =>
        text.TrimStart(" \t\r\n"u8) is [(byte)'{' or (byte)'[', ..];

    /// <returns>Its text in UTF-8.</returns>
    internal static ReadOnlyMemory<byte> Decode(string file, byte[] saved, string? encoding)
    {
        if (IsPacked(saved))
            throw new InvalidDataException($"{file} is a workbook or an archive; save it as CSV");
        var named = encoding is null ? null : Charsets.Find(encoding);
        if (SavedText.ToUtf8(saved, out var fault, named) is not { } utf8)
            throw new InvalidDataException(
                $"{file} {fault} (in Excel: CSV UTF-8), or name its encoding in the job's data, as in "
                + $"{{ file: {file}, encoding: windows-1252 }}");

        return RemoveMarks(utf8);
    }

    // Files that were joined keep the mark of each, and Windows adds Ctrl+Z at the end.
    private static ReadOnlyMemory<byte> RemoveMarks(ReadOnlyMemory<byte> utf8)
    {
        if (utf8.Span is [.., 0x1A]) utf8 = utf8[..^1];
        if (utf8.Span.IndexOf("\n\uFEFF"u8) < 0) return utf8;
        var text = Encoding.UTF8.GetString(utf8.Span);
        return Encoding.UTF8.GetBytes(text.Replace("\n\uFEFF", "\n", StringComparison.Ordinal));
    }

    // Zip, gzip, and the workbooks of old Excel.
    private static bool IsPacked(byte[] saved) =>
        saved is [0x50, 0x4B, 3, 4, ..] or [0x1F, 0x8B, ..] or [0xD0, 0xCF, 0x11, 0xE0, ..];
}

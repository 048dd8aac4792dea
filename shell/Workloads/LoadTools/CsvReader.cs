using System.Buffers;
using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Reads results that are comma-separated values. A value in quotes can have line breaks, so a row
/// can have several lines.</summary>
internal abstract class CsvReader : ResultReader
{
    private const int RowBytesMax = 64 * 1024 * 1024;

    // The lines of a row whose quotes are still open.
    private readonly ArrayBufferWriter<byte> _row = new();

    public sealed override bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        var isOpen = _row.WrittenCount > 0;
        var staysOpen = isOpen != (line.Count((byte)'"') % 2 == 1);
        if (!isOpen && !staysOpen)
        {
            if (!line.TrimEnd("\r"u8).IsEmpty) ReadRow(line, results);
            return true;
        }

        if (_row.WrittenCount + line.Length > RowBytesMax) results.Refuse("a row is larger than 64 MiB");
        else _row.Write(line);
        if (staysOpen && _row.WrittenCount <= RowBytesMax) _row.Write("\n"u8);
        if (staysOpen) return true;
        ReadRow(_row.WrittenSpan, results);
        _row.ResetWrittenCount();
        return true;
    }

    public override void End(ToolResults results)
    {
        if (_row.WrittenCount > 0) results.Refuse("the last row ends within quotes");
    }

    protected abstract void ReadRow(ReadOnlySpan<byte> row, ToolResults results);
}

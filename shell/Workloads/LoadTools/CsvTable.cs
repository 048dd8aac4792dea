using System.Buffers;
using System.Text;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Splits lines of comma-separated values, and finds values by the name of their column.</summary>
/// <remarks>Readers need few columns of a line, so a value becomes a text only when they ask.
/// CsvHelper pulls from a stream. One of its parsers for each line takes eight times as long, on the cores
/// that send the load.</remarks>
internal sealed class CsvTable
{
    private readonly Dictionary<string, int> _columns = [];
    private readonly ArrayBufferWriter<byte> _line = new();
    private readonly List<Range> _values = [];

    /// <param name="names">The line with the names of the columns.</param>
    public CsvTable(ReadOnlySpan<byte> names)
    {
        Read(names);
        for (var i = 0; i < _values.Count; i++) _columns.TryAdd(ValueAt(i), i);
        _values.Clear();
    }

    /// <summary>The value of the current line; empty if it has none.</summary>
    public string this[string column] =>
        _columns.TryGetValue(column, out var i) && i < _values.Count ? ValueAt(i) : "";

    /// <summary>Quotes around a value can hold commas and doubled quotes.</summary>
    public void Read(ReadOnlySpan<byte> line)
    {
        line = line.TrimEnd("\r"u8);
        _line.ResetWrittenCount();
        _line.Write(line);
        _values.Clear();
        var (start, isQuoted) = (0, false);
        for (var i = 0; i < line.Length; i++)
        {
            if (line[i] == '"') isQuoted = !isQuoted;
            if (line[i] != ',' || isQuoted) continue;
            _values.Add(start..i);
            start = i + 1;
        }

        _values.Add(start..line.Length);
    }

    private string ValueAt(int index)
    {
        var value = _line.WrittenSpan[_values[index]];
        return value is [(byte)'"', .. var inner, (byte)'"']
            ? Encoding.UTF8.GetString(inner).Replace("\"\"", "\"", StringComparison.Ordinal)
            : Encoding.UTF8.GetString(value);
    }
}

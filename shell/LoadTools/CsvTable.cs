using System.Text;

namespace Hyperscale.Det.Shell.LoadTools;

/// <summary>Splits lines of comma-separated values, and finds values by the name of their column.</summary>
internal sealed class CsvTable(IReadOnlyList<string> columns)
{
    private IReadOnlyList<string> _values = [];

    /// <summary>The value of the current line; empty if it has none.</summary>
    public string this[string column]
    {
        get
        {
            for (var i = 0; i < columns.Count && i < _values.Count; i++)
                if (columns[i] == column) return _values[i];
            return "";
        }
    }

    public void Read(ReadOnlySpan<byte> line) => _values = Split(line);

    /// <summary>The values of a line. Quotes around a value can hold commas and doubled quotes.</summary>
    public static IReadOnlyList<string> Split(ReadOnlySpan<byte> line)
    {
        var text = Encoding.UTF8.GetString(line.TrimEnd("\r"u8));
        if (!text.Contains('"', StringComparison.Ordinal)) return text.Split(',');
        var (values, value, isQuoted) = (new List<string>(), new StringBuilder(), false);
        for (var i = 0; i < text.Length; i++)
        {
            if (isQuoted && text[i] == '"' && i + 1 < text.Length && text[i + 1] == '"')
                value.Append(text[i++]);
            else if (text[i] == '"') isQuoted = !isQuoted;
            else if (text[i] != ',' || isQuoted) value.Append(text[i]);
            else
            {
                values.Add(value.ToString());
                value.Clear();
            }
        }

        return [.. values, value.ToString()];
    }
}

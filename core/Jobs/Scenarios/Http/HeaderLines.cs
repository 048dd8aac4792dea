using System.Text;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>Reads the headers of a response from lines, each with a line feed at its end.</summary>
public static class HeaderLines
{
    /// <summary>Finds the next header of a name, and leaves the lines after it.</summary>
    public static bool TryNext(scoped ref ReadOnlySpan<byte> lines, string name, out ReadOnlySpan<byte> value)
    {
        while (!lines.IsEmpty)
        {
            var end = lines.IndexOf((byte)'\n');
            var line = end < 0 ? lines : lines[..end];
            lines = end < 0 ? default : lines[(end + 1)..];
            // Most names have another length, which one byte shows.
            if (line.Length <= name.Length || line[name.Length] is > (byte)' ' and not (byte)':') continue;
            if (!Ascii.EqualsIgnoreCase(line[..name.Length], name)) continue;
            var rest = line[name.Length..].TrimStart(" \t"u8);
            if (!rest.StartsWith((byte)':')) continue;
            value = rest[1..].Trim(" \t\r"u8);
            return true;
        }

        value = default;
        return false;
    }

    /// <summary>Whether they belong to a page that a browser would show.</summary>
    public static bool SayHtml(ReadOnlySpan<byte> lines)
    {
        if (!TryNext(ref lines, "Content-Type", out var type)) return false;
        if (type.IndexOf((byte)';') is >= 0 and var end) type = type[..end].TrimEnd(" \t"u8);
        return Ascii.EqualsIgnoreCase(type, "text/html"u8)
            || Ascii.EqualsIgnoreCase(type, "application/xhtml+xml"u8);
    }

    /// <summary>Headers name no charset: what is not UTF-8 is Latin-1.</summary>
    internal static string TextOf(ReadOnlySpan<byte> value) =>
        (System.Text.Unicode.Utf8.IsValid(value) ? Encoding.UTF8 : Encoding.Latin1).GetString(value);
}

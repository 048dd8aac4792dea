using System.Globalization;
using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>Writes the entries of a page's form in one of the three ways of the HTML standard.</summary>
internal readonly struct FormWriter(IReadOnlyList<FormEntry> entries, Encoding charset)
{
    public string Encode()
    {
        var text = new StringBuilder();
        foreach (var entry in entries)
        {
            if (text.Length > 0) text.Append('&');
            AddEscaped(text, entry.Name);
            AddEscaped(text.Append('='), TextOf(entry));
        }

        return text.ToString();
    }

    public List<byte[]> ListLines()
    {
        var lines = new List<byte[]>();
        foreach (var entry in entries) lines.Add(GetBytes($"{entry.Name}={TextOf(entry)}\r\n"));
        return lines;
    }

    /// <param name="fileOf">The bytes of a file that came with the job.</param>
    public List<byte[]> ListParts(Func<string, byte[]> fileOf)
    {
        var pieces = new List<byte[]>();
        foreach (var entry in entries)
        {
            var file = entry.IsUpload ? entry.Value : null;
            pieces.Add(GetBytes(StepBody.HeadOfPart(entry.Name, file, entry.ContentType)));
            pieces.Add(file is null ? GetBytes(TextOf(entry)) : file == "" ? [] : fileOf(file));
            pieces.Add(GetBytes("\r\n"));
        }

        return [.. pieces, GetBytes(StepBody.EndOfParts)];
    }

    // Only a multipart form has room for a file. Browsers end each line of a text with CR LF.
    private static string TextOf(FormEntry entry) => entry.IsUpload
        ? entry.Value.Split('/')[^1]
        : entry.Value.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n')
            .Replace("\n", "\r\n", StringComparison.Ordinal);

    // The runtime's encoders keep other marks than the standard does.
    private void AddEscaped(StringBuilder text, string value)
    {
        foreach (var letter in GetBytes(value).Select(number => (char)number))
        {
            if (char.IsAsciiLetterOrDigit(letter) || letter is '*' or '-' or '.' or '_') text.Append(letter);
            else if (letter == ' ') text.Append('+');
            else text.Append(CultureInfo.InvariantCulture, $"%{(int)letter:X2}");
        }
    }

    /// <summary>A character that the charset lacks is sent as its number.</summary>
    private byte[] GetBytes(string text)
    {
        if (charset is UTF8Encoding || Ascii.IsValid(text)) return charset.GetBytes(text);

        var known = new StringBuilder();
        foreach (var rune in text.EnumerateRunes())
        {
            var letter = rune.ToString();
            known.Append(charset.GetString(charset.GetBytes(letter)) == letter ? letter : $"&#{rune.Value};");
        }

        return charset.GetBytes(known.ToString());
    }
}

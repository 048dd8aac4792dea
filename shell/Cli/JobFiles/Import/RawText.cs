using System.Buffers;
using System.Globalization;
using System.Text;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Texts that can hold any bytes, as the words of a shell do.</summary>
/// <remarks>A byte that is not UTF-8 is kept as half a character, U+DC80 to U+DCFF.</remarks>
internal static class RawText
{
    private const int FirstHalf = 0xDC00;

    public static char OfByte(byte value) => (char)(value < 0x80 ? value : FirstHalf + value);

    public static string Of(ReadOnlySpan<byte> bytes)
    {
        if (System.Text.Unicode.Utf8.IsValid(bytes)) return Encoding.UTF8.GetString(bytes);
        var text = new StringBuilder();
        while (!bytes.IsEmpty)
        {
            var isRune = Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done;
            if (isRune) text.Append(rune.ToString());
            else text.Append(OfByte(bytes[0]));
            bytes = bytes[(isRune ? length : 1)..];
        }

        return text.ToString();
    }

    public static byte[] Bytes(ReadOnlySpan<char> text)
    {
        var bytes = new byte[Encoding.UTF8.GetByteCount(text)];
        var count = 0;
        while (!text.IsEmpty)
        {
            var isRune = Rune.DecodeFromUtf16(text, out var rune, out var length) == OperationStatus.Done;
            if (!isRune && text[0] - FirstHalf is >= 0x80 and <= 0xFF and var raw) bytes[count++] = (byte)raw;
            else count += rune.EncodeToUtf8(bytes.AsSpan(count));
            text = text[length..];
        }

        return bytes[..count];
    }

    /// <summary>Whether it has only whole characters, so that a job file can hold it.</summary>
    public static bool IsText(string text) => Mended(text) == text;

    /// <summary>The text with a replacement character for each half.</summary>
    public static string Mended(string text) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text));

    /// <summary>Percent-encodes each byte that is not kept.</summary>
    public static string Encoded(string text, Func<char, bool> isKept)
    {
        var encoded = new StringBuilder();
        foreach (var value in Bytes(text))
        {
            if (value < 0x80 && isKept((char)value)) encoded.Append((char)value);
            else encoded.Append(CultureInfo.InvariantCulture, $"%{value:X2}");
        }

        return encoded.ToString();
    }

    /// <summary>A name or a value of a form.</summary>
    /// <param name="marks">What stays besides letters and digits.</param>
    public static string FormEncoded(string text, string marks) =>
        Encoded(text, c => c == ' ' || char.IsAsciiLetterOrDigit(c) || marks.Contains(c)).Replace(' ', '+');

    /// <summary>The beginning of a text, for a note.</summary>
    public static string Shown(string text) => text.Length <= 60 ? text : $"{text[..57]}...";
}

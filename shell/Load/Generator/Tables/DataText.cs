using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Hyperscale.Det.Shell.Load.Generator.Tables;

/// <summary>The encoding of a data file. A value that is not Unicode is read as windows-1252, which Excel
/// writes in Western Europe and America.</summary>
/// <remarks>Each value is decoded alone, so that a stray byte garbles no other value.</remarks>
internal sealed class DataText
{
    private static readonly Encoding Windows = CodePagesEncodingProvider.Instance.GetEncoding(1252)!;

    private readonly bool _isValid;
    private readonly bool _isMostlyUtf8;

    public DataText(byte[] saved)
    {
        if (FindWideEncoding(saved) is { } wide) saved = Encoding.Convert(wide, Encoding.UTF8, saved);
        var hasMark = saved.AsSpan().StartsWith("\uFEFF"u8);
        Bytes = RemoveMarks(new ArraySegment<byte>(saved).Slice(hasMark ? "\uFEFF"u8.Length : 0));
        _isValid = Utf8.IsValid(Bytes);
        _isMostlyUtf8 = _isValid || hasMark || IsMostlyUtf8(Bytes);
    }

    /// <summary>Without byte-order marks. Separators, quotes and line ends are those of ASCII.</summary>
    public ArraySegment<byte> Bytes { get; }

    /// <summary>Turns <see cref="Bytes"/> into raw text, and loses no byte.</summary>
    public Encoding RawEncoding => _isValid ? Encoding.UTF8 : Encoding.Latin1;

    /// <param name="raw">A part of the raw text.</param>
    /// <param name="isGuessed">Whether it was read as windows-1252.</param>
    public string Decode(string raw, out bool isGuessed)
    {
        isGuessed = false;
        if (_isValid || Ascii.IsValid(raw)) return raw;
        var bytes = RawEncoding.GetBytes(raw);
        isGuessed = !_isMostlyUtf8 || !Utf8.IsValid(bytes);
        return (isGuessed ? Windows : Encoding.UTF8).GetString(bytes);
    }

    // Without a mark, UTF-16 shows in the zero byte of its first character.
    private static Encoding? FindWideEncoding(byte[] saved) => saved switch
    {
        [0xFF, 0xFE, 0, 0, ..] => Encoding.UTF32,
        [0xFF, 0xFE, ..] or [not 0, 0, ..] => Encoding.Unicode,
        [0xFE, 0xFF, ..] or [0, not 0, ..] => Encoding.BigEndianUnicode,
        _ => null,
    };

    // Files that were joined keep the mark of each, and Windows adds Ctrl+Z at the end.
    private static ArraySegment<byte> RemoveMarks(ArraySegment<byte> bytes)
    {
        if (bytes is [.., 0x1A]) bytes = bytes[..^1];
        if (bytes.AsSpan().IndexOf("\n\uFEFF"u8) < 0) return bytes;
        var raw = Encoding.Latin1.GetString(bytes);
        return Encoding.Latin1.GetBytes(raw.Replace("\n\u00EF\u00BB\u00BF", "\n", StringComparison.Ordinal));
    }

    private static bool IsMostlyUtf8(ReadOnlySpan<byte> bytes)
    {
        var lead = 0;
        while (!bytes.IsEmpty)
        {
            var isValid = Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done;
            // In windows-1252, É or ß before a symbol happens to be UTF-8 too, as in "CAFÉ®".
            if (!isValid) lead--;
            else if (!rune.IsAscii && bytes[0] is not (0xC9 or 0xDF)) lead++;
            bytes = bytes[length..];
        }

        return lead >= 0;
    }
}

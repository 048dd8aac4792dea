using System.Buffers;
using System.Text;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>Converts a text file to UTF-8. The byte-order mark tells its encoding.</summary>
public static class SavedText
{
    /// <summary>The text in UTF-8 without a mark. Null, with a fault that says how to save it, if it is
    /// invalid.</summary>
    public static ReadOnlyMemory<byte>? ToUtf8(ReadOnlyMemory<byte> saved, out string fault)
    {
        var bytes = saved.Span;
        if (bytes.StartsWith("\uFEFF"u8)) saved = saved[3..];
        else if (bytes.StartsWith([(byte)0xFF, (byte)0xFE])) return FromUtf16(bytes[2..], false, out fault);
        else if (bytes.StartsWith([(byte)0xFE, (byte)0xFF])) return FromUtf16(bytes[2..], true, out fault);
        fault = FaultOf(saved.Span);
        if (fault != "") return null;
        return saved;
    }

    private static ReadOnlyMemory<byte>? FromUtf16(
        ReadOnlySpan<byte> bytes, bool isBigEndian, out string fault)
    {
        fault = "";
        var utf16 = new UnicodeEncoding(isBigEndian, byteOrderMark: false, throwOnInvalidBytes: true);
        try
        {
            return Encoding.UTF8.GetBytes(utf16.GetString(bytes));
        }
        catch (DecoderFallbackException)
        {
            fault = "is damaged UTF-16 text; save it as UTF-8";
            return null;
        }
    }

    private static string FaultOf(ReadOnlySpan<byte> bytes)
    {
        // JSON starts with an ASCII character, which has one zero byte in UTF-16.
        if (bytes.Length > 1 && bytes[0] == 0 != (bytes[1] == 0))
            return "is UTF-16 without a byte-order mark; save it as UTF-8";
        var rest = bytes;
        while (!rest.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(rest, out _, out var length) != OperationStatus.Done)
            {
                var place = TextPlace.Of(Encoding.UTF8.GetString(bytes[..^rest.Length]));
                return $"is not UTF-8 at {place}: the byte is 0x{rest[0]:x2}; "
                    + "save it as UTF-8 (it may be Latin-1 or Windows-1252)";
            }

            rest = rest[length..];
        }

        return "";
    }
}

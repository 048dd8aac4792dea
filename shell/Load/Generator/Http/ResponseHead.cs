using System.Buffers.Text;
using System.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>What a response's head says about its end and its connection; other headers are not looked at.
/// </summary>
internal struct ResponseHead
{
    private bool _isVersion10;
    private bool _saysClose;
    private bool _saysKeep;

    public int Status { get; private set; }

    /// <summary>Content-Length; null without one.</summary>
    public long? Length { get; private set; }

    /// <summary>Whether there is a transfer coding, and then whether the last one is "chunked".</summary>
    public bool IsCoded { get; private set; }

    public bool IsChunked { get; private set; }

    public KeepAlive KeepAlive { get; private set; }

    public readonly bool KeepsConnection =>
        !_saysClose && (!_isVersion10 || _saysKeep) && Status != 101 && !KeepAlive.IsUsedUp;

    /// <summary>Takes for example <c>HTTP/1.1 200 OK</c>; false when it is no status line.</summary>
    public bool TryTakeStatus(ReadOnlySpan<byte> line)
    {
        if (line.Length < 12 || !line.StartsWith("HTTP/1."u8)) return false;
        if (!char.IsAsciiDigit((char)line[7]) || line[8] != ' ') return false;
        if (line.Length > 12 && line[12] != ' ') return false;
        if (!TryReadDigits(line[9..12], out var status) || status < 100) return false;
        _isVersion10 = line[7] == '0';
        Status = (int)status;
        return true;
    }

    /// <summary>Takes a header; false when it is none, or contradicts an earlier one.</summary>
    public bool TryTakeHeader(ReadOnlySpan<byte> line)
    {
        // A folded line belongs to the header above it (RFC 9112, 5.2); none that matter here are so long.
        if (line[0] is (byte)' ' or (byte)'\t') return true;
        var colon = line.IndexOf((byte)':');
        if (colon <= 0) return false;
        // A blank there is wrong, but a proxy would read it (RFC 9112, 5.1).
        var name = line[colon - 1] <= ' ' ? line[..colon].TrimEnd(" \t"u8) : line[..colon];
        var value = line[(colon + 1)..];
        switch (name.Length)
        {
            case 10 when Ascii.EqualsIgnoreCase(name, "connection"u8):
                TakeConnection(value);
                return true;
            case 10 when Ascii.EqualsIgnoreCase(name, "keep-alive"u8):
                KeepAlive = KeepAlive.With(value);
                return true;
            case 14 when Ascii.EqualsIgnoreCase(name, "content-length"u8):
                var isFirst = Length is null;
                if (!TryReadDigits(Trimmed(value), out var length)) return false;
                if (!isFirst && Length != length) return false;
                Length = length;
                return true;
            case 17 when Ascii.EqualsIgnoreCase(name, "transfer-encoding"u8):
                IsCoded = true;
                var last = Trimmed(value[(value.LastIndexOf((byte)',') + 1)..]);
                IsChunked = Ascii.EqualsIgnoreCase(last, "chunked"u8);
                return true;
            default:
                return true;
        }
    }

    private void TakeConnection(ReadOnlySpan<byte> value)
    {
        // Nearly every response says this.
        if (value.SequenceEqual(" keep-alive"u8))
        {
            _saysKeep = true;
            return;
        }

        foreach (var range in value.Split((byte)','))
        {
            var option = Trimmed(value[range]);
            _saysClose |= Ascii.EqualsIgnoreCase(option, "close"u8);
            _saysKeep |= Ascii.EqualsIgnoreCase(option, "keep-alive"u8);
        }
    }

    private static ReadOnlySpan<byte> Trimmed(ReadOnlySpan<byte> text) => text.Trim(" \t"u8);

    private static bool TryReadDigits(ReadOnlySpan<byte> text, out long value)
    {
        value = 0;
        return text.Length > 0 && char.IsAsciiDigit((char)text[0])
            && Utf8Parser.TryParse(text, out value, out var used) && used == text.Length;
    }
}

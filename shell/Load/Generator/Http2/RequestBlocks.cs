using System.Text;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;

namespace Hyperscale.Det.Shell.Load.Generator.Http2;

/// <summary>Turns the heads of requests, which users write as HTTP/1.1, into the header blocks of one
/// connection. A head that comes again is not encoded again.</summary>
internal sealed class RequestBlocks(bool isTls)
{
    private const int KeptMax = 8;

    private readonly HpackEncoder _encoder = new();
    private readonly List<Kept> _kept = [];
    private byte[] _name = new byte[32];
    private int _oldest;

    /// <summary>How many blocks it has encoded.</summary>
    public long Encoded { get; private set; }

    /// <inheritdoc cref="HpackEncoder.Limit"/>
    public void Limit(long bytes) => _encoder.Limit(bytes);

    /// <summary>The block of a request; it must be sent, and is valid until the next call.</summary>
    /// <param name="headLength">Where the body begins.</param>
    public ReadOnlySpan<byte> Of(ReadOnlySpan<byte> request, out int headLength)
    {
        var (version, stale) = (_encoder.Table.Version, (Kept?)null);
        foreach (var known in _kept)
        {
            if (known.Version != version) stale ??= known;
            else if (request.StartsWith(known.Bytes.Written.Span[..known.HeadLength]))
                return known.Bytes.Written.Span[(headLength = known.HeadLength)..];
        }

        var kept = stale ?? Spare();
        headLength = request.IndexOf("\r\n\r\n"u8) + 4;
        // A block that changes the table is stale at once.
        (kept.Version, kept.HeadLength) = (version, headLength);
        kept.Bytes.Clear();
        kept.Bytes.Add(request[..headLength]);
        Encode(request[..(headLength - 2)], kept.Bytes);
        return kept.Bytes.Written.Span[headLength..];
    }

    // RFC 9113, 8.2.2. The host has become the authority.
    private static bool IsLeftOut(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        name.SequenceEqual("host"u8) || name.SequenceEqual("connection"u8)
        || name.SequenceEqual("keep-alive"u8) || name.SequenceEqual("proxy-connection"u8)
        || name.SequenceEqual("transfer-encoding"u8) || name.SequenceEqual("upgrade"u8)
        || (name.SequenceEqual("te"u8) && !Ascii.EqualsIgnoreCase(value, "trailers"u8));

    private static ReadOnlySpan<byte> HostIn(ReadOnlySpan<byte> lines)
    {
        while (TryTakeHeader(ref lines, out var name, out var value))
            if (Ascii.EqualsIgnoreCase(name, "host"u8)) return value;
        return [];
    }

    private static bool TryTakeHeader(
        scoped ref ReadOnlySpan<byte> lines, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        name = value = default;
        if (lines.IsEmpty) return false;
        var (colon, end) = (lines.IndexOf((byte)':'), lines.IndexOf("\r\n"u8));
        name = lines[..colon];
        value = lines[(colon + 1)..end].Trim(" \t"u8);
        lines = lines[(end + 2)..];
        return true;
    }

    private Kept Spare()
    {
        if (_kept.Count == KeptMax) return _kept[_oldest = (_oldest + 1) % KeptMax];
        _kept.Add(new Kept());
        return _kept[^1];
    }

    private void Encode(ReadOnlySpan<byte> head, ByteBuffer block)
    {
        Encoded++;
        var start = head[..head.IndexOf("\r\n"u8)];
        var lines = head[(start.Length + 2)..];
        var blank = start.IndexOf((byte)' ');
        _encoder.Begin(block);
        _encoder.Add(block, ":method"u8, start[..blank], mayRepeat: true);
        _encoder.Add(block, ":scheme"u8, isTls ? "https"u8 : "http"u8, mayRepeat: true);
        _encoder.Add(block, ":authority"u8, HostIn(lines), mayRepeat: true);
        _encoder.Add(block, ":path"u8, start[(blank + 1)..start.LastIndexOf((byte)' ')], mayRepeat: false);
        while (TryTakeHeader(ref lines, out var written, out var value))
        {
            if (written.Length > _name.Length) _name = new byte[written.Length];
            _ = Ascii.ToLower(written, _name, out var length);
            var name = _name.AsSpan(0, length);
            if (IsLeftOut(name, value)) continue;
            _encoder.Add(block, name, value, mayRepeat: !name.SequenceEqual("content-length"u8));
        }
    }

    private sealed class Kept
    {
        /// <summary>The head, and then its block.</summary>
        public ByteBuffer Bytes { get; } = new();

        public int HeadLength { get; set; }

        /// <summary>Of the table that the block refers to.</summary>
        public long Version { get; set; }
    }
}

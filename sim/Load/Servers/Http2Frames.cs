using System.Buffers.Binary;
using System.Text;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>RFC 9113, 6.</summary>
internal enum FrameKind : byte
{
    Data,
    Headers,
    Reset = 3,
    Settings,
    Ping = 6,
    GoAway,
    WindowUpdate,
    Continuation,
}

/// <summary>RFC 9113, 7.</summary>
internal enum Http2Code
{
    NoError = 0,
    InternalError = 2,
    RefusedStream = 7,
    EnhanceYourCalm = 11,
}

/// <summary>Writes the frames of one connection, and reads its header blocks.</summary>
/// <remarks>HPACK is the generator's own code. Its tests have the examples of the RFC.</remarks>
internal sealed class Http2Frames(Downstream down) : IHeaderSink
{
    public const int HeadBytes = 9;
    public const int PayloadBytesMax = 16 * 1024;
    public const int EndsStream = 0x01;
    public const int Acknowledges = 0x01;
    public const int EndsHeaders = 0x04;
    public const int Padded = 0x08;

    private static readonly string[] OfConnection =
    [
        "connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade", "proxy-authorization",
    ];

    private readonly HpackEncoder _encoder = new();
    private readonly HpackDecoder _decoder = new();
    private readonly ByteBuffer _block = new();
    private readonly List<(string Name, string Value)> _read = [];

    public void Write(FrameKind kind, int flags, int stream, ReadOnlySpan<byte> payload)
    {
        Span<byte> head = stackalloc byte[HeadBytes];
        BinaryPrimitives.WriteInt32BigEndian(head, (payload.Length << 8) | (int)kind);
        head[4] = (byte)flags;
        BinaryPrimitives.WriteInt32BigEndian(head[5..], stream);
        down.Write(head);
        down.Write(payload);
    }

    public void WriteNumbers(FrameKind kind, int stream, params ReadOnlySpan<int> numbers)
    {
        Span<byte> payload = stackalloc byte[4 * numbers.Length];
        for (var i = 0; i < numbers.Length; i++)
            BinaryPrimitives.WriteInt32BigEndian(payload[(4 * i)..], numbers[i]);
        Write(kind, 0, stream, payload);
    }

    public void WriteSettings(params ReadOnlySpan<(byte Name, int Value)> settings)
    {
        var payload = new byte[6 * settings.Length];
        for (var i = 0; i < settings.Length; i++)
        {
            payload[(6 * i) + 1] = settings[i].Name;
            BinaryPrimitives.WriteInt32BigEndian(payload.AsSpan((6 * i) + 2), settings[i].Value);
        }

        Write(FrameKind.Settings, 0, 0, payload);
    }

    /// <param name="isCut">Whether it takes two frames although it fits into one.</param>
    public void WriteHeaders(
        int stream, IEnumerable<(string Name, string Value)> headers, bool isLast, bool isCut)
    {
        _block.Clear();
        _encoder.Begin(_block);
        foreach (var (name, value) in headers)
            _encoder.Add(_block, Bytes(name.ToLowerInvariant()), Bytes(value), mayRepeat: true);
        var left = _block.Written.Span;
        var (kind, flags) = (FrameKind.Headers, isLast ? EndsStream : 0);
        for (var length = isCut ? left.Length / 2 : left.Length; ; length = left.Length)
        {
            length = Math.Min(length, PayloadBytesMax);
            Write(kind, flags | (length == left.Length ? EndsHeaders : 0), stream, left[..length]);
            left = left[length..];
            if (left.IsEmpty) return;
            (kind, flags) = (FrameKind.Continuation, 0);
        }
    }

    /// <summary>The request without its body; null if it breaks the rules of RFC 9113, 8.2 and 8.3.</summary>
    public SiteRequest? ReadRequest(ReadOnlySpan<byte> block)
    {
        _read.Clear();
        if (!_decoder.TryDecode(block, this)) return null;
        var first = _read.TakeWhile(header => header.Name.StartsWith(':')).ToList();
        var others = _read[first.Count..];
        if (others.Exists(header => header.Name.StartsWith(':') || OfConnection.Contains(header.Name)
            || header.Name.Any(char.IsAsciiLetterUpper)))
            return null;
        return first.OrderBy(header => header.Name, StringComparer.Ordinal).ToList() is
            [(":authority", var host), (":method", var method), (":path", var path), (":scheme", "http")]
            ? new SiteRequest(method, host, path, others, [])
            : null;
    }

    void IHeaderSink.Take(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        _read.Add((Encoding.Latin1.GetString(name), Encoding.Latin1.GetString(value)));

    private static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);
}

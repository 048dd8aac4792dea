using System.Buffers;
using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;

namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>Keeps the headers of a response, and as much of its body as is needed.</summary>
internal sealed class ResponseCapture
{
    /// <summary>Longest body that can be looked into, also after it was unpacked.</summary>
    public const int BodyBytesMax = 16 * 1024 * 1024;

    /// <summary>So much is kept of a body that may have to be shown.</summary>
    public const int StartBytesMax = 2 * 1024;

    private byte[] _headers = [];
    private byte[] _body = [];
    private int _headerLength;
    private int _bodyLength;
    private int _bodyLengthMax;

    public bool WantsBody { get; set; }

    /// <summary>Whether it wants a body that is HTML.</summary>
    public bool WantsPage { get; set; }

    /// <summary>Whether the start of every body is kept. From status 300 on, it always is.</summary>
    public bool WantsStart { get; set; }

    /// <summary>If not null, a response of HTTP/1.1 is kept only if it is a redirect or this user will show
    /// it.</summary>
    public LoadUser? OnlyFor { get; set; }

    /// <summary>Sees the response while it comes; null unless the step reads a stream.</summary>
    public StreamReading? Stream { get; set; }

    /// <summary>Whether the response is complete for its step, whatever the server would still
    /// send.</summary>
    public bool HasEnough => Stream?.HasEnough == true;

    public ReadOnlySpan<byte> Headers => _headers.AsSpan(0, _headerLength);

    /// <summary>What is kept of the body, as it came.</summary>
    public ReadOnlyMemory<byte> Body => _body.AsMemory(0, _bodyLength);

    /// <summary>Whether the body is longer than what is kept of it.</summary>
    public bool IsTooLong { get; private set; }

    public bool IsWanted(int status) => OnlyFor?.WillShow(status) != false || Redirect.IsStatus(status);

    /// <summary>Forgets the response; the memory of its body is free for others.</summary>
    public void Clear()
    {
        (_headerLength, _bodyLength, IsTooLong) = (0, 0, false);
        if (_body.Length > 0) ArrayPool<byte>.Shared.Return(_body);
        _body = [];
    }

    public void AddHeader(ReadOnlySpan<byte> line)
    {
        // A folded line goes on with the header above it (RFC 9112, 5.2).
        if (_headerLength > 0 && line is [(byte)' ' or (byte)'\t', ..])
        {
            _headers[_headerLength - 1] = (byte)' ';
            line = line.TrimStart(" \t"u8);
        }

        Append(ref _headers, ref _headerLength, line);
        Append(ref _headers, ref _headerLength, "\n"u8);
    }

    public void BeginBody(int status)
    {
        WantsBody = WantsBody || (WantsPage && HeaderLines.SayHtml(Headers));
        _bodyLengthMax = WantsBody ? BodyBytesMax : WantsStart || status >= 300 ? StartBytesMax : 0;
        Stream?.TakeHead(status, Headers);
    }

    public void AddBody(ReadOnlySpan<byte> bytes)
    {
        Stream?.TakeBody(bytes);
        var room = _bodyLengthMax - _bodyLength;
        if (bytes.Length > room)
        {
            IsTooLong = true;
            bytes = bytes[..room];
        }

        if (bytes.IsEmpty) return;
        if (_bodyLength + bytes.Length > _body.Length) Grow(_bodyLength + bytes.Length);
        bytes.CopyTo(_body.AsSpan(_bodyLength));
        _bodyLength += bytes.Length;
    }

    /// <summary>The body for people: unpacked and read in its charset, as far as that is possible.</summary>
    /// <param name="lengthMax">In characters; above zero.</param>
    public string BodyText(int lengthMax)
    {
        // No charset needs more than 4 bytes for a character.
        var bytesMax = (int)Math.Clamp(4L * lengthMax, StartBytesMax, BodyBytesMax);
        var plain = ContentDecoder.Unpack(Body, Headers, bytesMax, out _).Span;
        var text = BodyCharset.ToUtf8(plain, Headers, out _);
        return ClippedText.Of(Encoding.UTF8.GetString(text[..Math.Min(text.Length, bytesMax)]), lengthMax);
    }

    private void Grow(int length)
    {
        var larger = ArrayPool<byte>.Shared.Rent(Math.Max(length, 2 * _body.Length));
        Body.Span.CopyTo(larger);
        if (_body.Length > 0) ArrayPool<byte>.Shared.Return(_body);
        _body = larger;
    }

    private static void Append(ref byte[] buffer, ref int length, ReadOnlySpan<byte> bytes)
    {
        if (length + bytes.Length > buffer.Length)
            Array.Resize(ref buffer, Math.Max(512, 2 * (length + bytes.Length)));
        bytes.CopyTo(buffer.AsSpan(length));
        length += bytes.Length;
    }
}

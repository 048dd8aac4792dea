using System.Buffers;
using System.Buffers.Text;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;

namespace Hyperscale.Det.Shell.Load.Generator.Http2;

/// <summary>One request and its response (RFC 9113, 8.1). A user has one, and uses it again and
/// again.</summary>
/// <param name="onEnded">Gets the instant at which the session has ended it.</param>
internal sealed class Http2Stream(RequestTiming timing, Action<long> onEnded) : IHeaderSink
{
    private static readonly SearchValues<byte> InName = SearchValues.Create(
        "!\"#$%&'()*+,-./0123456789;<=>?@[\\]^_`abcdefghijklmnopqrstuvwxyz{|}~"u8);

    // Of the block that is being read.
    private int _blockStatus;
    private int _blockBytes;
    private long? _length;

    public Action<long> OnEnded => onEnded;

    public RequestTiming Timing { get; set; } = timing;

    public OutgoingRequest Request { get; private set; } = new();

    /// <summary>0 until it is opened.</summary>
    public int Id { get; set; }

    /// <summary>How many bytes of the request are in frames.</summary>
    public long Framed { get; set; }

    /// <summary>What is sent next of the body; empty at its end.</summary>
    public ReadOnlyMemory<byte> Unsent => Request.Whole.From(Framed);

    public long SendWindow { get; set; }

    /// <summary>Bytes that came since the server was last given room for more.</summary>
    public int Consumed { get; set; }

    /// <summary>0 until the final head has come.</summary>
    public int Status { get; private set; }

    public long BodyBytes { get; private set; }

    /// <summary>Why it has failed; null if it has not.</summary>
    public string? Error { get; set; }

    /// <summary>Whether the server has ended it with HTTP_1_1_REQUIRED, in place of a response.</summary>
    public bool NeedsHttp1 { get; set; }

    /// <summary>Whether it has ended, and its request is sent again.</summary>
    public bool IsToResend { get; set; }

    /// <summary>How many bytes its link had written before it was opened.</summary>
    public long WrittenBefore { get; set; }

    /// <summary>Whether its user wants no more of the response.</summary>
    public bool HasEnough => Request.Capture is { HasEnough: true };

    private bool HasBody => !Request.IsHead && Status is not (204 or 304);

    public void Begin(OutgoingRequest request)
    {
        Request = request;
        (Id, Consumed, Status, BodyBytes, Error, _length) = (0, 0, 0, 0, null, null);
        (NeedsHttp1, IsToResend) = (false, false);
        request.Capture?.Clear();
    }

    public void BeginBlock(long now)
    {
        (_blockStatus, _blockBytes) = (0, 0);
        Timing.Received(now);
    }

    public void Take(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (Error is not null) return;
        var isFirst = _blockBytes == 0;
        _blockBytes += name.Length + value.Length + HeaderTable.EntryBytes;
        if (_blockBytes > ResponseLines.BytesMax) Error = RequestErrors.TooLarge;
        else if (!(isFirst && Status == 0 ? TryTakeStatus(name, value) : TryTakeHeader(name, value)))
            Error = RequestErrors.Invalid;
    }

    /// <param name="isLast">Whether the block ends the stream.</param>
    public void EndBlock(bool isLast)
    {
        if (Error is not null) return;
        var (isTrailers, isInterim) = (Status != 0, _blockStatus is >= 100 and < 200);
        if (isTrailers ? !isLast : _blockStatus == 0 || (isInterim && isLast))
        {
            Error = RequestErrors.Invalid;
            return;
        }

        if (!isTrailers && !isInterim)
        {
            Status = _blockStatus;
            Request.Capture?.BeginBody(Status);
        }

        if (isLast) CheckLength();
    }

    public void TakeData(ReadOnlySpan<byte> data, bool isLast, long now)
    {
        BodyBytes += data.Length;
        if (Status == 0 || BodyBytes > (HasBody ? _length : 0))
        {
            Error = RequestErrors.Invalid;
            return;
        }

        Timing.Received(now);
        Request.Capture?.AddBody(data);
        if (isLast) CheckLength();
    }

    private static bool TryReadDigits(ReadOnlySpan<byte> text, out long number)
    {
        number = 0;
        return text is [>= (byte)'0' and <= (byte)'9', ..]
            && Utf8Parser.TryParse(text, out number, out var used) && used == text.Length;
    }

    private static void AddHeader(ResponseCapture capture, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        var line = ArrayPool<byte>.Shared.Rent(name.Length + 2 + value.Length);
        name.CopyTo(line);
        ": "u8.CopyTo(line.AsSpan(name.Length));
        value.CopyTo(line.AsSpan(name.Length + 2));
        capture.AddHeader(line.AsSpan(0, name.Length + 2 + value.Length));
        ArrayPool<byte>.Shared.Return(line);
    }

    private void CheckLength()
    {
        if (HasBody && BodyBytes < _length) Error = RequestErrors.Invalid;
    }

    // HTTP/2 has no status 101 (RFC 9113, 8.6).
    private bool TryTakeStatus(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (!name.SequenceEqual(":status"u8) || value.Length != 3) return false;
        if (!TryReadDigits(value, out var status) || status is < 100 or 101) return false;
        _blockStatus = (int)status;
        return true;
    }

    // RFC 9113, 8.2.1.
    private bool TryTakeHeader(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (name.IsEmpty || name.ContainsAnyExcept(InName)) return false;
        if (value.ContainsAny((byte)'\r', (byte)'\n', (byte)0)) return false;
        // Trailers and interim responses are skipped, as with HTTP/1.1.
        if (_blockStatus < 200) return true;
        if (Request.Capture is { } capture) AddHeader(capture, name, value);
        if (!name.SequenceEqual("content-length"u8)) return true;
        if (!TryReadDigits(value.Trim(" \t"u8), out var length)) return false;
        return (_length ??= length) == length;
    }
}

namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>How far a response has come.</summary>
internal enum ResponseProgress : byte
{
    /// <summary>More bytes are needed.</summary>
    Partial,
    Complete,

    /// <summary>It breaks the rules of HTTP/1.1, and so nobody can tell where it ends.</summary>
    Invalid,

    /// <summary>Its head, its trailers or the line of a chunk exceeds <see cref="ResponseLines.BytesMax"/>.
    /// </summary>
    TooLarge,
}

/// <summary>Reads HTTP/1.x responses from bytes that come in any pieces (RFC 9112).</summary>
/// <remarks>It keeps no body and allocates nothing while heads come in one piece. Interim responses are
/// skipped, except 101, after which the connection speaks another protocol.</remarks>
internal sealed class ResponseReader
{
    private enum Phase : byte
    {
        Status,
        Headers,
        Counted,
        UntilClose,
        ChunkSize,
        Chunk,
        ChunkEnd,
        Trailers,
        Over,
    }

    private readonly ResponseLines _lines = new();
    private ResponseHead _head;
    private ResponseCapture? _capture;
    private ResponseProgress _progress;
    private Phase _phase;
    private bool _isToHead;

    // Bytes of the body or of the chunk that are still to come.
    private long _left;

    public int Status => _head.Status;

    /// <summary>Whether the whole head of the final response has come.</summary>
    public bool HasHead => _phase > Phase.Headers;

    /// <summary>Bytes of the body so far, without the framing of chunks.</summary>
    public long BodyBytes { get; private set; }

    /// <summary>Whether the server takes another request on this connection.</summary>
    public bool KeepsConnection => _head.KeepsConnection && _phase == Phase.Over;

    public KeepAlive KeepAlive => _head.KeepAlive;

    /// <summary>Whether a byte of the final response has come.</summary>
    public bool HasBegun => _phase != Phase.Status || _lines.IsWithin;

    private bool IsInterim => _head.Status is >= 100 and < 200 and not 101;

    /// <summary>Gets ready for the next response.</summary>
    /// <param name="isToHead">Responses to HEAD have no body, whatever their headers say.</param>
    /// <param name="capture">Keeps what comes.</param>
    public void Begin(bool isToHead, ResponseCapture? capture = null)
    {
        (_isToHead, _capture) = (isToHead, capture);
        _progress = ResponseProgress.Partial;
        BodyBytes = 0;
        BeginHead();
    }

    /// <summary>Takes bytes up to the end of the response; <paramref name="used"/> of them belong to it.
    /// </summary>
    public ResponseProgress Read(ReadOnlySpan<byte> bytes, out int used)
    {
        used = 0;
        while (_progress == ResponseProgress.Partial)
        {
            var rest = bytes[used..];
            if (_phase is Phase.Counted or Phase.Chunk or Phase.UntilClose)
            {
                if (rest.IsEmpty) break;
                var taken = TakeBody(rest.Length);
                _capture?.AddBody(rest[..taken]);
                used += taken;
                continue;
            }

            var found = _lines.TryTake(rest, out var line, out var length);
            used += length;
            if (_lines.IsTooLong) _progress = ResponseProgress.TooLarge;
            if (!found) break;
            if (!TakeLine(line)) _progress = ResponseProgress.Invalid;
        }

        // All bytes were read first: if the response's own end is among them, the connection can stay.
        if (_progress == ResponseProgress.Partial && _capture?.HasEnough == true)
            _progress = ResponseProgress.Complete;
        return _progress;
    }

    /// <summary>The connection has ended; true when that is how the response ends.</summary>
    public bool IsCompleteAtClose()
    {
        if (_phase != Phase.UntilClose) return _progress == ResponseProgress.Complete;
        _progress = ResponseProgress.Complete;
        return true;
    }

    private void BeginHead()
    {
        _head = default;
        _capture?.Clear();
        _lines.Begin();
        _phase = Phase.Status;
    }

    private int TakeBody(int available)
    {
        var taken = _phase == Phase.UntilClose ? available : (int)Math.Min(available, _left);
        BodyBytes += taken;
        if (_phase == Phase.UntilClose) return taken;
        _left -= taken;
        if (_left > 0) return taken;
        if (_phase == Phase.Chunk) _phase = Phase.ChunkEnd;
        else Complete();
        return taken;
    }

    // False when the line breaks the rules.
    private bool TakeLine(ReadOnlySpan<byte> line)
    {
        switch (_phase)
        {
            case Phase.Status:
                _phase = Phase.Headers;
                if (!_head.TryTakeStatus(line)) return false;
                if (!IsInterim && _capture?.IsWanted(Status) == false) _capture = null;
                return true;
            case Phase.Headers:
                if (!line.IsEmpty)
                {
                    _capture?.AddHeader(line);
                    return _head.TryTakeHeader(line);
                }

                BeginBody();
                return true;
            case Phase.ChunkSize:
                if (!ChunkLine.TryRead(line, out _left)) return false;
                _lines.Begin();
                _phase = _left > 0 ? Phase.Chunk : Phase.Trailers;
                return true;
            case Phase.ChunkEnd:
                _phase = Phase.ChunkSize;
                return line.IsEmpty;
            case Phase.Trailers:
                if (line.IsEmpty) Complete();
                return true;
            case Phase.Counted or Phase.UntilClose or Phase.Chunk or Phase.Over:
            default:
                throw new System.Diagnostics.UnreachableException($"a line in {_phase}");
        }
    }

    // RFC 9112, 6.3.
    private void BeginBody()
    {
        if (IsInterim)
        {
            BeginHead();
            return;
        }

        _capture?.BeginBody(_head.Status);
        _left = _head.Length ?? 0;
        if (_isToHead || _head.Status is 101 or 204 or 304) Complete();
        else if (_head.IsChunked) BeginChunks();
        else if (_head.IsCoded || _head.Length is null) _phase = Phase.UntilClose;
        else if (_left == 0) Complete();
        else _phase = Phase.Counted;
    }

    private void BeginChunks()
    {
        _lines.Begin();
        _phase = Phase.ChunkSize;
    }

    private void Complete()
    {
        _phase = Phase.Over;
        _progress = ResponseProgress.Complete;
    }
}

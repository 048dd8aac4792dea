using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Http;

namespace Hyperscale.Det.Shell.Load.Generator.Http2;

/// <summary>The client's side of one connection of HTTP/2 (RFC 9113), as bytes in and bytes out. This part
/// sends.</summary>
/// <remarks>Each stream is written once. Unless it is cancelled, it comes out of <see cref="TryTakeEnded"/>
/// exactly once. The session calls no user, so nothing changes it while it reads.</remarks>
internal sealed partial class Http2Session
{
    /// <summary>Responses are used up as they come, so the server need never wait for room.</summary>
    public const int ReceiveWindow = 1 << 30;

    private const int FirstWindow = 65_535;
    private const int IdMax = int.MaxValue - 2;

    // Bodies are cut into frames only as fast as the socket takes them.
    private const int OutputBytesMax = 64 * 1024;

    private readonly Dictionary<int, Http2Stream> _open = [];
    private readonly Queue<Http2Stream> _sending = new();
    private readonly Queue<Http2Stream> _ended = new();
    private readonly ByteBuffer _output = new();
    private readonly RequestBlocks _blocks;
    private readonly int _receiveWindow;
    private long _sendWindow = FirstWindow;
    private int _streamWindow = FirstWindow;
    private int _nextId = 1;

    public Http2Session(bool isTls, int receiveWindow = ReceiveWindow)
    {
        (_blocks, _receiveWindow) = (new RequestBlocks(isTls), receiveWindow);
        _output.Add(Preface);
        Setting.Write(
            _output,
            new(Setting.EnablePush, 0),
            new(Setting.InitialWindowSize, (uint)receiveWindow),
            new(Setting.MaxHeaderListSize, ResponseLines.BytesMax));
        if (receiveWindow > FirstWindow)
            Frame.WriteNumbers(_output, FrameType.WindowUpdate, 0, receiveWindow - FirstWindow);
    }

    /// <summary>What a client sends first.</summary>
    public static ReadOnlySpan<byte> Preface => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8;

    /// <summary>How many streams are open.</summary>
    public int Count => _open.Count;

    /// <summary>How many streams it has ever opened.</summary>
    public int Opened => _nextId / 2;

    /// <summary>How many streams the server takes at once; null until it has said so.</summary>
    public int? StreamsMax { get; private set; }

    /// <summary>Whether it opens no stream any more. Those that are open go on.</summary>
    public bool IsRetired { get; private set; }

    /// <summary>Whether the connection must be closed. All streams have ended then.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>Whether a ping is not answered yet.</summary>
    public bool IsPinging { get; private set; }

    /// <summary>The server may allow only one stream, so the second one waits for its settings.</summary>
    public bool CanOpen => !IsRetired && Count < (StreamsMax ?? 1);

    public void Open(Http2Stream stream)
    {
        Invariant.Holds(CanOpen);
        // The server still counts the streams that were left to it.
        if (Count + _left.Count >= StreamsMax) ResetLeft(long.MaxValue);
        var (request, start) = (stream.Request, _output.Length);
        var block = _blocks.Of(request.Bytes.Span, out var headLength);
        (stream.Id, stream.Framed, stream.SendWindow) = (_nextId, headLength, _streamWindow);
        _open.Add(stream.Id, stream);
        _nextId += 2;
        IsRetired |= _nextId == IdMax || request.ClosesConnection;
        var (type, flags) = (FrameType.Headers, stream.Unsent.IsEmpty ? Frame.EndsStream : 0);
        for (; block.Length > Frame.LengthMax; block = block[Frame.LengthMax..])
        {
            Frame.Write(_output, type, flags, stream.Id, block[..Frame.LengthMax]);
            (type, flags) = (FrameType.Continuation, 0);
        }

        Frame.Write(_output, type, flags | Frame.EndsHeaders, stream.Id, block);
        stream.Timing.Sent(_output.Length - start);
        if (!stream.Unsent.IsEmpty) _sending.Enqueue(stream);
    }

    /// <summary>Gives up an open stream.</summary>
    public void Cancel(Http2Stream stream)
    {
        Forget(stream);
        WriteReset(stream.Id, Http2Errors.Cancel);
    }

    public void Retire() => IsRetired = true;

    /// <summary>When its acknowledgement comes, the server has read all that was sent before.</summary>
    public void Ping()
    {
        IsPinging = true;
        Frame.WriteNumbers(_output, FrameType.Ping, 0, 0, 0);
    }

    /// <summary>Tells the server that the connection is about to be closed.</summary>
    public void Leave()
    {
        if (!IsBroken) Frame.WriteNumbers(_output, FrameType.GoAway, 0, 0, Http2Errors.None);
    }

    /// <summary>What is to be sent next; empty if there is nothing. It is valid until the next
    /// call.</summary>
    public ReadOnlyMemory<byte> TakeOutput()
    {
        // Bodies take turns, a frame each, until none of them has room.
        for (var blocked = 0; blocked < _sending.Count && _output.Length < OutputBytesMax;)
        {
            var stream = _sending.Dequeue();
            blocked = TryWriteData(stream) ? 0 : blocked + 1;
            if (!stream.Unsent.IsEmpty) _sending.Enqueue(stream);
        }

        var output = _output.Written;
        _output.Clear();
        _repliesUnsent = 0;
        return output;
    }

    public bool TryTakeEnded([NotNullWhen(true)] out Http2Stream? stream) => _ended.TryDequeue(out stream);

    /// <summary>The connection has ended.</summary>
    /// <param name="error">Names how, for responses that had begun.</param>
    /// <param name="unanswered">Names it for the others.</param>
    public void OnClosed(string error, string unanswered = RequestErrors.NoAnswer)
    {
        (IsRetired, IsBroken) = (true, true);
        foreach (var stream in _open.Values)
            End(stream, _goAwayError ?? (stream.Status == 0 ? unanswered : error));
    }

    private bool TryWriteData(Http2Stream stream)
    {
        // With its head, a frame fills one record of TLS.
        var room = Math.Min(Math.Min(_sendWindow, stream.SendWindow), Frame.LengthMax - Frame.HeadBytes);
        if (room <= 0) return false;
        var data = stream.Unsent.Span[..(int)Math.Min(room, stream.Unsent.Length)];
        stream.Framed += data.Length;
        Frame.Write(_output, FrameType.Data, stream.Unsent.IsEmpty ? Frame.EndsStream : 0, stream.Id, data);
        _sendWindow -= data.Length;
        stream.SendWindow -= data.Length;
        stream.Timing.Sent(Frame.HeadBytes + data.Length);
        return true;
    }

    private void End(Http2Stream stream, string? error)
    {
        stream.Error = error;
        Forget(stream);
        _ended.Enqueue(stream);
    }

    private void Forget(Http2Stream stream)
    {
        Invariant.Holds(_open.Remove(stream.Id));
        if (stream.Unsent.IsEmpty) return;
        for (var left = _sending.Count; left > 0; left--)
            if (_sending.Dequeue() is var other && other != stream) _sending.Enqueue(other);
    }
}

using System.Buffers.Binary;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;

namespace Hyperscale.Det.Shell.Load.Generator.Http2;

/// <summary>Reads the server's frames. A handler returns the code of a connection error.</summary>
internal sealed partial class Http2Session
{
    // A server that asks and never reads must not fill the memory.
    private const int RepliesUnsentMax = 10_000;

    private readonly HpackDecoder _decoder = new();

    // A frame that came in pieces, and a header block that came in several frames.
    private readonly ByteBuffer _held = new();
    private readonly ByteBuffer _block = new();
    private Frame? _continued;
    private int _consumed;
    private int _repliesUnsent;
    private string? _goAwayError;

    // The last stream that a server takes which is leaving; null if it is not.
    private int? _lastTaken;

    /// <summary>How many requests the server took, if it has ended the connection in order before it had read
    /// them all.</summary>
    public int? RequestsTaken { get; private set; }

    /// <summary>Whether the server has ended a stream or the connection with HTTP_1_1_REQUIRED.</summary>
    public bool NeedsHttp1 { get; private set; }

    /// <summary>Whether the server has said that it did not process an ended stream (RFC 9113, 8.7).
    /// </summary>
    public bool WasTurnedAway(Http2Stream stream) =>
        stream.Status == 0 && (stream.Error == Http2Errors.Refused || stream.Id > _lastTaken);

    /// <summary>Takes bytes, which come in any pieces.</summary>
    public void Receive(ReadOnlySpan<byte> bytes, long now)
    {
        while (_held.Length > 0 && !bytes.IsEmpty && !IsBroken)
        {
            var held = _held.Written.Span;
            var wanted = Frame.HeadBytes + (held.Length < Frame.HeadBytes ? 0 : Frame.Read(held).Length);
            var taken = Math.Min(wanted - held.Length, bytes.Length);
            _held.Add(bytes[..taken]);
            bytes = bytes[taken..];
            if (ReadFrames(_held.Written.Span, now).IsEmpty) _held.Clear();
        }

        _held.Add(ReadFrames(bytes, now));
    }

    // Returns the start of a frame that is not whole yet.
    private ReadOnlySpan<byte> ReadFrames(ReadOnlySpan<byte> bytes, long now)
    {
        while (bytes.Length >= Frame.HeadBytes && !IsBroken)
        {
            var frame = Frame.Read(bytes);
            if (StreamsMax is null && (frame.Type != FrameType.Settings || frame.Has(Frame.Acknowledges)))
                Break(Http2Errors.Protocol, RequestErrors.NoHttp2);
            else if (frame.Length > Frame.LengthMax) Break(Http2Errors.FrameSize, RequestErrors.Invalid);
            if (IsBroken || bytes.Length < Frame.HeadBytes + frame.Length) break;
            var code = OnFrame(frame, bytes.Slice(Frame.HeadBytes, frame.Length), now);
            if (code != Http2Errors.None) Break(code, RequestErrors.Invalid);
            bytes = bytes[(Frame.HeadBytes + frame.Length)..];
        }

        return IsBroken ? [] : bytes;
    }

    private int OnFrame(Frame frame, ReadOnlySpan<byte> payload, long now)
    {
        if (_continued is not null != (frame.Type == FrameType.Continuation)) return Http2Errors.Protocol;
        // Unknown types are ignored (RFC 9113, 5.5).
        if (frame.Type > FrameType.Continuation) return Http2Errors.None;
        if (!HasValidStream(frame)) return Http2Errors.Protocol;
        if (!HasValidLength(frame)) return Http2Errors.FrameSize;
        return frame.Type switch
        {
            FrameType.Data => OnData(frame, payload, now),
            FrameType.Headers => OnHeaders(frame, payload, now),
            FrameType.Continuation => OnContinuation(frame, payload, now),
            FrameType.Reset => OnReset(frame, payload),
            FrameType.Settings => OnSettings(frame, payload),
            FrameType.Ping => OnPing(frame, payload),
            FrameType.GoAway => OnGoAway(payload),
            FrameType.WindowUpdate => OnWindowUpdate(frame, Frame.ReadNumber(payload)),
            FrameType.Priority => Http2Errors.None,
            // Our settings forbid it.
            FrameType.PushPromise => Http2Errors.Protocol,
        };
    }

    // Frames of a stream that has ended may still be on their way, and are ignored.
    private bool HasValidStream(Frame frame) => frame.Type switch
    {
        FrameType.Settings or FrameType.Ping or FrameType.GoAway => frame.Stream == 0,
        FrameType.Priority => frame.Stream != 0,
        FrameType.WindowUpdate when frame.Stream == 0 => true,
        _ => frame.Stream % 2 == 1 && frame.Stream < _nextId,
    };

    private static bool HasValidLength(Frame frame) => frame.Type switch
    {
        FrameType.Reset or FrameType.WindowUpdate => frame.Length == 4,
        FrameType.Priority => frame.Length == 5,
        FrameType.Ping => frame.Length == 8,
        FrameType.GoAway => frame.Length >= 8,
        FrameType.Settings when frame.Has(Frame.Acknowledges) => frame.Length == 0,
        FrameType.Settings => frame.Length % Setting.Bytes == 0,
        _ => true,
    };

    private int OnData(Frame frame, ReadOnlySpan<byte> payload, long now)
    {
        if (!frame.TryUnwrap(ref payload)) return Http2Errors.Protocol;
        _consumed = GiveRoom(0, _consumed + frame.Length);
        var isLast = frame.Has(Frame.EndsStream);
        if (!_open.TryGetValue(frame.Stream, out var stream))
        {
            // It goes on sending what nobody wants.
            if (_left.Remove(frame.Stream) && !isLast) WriteReset(frame.Stream, Http2Errors.Cancel);
            return Http2Errors.None;
        }

        stream.TakeData(payload, isLast, now);
        if (!TryEnd(stream, isLast, now))
            stream.Consumed = GiveRoom(stream.Id, stream.Consumed + frame.Length);
        return Http2Errors.None;
    }

    private int OnHeaders(Frame frame, ReadOnlySpan<byte> payload, long now)
    {
        if (!frame.TryUnwrap(ref payload)) return Http2Errors.Protocol;
        if (frame.Has(Frame.EndsHeaders)) return OnBlock(frame, payload, now);
        _continued = frame;
        _block.Clear();
        _block.Add(payload);
        return Http2Errors.None;
    }

    private int OnContinuation(Frame frame, ReadOnlySpan<byte> payload, long now)
    {
        var first = _continued!.Value;
        if (frame.Stream != first.Stream) return Http2Errors.Protocol;
        if (_block.Length + payload.Length > ResponseLines.BytesMax)
        {
            // A block that is not read leaves the table behind, so the other streams are lost too.
            Break(Http2Errors.Calm, RequestErrors.TooLarge);
            return Http2Errors.None;
        }

        _block.Add(payload);
        if (!frame.Has(Frame.EndsHeaders)) return Http2Errors.None;
        _continued = null;
        return OnBlock(first, _block.Written.Span, now);
    }

    private int OnBlock(Frame first, ReadOnlySpan<byte> block, long now)
    {
        if (_open.TryGetValue(first.Stream, out var stream)) stream.BeginBlock(now);
        if (!_decoder.TryDecode(block, stream)) return Http2Errors.Compression;
        if (first.Has(Frame.EndsStream)) _left.Remove(first.Stream);
        if (stream is null) return Http2Errors.None;
        stream.EndBlock(first.Has(Frame.EndsStream));
        _ = TryEnd(stream, first.Has(Frame.EndsStream), now);
        return Http2Errors.None;
    }

    private int OnReset(Frame frame, ReadOnlySpan<byte> payload)
    {
        _left.Remove(frame.Stream);
        if (!_open.TryGetValue(frame.Stream, out var stream)) return Http2Errors.None;
        var code = BinaryPrimitives.ReadUInt32BigEndian(payload);
        stream.NeedsHttp1 = code == Http2Errors.Http1Required && stream.Status == 0;
        NeedsHttp1 |= stream.NeedsHttp1;
        End(stream, Http2Errors.OfReset(code));
        return Http2Errors.None;
    }

    private int OnSettings(Frame frame, ReadOnlySpan<byte> payload)
    {
        if (frame.Has(Frame.Acknowledges)) return Http2Errors.None;
        StreamsMax ??= int.MaxValue;
        for (; !payload.IsEmpty; payload = payload[Setting.Bytes..])
            if (OnSetting(Setting.Read(payload)) is not Http2Errors.None and var code) return code;
        return Reply(FrameType.Settings, []);
    }

    private int OnSetting(Setting setting)
    {
        switch (setting)
        {
            case (Setting.EnablePush, > 1) or (Setting.MaxFrameSize, < Frame.LengthMax or >= 1 << 24):
                return Http2Errors.Protocol;
            case (Setting.InitialWindowSize, > int.MaxValue):
                return Http2Errors.FlowControl;
            case (Setting.InitialWindowSize, var window):
                // A window can become negative by this (RFC 9113, 6.9.2).
                foreach (var stream in _open.Values) stream.SendWindow += window - _streamWindow;
                _streamWindow = (int)window;
                break;
            case (Setting.HeaderTableSize, var bytes):
                _blocks.Limit(bytes);
                break;
            case (Setting.MaxConcurrentStreams, var count):
                StreamsMax = (int)Math.Min(count, int.MaxValue);
                break;
            default:
                break;
        }

        return Http2Errors.None;
    }

    private int OnPing(Frame frame, ReadOnlySpan<byte> payload)
    {
        if (!frame.Has(Frame.Acknowledges)) return Reply(FrameType.Ping, payload);
        IsPinging = false;
        return Http2Errors.None;
    }

    // The server goes on with the streams up to the last one that it names (RFC 9113, 6.8).
    private int OnGoAway(ReadOnlySpan<byte> payload)
    {
        var (last, code) = (Frame.ReadNumber(payload), BinaryPrimitives.ReadUInt32BigEndian(payload[4..]));
        IsRetired = true;
        if (code != Http2Errors.None) _goAwayError = Http2Errors.OfGoAway(code);
        else if (last > 0 && last < _nextId - 2) RequestsTaken = (last + 1) / 2;
        // Apache says INTERNAL_ERROR when it reloads.
        if (code is Http2Errors.None or Http2Errors.Internal) _lastTaken = last;
        NeedsHttp1 |= code == Http2Errors.Http1Required;
        foreach (var stream in _open.Values)
        {
            if (stream.Id <= last) continue;
            stream.NeedsHttp1 = code == Http2Errors.Http1Required && stream.Status == 0;
            End(stream, _goAwayError ?? Http2Errors.TooLate);
        }

        return Http2Errors.None;
    }

    private int OnWindowUpdate(Frame frame, int added)
    {
        if (frame.Stream == 0)
        {
            _sendWindow += added;
            if (added == 0) return Http2Errors.Protocol;
            return _sendWindow > int.MaxValue ? Http2Errors.FlowControl : Http2Errors.None;
        }

        if (!_open.TryGetValue(frame.Stream, out var stream)) return Http2Errors.None;
        stream.SendWindow += added;
        if (added > 0 && stream.SendWindow <= int.MaxValue) return Http2Errors.None;
        Reset(stream, added == 0 ? Http2Errors.Protocol : Http2Errors.FlowControl, RequestErrors.Invalid);
        return Http2Errors.None;
    }

    // Ends a stream whose response is whole, is wrong, or is long enough for its user.
    private bool TryEnd(Http2Stream stream, bool isLast, long now)
    {
        // A server can answer before it has the whole request (RFC 9113, 8.1).
        if (isLast && stream.Unsent.IsEmpty) End(stream, stream.Error);
        else if (stream.Error is not null) Reset(stream, Http2Errors.Protocol, stream.Error);
        else if (stream.HasEnough && stream.Unsent.IsEmpty) LeaveToServer(stream, now);
        else if (isLast || stream.HasEnough) Reset(stream, Http2Errors.Cancel, null);
        else return false;
        return true;
    }

    private void Reset(Http2Stream stream, int code, string? error)
    {
        WriteReset(stream.Id, code);
        End(stream, error);
    }

    // Returns how much is still consumed.
    private int GiveRoom(int stream, int consumed)
    {
        if (consumed <= _receiveWindow / 2) return consumed;
        Frame.WriteNumbers(_output, FrameType.WindowUpdate, stream, consumed);
        return 0;
    }

    private int Reply(FrameType type, ReadOnlySpan<byte> payload)
    {
        Frame.Write(_output, type, Frame.Acknowledges, 0, payload);
        return ++_repliesUnsent > RepliesUnsentMax ? Http2Errors.Calm : Http2Errors.None;
    }

    private void Break(int code, string error)
    {
        (IsRetired, IsBroken) = (true, true);
        Frame.WriteNumbers(_output, FrameType.GoAway, 0, 0, code);
        foreach (var stream in _open.Values) End(stream, error);
    }
}

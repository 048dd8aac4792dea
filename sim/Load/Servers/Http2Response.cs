using System.Globalization;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>One stream of HTTP/2: the request that it collects, and the response that it writes.</summary>
/// <remarks>It does not heed the generator's windows, which are larger than all responses of a
/// world.</remarks>
internal sealed class Http2Response(
    ServerConnection connection, Http2Server server, WireRequest wire, SiteRequest request) : IResponseWriter
{
    private readonly Downstream _down = connection.Socket.Down;
    private readonly Backend _backend = connection.Backend;
    private readonly Http2Frames _frames = server.Frames;

    public WireRequest Wire => wire;

    /// <summary>Without its body.</summary>
    public SiteRequest Request => request;

    /// <summary>As far as it was offered.</summary>
    public List<byte> Body { get; } = [];

    /// <summary>How many bytes of the body the generator may still send.</summary>
    public int Window { get; set; }

    /// <summary>Whether the whole request has arrived.</summary>
    public bool HasRequest { get; set; }

    public bool IsOpen => connection.IsOpen && server.IsOpen(this);

    public void Head(SiteResponse response, int? length, bool hasBody)
    {
        if (_backend.DrawRarity())
            WriteHeaders([(":status", "103"), ("link", "</style.css>")], isLast: false);
        List<(string, string)> headers =
            [(":status", response.Status.ToString(CultureInfo.InvariantCulture)), .. response.Headers];
        if (length is { } bytes && response.Status is not (204 or 304) && !_backend.DrawRarity())
            headers.Add(("content-length", bytes.ToString(CultureInfo.InvariantCulture)));
        WriteHeaders(headers, isLast: !hasBody);
        wire.Head = _down.Mark();
        if (!hasBody) Finish();
    }

    public void Piece(byte[] bytes, bool isLast)
    {
        var hasTrailers = isLast && _backend.DrawRarity();
        for (var left = bytes.AsSpan(); !left.IsEmpty;)
        {
            var data = left[..Math.Min(left.Length, Http2Frames.PayloadBytesMax)];
            left = left[data.Length..];
            var flags = left.IsEmpty && isLast && !hasTrailers ? Http2Frames.EndsStream : 0;
            if (data.Length < 1000 && _backend.DrawRarity())
                _frames.Write(FrameKind.Data, flags | Http2Frames.Padded, wire.Stream, [3, .. data, 0, 0, 0]);
            else _frames.Write(FrameKind.Data, flags, wire.Stream, data);
            wire.Body.Add(_down.Mark(data.Length));
        }

        wire.Pieces.Add(_down.Mark());
        if (hasTrailers) WriteHeaders([("server-timing", "db;dur=5")], isLast: true);
        if (isLast) Finish();
    }

    public void End()
    {
        _frames.Write(FrameKind.Data, Http2Frames.EndsStream, wire.Stream, []);
        Finish();
    }

    public void Break()
    {
        if (_backend.Rng.Chance(1, 3))
        {
            connection.Break(resets: _backend.Rng.Chance(1, 2));
            return;
        }

        server.Reset(wire, Http2Code.InternalError);
        server.OnEnded(this);
        _down.Flush();
    }

    private void WriteHeaders(List<(string, string)> headers, bool isLast)
    {
        _frames.WriteHeaders(wire.Stream, headers, isLast, isCut: _backend.DrawRarity());
        wire.First ??= _down.Mark();
    }

    private void Finish()
    {
        wire.End = _down.Mark();
        // The server needs no more of a request that it has answered (RFC 9113, 8.1).
        if (!HasRequest) _frames.WriteNumbers(FrameKind.Reset, wire.Stream, (int)Http2Code.NoError);
        if (_backend.DrawRarity()) _frames.WriteNumbers(FrameKind.Ping, 0, 1, 2);
        server.OnEnded(this);
    }
}

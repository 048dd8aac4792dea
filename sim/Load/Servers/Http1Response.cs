using System.Globalization;
using System.Text;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>Writes one response of HTTP/1.1: with a length, in chunks, or until the close.</summary>
internal sealed class Http1Response(ServerConnection connection, Http1Server server, WireRequest wire)
    : IResponseWriter
{
    private readonly Downstream _down = connection.Socket.Down;
    private readonly Backend _backend = connection.Backend;
    private bool _isChunked;

    /// <summary>Whether the connection ends with it, whatever else the server wants.</summary>
    public bool Closes { get; init; }

    public bool IsOpen => connection.IsOpen;

    public void Continue()
    {
        WriteHead("100 Continue", []);
        _down.Flush();
    }

    public void Head(SiteResponse response, int? length, bool hasBody)
    {
        if (_backend.DrawRarity()) WriteHead("103 Early Hints", [("Link", "</style.css>; rel=preload")]);
        if (response.Status == 101)
        {
            Upgrade(response);
            return;
        }

        wire.IsUntilClose = hasBody && _backend.Rng.Chance(_backend.Plan.UntilClosePerMille, 1000);
        _isChunked = hasBody && !wire.IsUntilClose && (length is null || _backend.DrawRarity());
        List<(string, string)> headers =
            [.. response.Headers, .. server.HeadersOf(wire, Closes || wire.IsUntilClose)];
        if (_isChunked) headers.Add(("Transfer-Encoding", "chunked"));
        else if (!wire.IsUntilClose && length is { } bytes && response.Status is not (204 or 304))
            headers.Add(("Content-Length", bytes.ToString(CultureInfo.InvariantCulture)));
        WriteHead($"{response.Status.ToString(CultureInfo.InvariantCulture)} Answer", headers);
        wire.Head = _down.Mark();
        if (!hasBody) End();
    }

    public void Piece(byte[] bytes, bool isLast)
    {
        if (_isChunked && bytes.Length > 0)
            Write($"{bytes.Length:x}{(_backend.DrawRarity() ? ";a=b" : "")}\r\n");
        _down.Write(bytes);
        wire.Body.Add(_down.Mark(bytes.Length));
        wire.Pieces.Add(wire.Body[^1]);
        if (_isChunked && bytes.Length > 0) Write("\r\n");
        if (isLast) End();
    }

    public void End()
    {
        if (_isChunked) Write(_backend.DrawRarity() ? "0\r\nServer-Timing: db;dur=5\r\n\r\n" : "0\r\n\r\n");
        if (wire.IsUntilClose) connection.Close(lingers: true);
        wire.End = _down.Mark();
        if (!wire.IsUntilClose) server.OnAnswered();
    }

    // An orderly close would look like the end of a response that has no length.
    public void Break() => connection.Break(resets: wire.IsUntilClose || _backend.Rng.Chance(1, 2));

    private void Upgrade(SiteResponse response)
    {
        var webSocket = new WebSocketServer(connection, wire);
        WriteHead("101 Switching Protocols", [.. response.Headers, .. webSocket.Headers]);
        wire.End = wire.Head = _down.Mark();
        connection.Protocol = webSocket;
        webSocket.Send(response.Pieces);
    }

    private void WriteHead(string status, List<(string Name, string Value)> headers)
    {
        Write("H");
        wire.First ??= _down.Mark();
        Write($"TTP/1.1 {status}\r\n");
        foreach (var (name, value) in headers) Write($"{name}: {value}\r\n");
        Write("\r\n");
    }

    private void Write(string text) => _down.Write(Encoding.Latin1.GetBytes(text));
}

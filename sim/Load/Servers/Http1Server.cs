using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>Reads requests of HTTP/1.1 as a server or a forward proxy, and decides how long their connection
/// lives.</summary>
internal sealed class Http1Server(ServerConnection connection, bool isProxy) : IProtocol
{
    private readonly TcpSocket _socket = connection.Socket;
    private readonly ServerPlan _plan = connection.Backend.Plan;

    // The request whose body is being offered.
    private (WireRequest Wire, byte[] Body, int Filled)? _filling;
    private Moment? _headSent;
    private int _taken;
    private bool _isBusy;
    private bool _isReloading;
    private bool _isDeaf;

    public int Read(ReadOnlySpan<byte> bytes, long position, Moment sent)
    {
        if (_filling is not null) return ReadBody(bytes);
        if (_socket.Wire.Requests.Count == 0 && bytes.StartsWith("PRI "u8) && !isProxy)
            return (connection.Protocol = new Http2Server(connection)).Read(bytes, position, sent);
        if (_headSent is null) connection.OnArrival(position + 1, BeBusy);
        _headSent ??= sent;
        if (bytes.IndexOf("\r\n\r\n"u8) is not (>= 0 and var length)) return 0;
        (sent, _headSent) = (_headSent, null);
        if (Http1Head.Read(bytes[..length], out var bodyBytes, out var fault) is not { } request)
            return connection.Refuse(fault, bytes);
        length += 4;
        if (isProxy && request.Method == "CONNECT") AwaitTunnel(position + length, sent);
        else if ((isProxy ? Http1Head.Forwarded(request) : request) is not { Target: ['/', ..] } own)
            return connection.Refuse($"asked for '{request.Target}'", bytes);
        else Await(own with { Body = new byte[bodyBytes] }, length, position + length, sent);
        return length;
    }

    // A new connection gets its first response, as with nginx.
    public void Reload()
    {
        _isReloading = true;
        if (!_isBusy && _taken > 0) connection.Close(lingers: false);
    }

    /// <summary>The headers that say what becomes of the connection after this response.</summary>
    public IEnumerable<(string Name, string Value)> HeadersOf(WireRequest wire, bool closes)
    {
        var isUsedUp = _taken >= _plan.RequestsMax && _plan.AnnouncesClose;
        if (isProxy && _plan.ProxyCloses) yield break;
        if (closes || wire.ClosesConnection || _isReloading || (isUsedUp && _taken % 2 == 0))
        {
            _socket.Wire.IsRetired = true;
            yield return ("Connection", "close");
            yield break;
        }

        var isAsked = wire.Logged!.Request.Says("Connection", "keep-alive");
        if (isProxy || isAsked) yield return ("Connection", "keep-alive");
        if (isUsedUp)
        {
            _socket.Wire.IsRetired = true;
            yield return ("Keep-Alive", "max=0");
        }
        else if (_plan is { AnnouncesClose: true, IdleTimeout: { } timeout } && (isAsked || !_plan.IsTerse))
        {
            _socket.Wire.KeepAlive = Duration.FromSeconds(timeout.Milliseconds / 1000);
            yield return ("Keep-Alive", $"timeout={timeout.Milliseconds / 1000}");
        }
    }

    /// <summary>The whole response is written.</summary>
    public void OnAnswered()
    {
        _isBusy = false;
        if (isProxy && _plan.ProxyCloses)
        {
            // It needs a moment, in which a further request can arrive. Nobody reads that.
            (_socket.Wire.IsRetired, _isDeaf) = (true, true);
            connection.After(_socket.Wire.RoundTrip * 2, () => connection.Close(lingers: true));
        }
        else if (_socket.Wire.IsRetired) connection.Close(lingers: true);
        else if (_isReloading || _taken >= _plan.RequestsMax) connection.Close(lingers: false);
        else connection.BeIdle(CloseIdle);
    }

    private void BeBusy()
    {
        if (_isBusy) connection.Refuse("sent a request before it had the last answer");
        _isBusy = true;
        connection.BeBusy();
    }

    private void CloseIdle()
    {
        if (_plan.Says408)
        {
            _socket.Wire.Says408 = true;
            _socket.Down.Write("HTTP/1.1 408 Request Timeout\r\nConnection: close\r\n"u8);
            _socket.Down.Write(connection.Backend.DrawRarity() ? "\r\n"u8 : "Content-Length: 0\r\n\r\n"u8);
        }

        connection.Close(lingers: false);
    }

    private void Await(SiteRequest request, int headBytes, long headEnd, Moment sent)
    {
        if (request.Header("Proxy-Authorization") is not null)
            connection.Refuse("showed the proxy's login to the target");
        var wire = new WireRequest(_socket.Wire, 0, sent)
        {
            Step = request.Header(LoadJob.StepHeader) ?? "",
            ClosesConnection = request.Says("Connection", "close"),
            BytesOffered = headBytes,
        };
        _socket.Up.Begin(wire);
        _socket.Up.End(wire, headEnd + request.Body.Length);
        if (request.Body.Length > 0) _filling = (wire, request.Body, 0);
        var isEarly = request.Body.Length > _plan.BodyBytesMax;
        var writer = new Http1Response(connection, this, wire) { Closes = isEarly };
        if (isEarly)
        {
            var head = request with { Body = [] };
            connection.OnArrival(headEnd, () => connection.Backend.TakeEarly(_socket, wire, head, writer));
            return;
        }

        if (request.Says("Expect", "100-continue")) connection.OnArrival(headEnd, writer.Continue);
        connection.OnArrival(headEnd + request.Body.Length, () =>
        {
            if (_isDeaf) return;
            _taken++;
            connection.Backend.Take(_socket, wire, request, writer);
        });
    }

    private int ReadBody(ReadOnlySpan<byte> bytes)
    {
        var (wire, body, filled) = _filling!.Value;
        var length = Math.Min(bytes.Length, body.Length - filled);
        bytes[..length].CopyTo(body.AsSpan(filled));
        wire.BytesOffered += length;
        _filling = filled + length < body.Length ? (wire, body, filled + length) : null;
        return length;
    }

    private void AwaitTunnel(long headEnd, Moment sent)
    {
        _socket.Wire.Tunnel = new WireTunnel(sent, null);
        connection.OnArrival(
            headEnd, () => connection.After(connection.Backend.DrawLatency() / 4, OpenTunnel));
    }

    private void OpenTunnel()
    {
        if (connection.Backend.Faults.Has(LoadFaultKind.Outage, _socket.Address))
        {
            _socket.Down.Write("HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n"u8);
            connection.Break(resets: false);
            return;
        }

        _socket.Traced?.Tell("the proxy opens the tunnel");
        _socket.Down.Write("HTTP/1.1 200 Connection established\r\n\r\n"u8);
        _socket.Wire.Tunnel = _socket.Wire.Tunnel! with { Response = _socket.Down.Mark() };
        connection.Protocol = connection.TunnelsHttp2
            ? new Http2Server(connection).Greet()
            : new Http1Server(connection, isProxy: false);
        _socket.Down.Flush();
    }
}

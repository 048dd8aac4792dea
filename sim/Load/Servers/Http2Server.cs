using System.Globalization;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>A server of HTTP/2 without TLS. This part acts on the frames that have arrived: it admits
/// streams, gives room for bodies, and ends the connection.</summary>
internal sealed partial class Http2Server(ServerConnection connection) : IProtocol
{
    private const int FirstWindow = 65_535;
    private const byte HeaderTableSize = 1;
    private const byte MaxConcurrentStreams = 3;
    private const byte InitialWindowSize = 4;

    private readonly TcpSocket _socket = connection.Socket;
    private readonly Backend _backend = connection.Backend;
    private readonly ServerPlan _plan = connection.Backend.Plan;
    private readonly List<Http2Response> _open = [];
    private bool _hasGreeted;
    private int _streamsMax = connection.Backend.Plan.StreamsMax;
    private int _unacknowledgedSettings;
    private int _window = FirstWindow;
    private int _lastStream;
    private int _resets;

    // Whether it has named its last stream in a GOAWAY.
    private bool _isLeaving;

    public Http2Frames Frames { get; } = new(connection.Socket.Down);

    public bool IsOpen(Http2Response stream) => _open.Contains(stream);

    /// <summary>Sends its settings, unless it has done so.</summary>
    public Http2Server Greet()
    {
        if (_hasGreeted) return this;
        _hasGreeted = true;
        Set((HeaderTableSize, _plan.HeaderTableBytes), (MaxConcurrentStreams, _streamsMax),
            (InitialWindowSize, _plan.WindowBytes));
        if (_plan.WindowBytes > FirstWindow)
            Frames.WriteNumbers(FrameKind.WindowUpdate, 0, _plan.WindowBytes - FirstWindow);
        _window = Math.Max(_window, _plan.WindowBytes);
        _socket.Down.Flush();
        return this;
    }

    // Go's servers first warn, nginx does not, and Apache says INTERNAL_ERROR.
    public void Reload()
    {
        if (!_hasGreeted || _isLeaving) return;
        var manner = _backend.Rng.Below(3);
        if (manner > 0)
        {
            Leave(manner == 1 ? Http2Code.NoError : Http2Code.InternalError);
            return;
        }

        GoAway(int.MaxValue, Http2Code.NoError);
        connection.After(_socket.Wire.RoundTrip, () => Leave(Http2Code.NoError));
    }

    public void AllowOneStream()
    {
        if (!_hasGreeted) return;
        Set((MaxConcurrentStreams, _streamsMax = 1));
        _socket.Down.Flush();
    }

    public void Reset(WireRequest wire, Http2Code code)
    {
        _socket.Traced?.Tell($"the server resets stream {wire.Stream}: {code}");
        Frames.WriteNumbers(FrameKind.Reset, wire.Stream, (int)code);
        wire.Refusal = _socket.Down.Mark(resumesRequests: true);
    }

    public void OnEnded(Http2Response stream)
    {
        if (!_open.Remove(stream) || _open.Count > 0) return;
        if (_isLeaving) connection.Close(lingers: true);
        else if (_plan.AnnouncesClose) connection.BeIdle(() => Leave(Http2Code.NoError));
        else connection.BeIdle(() => connection.Close(lingers: false));
    }

    private void Set(params ReadOnlySpan<(byte, int)> settings)
    {
        Frames.WriteSettings(settings);
        var delivery = _socket.Down.Mark(resumesRequests: true);
        _socket.Wire.Greeting ??= delivery;
        _socket.Wire.StreamsMax = _streamsMax;
        _unacknowledgedSettings++;
    }

    private void Leave(Http2Code code)
    {
        if (_isLeaving) return;
        _isLeaving = true;
        GoAway(_lastStream, code);
        if (_open.Count == 0) connection.Close(lingers: true);
    }

    private void GoAway(int last, Http2Code code)
    {
        _socket.Traced?.Tell($"the server says GOAWAY after stream {last}: {code}");
        _socket.Wire.IsRetired = true;
        Frames.WriteNumbers(FrameKind.GoAway, 0, last, (int)code);
        _socket.Down.Mark(resumesRequests: true);
        _socket.Down.Flush();
    }

    private void OnHeaders(Http2Response stream, bool isLast)
    {
        if (_isLeaving || !Admits(stream.Wire)) return;
        connection.BeBusy();
        _open.Add(stream);
        _lastStream = stream.Wire.Stream;
        // Until the generator has the settings, it counts with the window that all streams begin with.
        stream.Window = Math.Max(_plan.WindowBytes, _unacknowledgedSettings > 0 ? FirstWindow : 0);
        if ((_lastStream + 1) / 2 >= _plan.RequestsMax) Leave(Http2Code.NoError);
        if (isLast) OnRequest(stream);
        else if (LengthOf(stream.Request) > _plan.BodyBytesMax)
            _backend.TakeEarly(_socket, stream.Wire, stream.Request, stream);
    }

    private bool Admits(WireRequest wire)
    {
        if (_open.Count >= _streamsMax)
        {
            if (_unacknowledgedSettings == 0)
                _backend.Complain(_socket, $"opened more than {_streamsMax} streams");
        }
        else if (!_backend.Faults.Has(LoadFaultKind.RefuseStreams, _socket.Address)) return true;

        Reset(wire, Http2Code.RefusedStream);
        _socket.Down.Flush();
        return false;
    }

    private void OnData(Http2Response stream, int length, bool isLast)
    {
        if (length > _window || (IsOpen(stream) && length > stream.Window))
        {
            connection.Refuse("sent more than its window allows");
            return;
        }

        // Room is given back at once, so the windows only limit what is on its way.
        if (length > 0) Frames.WriteNumbers(FrameKind.WindowUpdate, 0, length);
        if (length > 0 && !isLast && IsOpen(stream))
            Frames.WriteNumbers(FrameKind.WindowUpdate, stream.Wire.Stream, length);
        _socket.Down.Flush();
        if (isLast && IsOpen(stream) && stream.Wire.Logged is null) OnRequest(stream);
    }

    private void OnRequest(Http2Response stream)
    {
        stream.HasRequest = true;
        if (LengthOf(stream.Request) is { } length && length != stream.Body.Count)
            connection.Refuse($"sent {stream.Body.Count} bytes for a content-length of {length}");
        else _backend.Take(_socket, stream.Wire, stream.Request with { Body = [.. stream.Body] }, stream);
    }

    private void OnReset(Http2Response stream)
    {
        if (++_resets <= _plan.ResetsMax)
        {
            OnEnded(stream);
            return;
        }

        GoAway(_lastStream, Http2Code.EnhanceYourCalm);
        connection.Refuse($"reset more than {_plan.ResetsMax} streams");
    }

    private void Acknowledge(FrameKind kind, byte[] payload)
    {
        Frames.Write(kind, Http2Frames.Acknowledges, 0, payload);
        _socket.Down.Mark(resumesRequests: kind == FrameKind.Ping);
        _socket.Down.Flush();
    }

    private static int? LengthOf(SiteRequest request) => request.Header("content-length") is { } length
        ? int.Parse(length, CultureInfo.InvariantCulture)
        : null;
}

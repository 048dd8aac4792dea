using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>What a server speaks on a connection.</summary>
internal interface IProtocol
{
    /// <inheritdoc cref="IPeer.Read"/>
    int Read(ReadOnlySpan<byte> bytes, long position, Moment sent);

    /// <summary>The server wants to end the connection in order.</summary>
    void Reload();
}

/// <summary>The server's end of a connection. Its protocol changes after a tunnel or a handshake.</summary>
internal sealed class ServerConnection : IPeer
{
    // A timer of an earlier pause is still in the agenda.
    private int _pause;

    // Not null if the pause is to end just when the generator sends its next bytes.
    private Action? _endIdle;

    public ServerConnection(Backend backend, TcpSocket socket)
    {
        (Backend, Socket) = (backend, socket);
        Protocol = new Http1Server(this, isProxy: socket.Wire.Host == Names.ProxyHost);
    }

    public Backend Backend { get; }

    public TcpSocket Socket { get; }

    public IProtocol Protocol { get; set; }

    /// <summary>Whether a tunnel leads to a server of HTTP/2, which speaks first.</summary>
    public bool TunnelsHttp2 { get; init; }

    /// <summary>Whether the server still reads and writes.</summary>
    public bool IsOpen { get; private set; } = true;

    public int Read(ReadOnlySpan<byte> bytes, long position, Moment sent)
    {
        if (_endIdle is { } end) After(Duration.Zero, end);
        _endIdle = null;
        return Protocol.Read(bytes, position, sent);
    }

    public void OnClosed() => IsOpen = false;

    /// <summary>Acts when the bytes before a position have arrived, unless it has ended by then.</summary>
    public void OnArrival(long position, Action act) => Socket.Up.OnArrival(position, () =>
    {
        if (IsOpen) act();
    });

    /// <summary>Nothing is under way. If that lasts too long, the server acts.</summary>
    public void BeIdle(Action onTimeout)
    {
        var pause = ++_pause;
        _endIdle = Backend.Rng.Chance(Backend.Plan.CrossingsPerMille, 1000) ? End : null;
        if (Backend.Plan.IdleTimeout is { } timeout) After(timeout, End);

        void End()
        {
            if (pause == _pause) onTimeout();
        }
    }

    public void BeBusy() => _pause++;

    /// <summary>Acts after a pause, unless it has ended by then.</summary>
    public void After(Duration pause, Action act) => Backend.Agenda.After(pause, () =>
    {
        if (IsOpen) act();
    });

    /// <inheritdoc cref="TcpSocket.CloseByServer"/>
    public void Close(bool lingers)
    {
        IsOpen = false;
        Socket.CloseByServer(lingers);
    }

    /// <summary>Ends it without regard for what is under way.</summary>
    public void Break(bool resets)
    {
        foreach (var request in Socket.Wire.Requests)
            if (request is { Fate: Fate.Taken, End: null }) request.Fate = Fate.Broken;
        Socket.Wire.IsBroken = true;
        IsOpen = false;
        if (resets) Socket.ResetByServer();
        else Socket.CloseByServer(lingers: false);
    }

    /// <summary>The generator has broken the protocol. Returns how many bytes to skip: all.</summary>
    public int Refuse(string fault, ReadOnlySpan<byte> bytes = default)
    {
        Backend.Complain(Socket, fault);
        if (IsOpen) Break(resets: true);
        return bytes.Length;
    }
}

using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.Rehearsals;

/// <summary>A listener on loopback that stands for every server and proxy during the warm-up.</summary>
/// <remarks>Each connection has a thread that waits: that is less code to compile than tasks are.</remarks>
internal sealed class OwnListener : IDisposable
{
    /// <summary>No name server is asked for it, and none could answer (RFC 6761, 6.4).</summary>
    public const string Name = "warm-up.invalid";

    public const string Address = "127.0.0.1";

    // Any process of the machine can connect.
    private const int ConnectionsMax = 1000;
    private const int WaitMilliseconds = 5000;

    // Only Linux can end a wait for connections from another thread.
    private const int LookMicroseconds = 2000;

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly List<(Socket Socket, Thread Thread)> _connections = [];
    private readonly Thread _accepting;
    private readonly AllowedTargets? _allowed;
    private readonly int _port;
    private volatile bool _isDone;

    /// <param name="isGuarded">Whether the load checks each address against allowed targets.</param>
    public OwnListener(bool isGuarded)
    {
        _allowed = isGuarded ? AllowedTargets.TryParse([Address, Name], out _) : null;
        _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _socket.Listen();
        _port = ((IPEndPoint)_socket.LocalEndPoint!).Port;
        _accepting = new Thread(Accept) { IsBackground = true, Name = "warm-up" };
        _accepting.Start();
    }

    /// <summary>Finds this listener under its <see cref="Name"/>.</summary>
    public ILoadHost Host { get; } = new SystemHost(LookUpAsync);

    /// <summary>The address of this listener, whatever the origin says.</summary>
    public TargetAddresses LookUp(Origin origin) => IPAddress.TryParse(origin.Host, out _)
        ? new TargetAddresses(Address, _port, allowed: _allowed)
        : new TargetAddresses(Name, _port, allowed: _allowed);

    public void Dispose()
    {
        _isDone = true;
        _accepting.Join();
        _socket.Dispose();
        foreach (var (socket, thread) in _connections)
        {
            thread.Join(WaitMilliseconds);
            socket.Dispose();
        }
    }

    // The system's resolver loads its code and its settings when it is first asked.
    private static async Task<IPAddress[]> LookUpAsync(string name, CancellationToken end)
    {
        await ((Task)Dns.GetHostAddressesAsync("localhost", end))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // Both lead to the listener; most names have addresses of both kinds.
        return [IPAddress.Loopback, IPAddress.Loopback.MapToIPv6()];
    }

    private static void Serve(Socket socket)
    {
        try
        {
            using (socket)
            {
                (socket.NoDelay, socket.ReceiveTimeout) = (true, WaitMilliseconds);
                OwnHttp1.Serve(socket);
            }
        }
        // The client has given up, as it does with our certificate if it checks that.
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException)
        {
        }
    }

    private void Accept()
    {
        try
        {
            while (_connections.Count < ConnectionsMax && !_isDone)
            {
                if (!_socket.Poll(LookMicroseconds, SelectMode.SelectRead)) continue;
                var socket = _socket.Accept();
                var thread = new Thread(() => Serve(socket)) { IsBackground = true, Name = "warm-up" };
                _connections.Add((socket, thread));
                thread.Start();
            }
        }
        // The process may open no more files. The warm-up's requests time out, and the load starts cold.
        catch (SocketException)
        {
        }
    }
}

using System.Net;
using System.Net.Sockets;

namespace Hyperscale.Det.Tests.Shell.Load.Targets;

/// <summary>A port on loopback that refuses connections. It stays bound, so no other test gets it.</summary>
internal sealed class ClosedPort : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ClosedPort() => _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    public string Url => $"http://{_socket.LocalEndPoint}";

    public void Dispose() => _socket.Dispose();
}

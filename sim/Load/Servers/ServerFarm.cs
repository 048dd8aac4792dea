using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>Accepts the connections of all addresses, and lets faults hit those that are open.</summary>
internal sealed class ServerFarm
{
    private readonly Backend _backend;
    private readonly List<ServerConnection> _connections = [];

    public ServerFarm(Backend backend)
    {
        _backend = backend;
        On(LoadFaultKind.Reload, connection => connection.Protocol.Reload());
        On(LoadFaultKind.Crash, connection => connection.Break(resets: true));
        On(LoadFaultKind.FewerStreams, connection => (connection.Protocol as Http2Server)?.AllowOneStream());
    }

    /// <inheritdoc cref="ServerConnection.TunnelsHttp2"/>
    public IPeer Accept(TcpSocket socket, bool tunnelsHttp2)
    {
        _connections.Add(new ServerConnection(_backend, socket) { TunnelsHttp2 = tunnelsHttp2 });
        return _connections[^1];
    }

    private void On(LoadFaultKind kind, Action<ServerConnection> act)
    {
        foreach (var fault in _backend.Faults.Of(kind))
        {
            _backend.Agenda.At(fault.From, () =>
            {
                foreach (var connection in _connections)
                    if (connection.IsOpen && fault.Hits(connection.Socket.Address)) act(connection);
            });
        }
    }
}

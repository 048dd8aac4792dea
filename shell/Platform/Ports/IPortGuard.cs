using System.Net;
using System.Net.Sockets;

namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>Keeps others away from a port that has neither TLS nor tokens.</summary>
internal interface IPortGuard
{
    /// <summary>If not, datagrams must travel as messages of a connection.</summary>
    bool ChecksDatagrams { get; }

    /// <summary>This process listens at the socket, or has connected it and not yet sent anything.</summary>
    void Add(Socket socket);

    /// <summary>Whether a connection comes from our side. Ask only after its first bytes.</summary>
    bool IsOwnClient(IPEndPoint from, IPEndPoint to);

    /// <summary>Whether our side listens there. Anybody can take the port of a node that is down.</summary>
    bool IsOwnListener(IPEndPoint address);

    bool IsOwnDatagram(IPEndPoint from, IPEndPoint to);

    /// <summary>A socket for both families shows an address of IPv4 as one of IPv6.</summary>
    static IPEndPoint Unmap(EndPoint end)
    {
        var given = (IPEndPoint)end;
        return given.Address.IsIPv4MappedToIPv6 ? new(given.Address.MapToIPv4(), given.Port) : given;
    }
}

using System.Net;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>Connects the sockets of one loop from the job's source addresses in turn.</summary>
/// <remarks>A job names the addresses of all its workers, so those of other machines are left out.</remarks>
/// <param name="written">Empty if the system chooses.</param>
/// <param name="turn">Of the first connection.</param>
internal sealed class SourceAddresses(
    ISockets sockets, IReadOnlyList<string> written, long turn, Action<string> note)
{
    private readonly List<IPAddress> _own = [.. written.Select(IPAddress.Parse)];

    /// <inheritdoc cref="ISockets.Connect"/>
    public int Connect(int socket, IPEndPoint server) =>
        written.Count > 0 && Bind(socket, server) is not 0 and var error
            ? error
            : sockets.Connect(socket, server.Serialize());

    private int Bind(int socket, IPEndPoint server)
    {
        while (_own.FindAll(one => one.AddressFamily == server.AddressFamily) is [_, ..] fitting)
        {
            var source = fitting[(int)(turn++ % fitting.Count)];
            var error = sockets.Bind(socket, new IPEndPoint(source, 0).Serialize());
            if (error != SocketResults.ForeignAddress) return error;
            _own.Remove(source);
            turn--;
            note($"a worker left out a source address that it does not have: {source}");
        }

        return SocketResults.ForeignAddress;
    }
}

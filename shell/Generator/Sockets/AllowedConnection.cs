using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Targets;

namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>Connects only to addresses that load may go to.</summary>
internal static class AllowedConnection
{
    /// <exception cref="TargetNotAllowedException">The host has no such address.</exception>
    public static async ValueTask<Stream> OpenAsync(
        Origin origin, AllowedTargets allowed, CancellationToken cancellation)
    {
        var found = allowed.HasHost(origin.Host, origin.Port)
            ? await Dns.GetHostAddressesAsync(origin.Host, cancellation)
            : [];
        var addresses = Array.FindAll(
            found, address => TargetAddresses.IsAllowed(allowed, origin.Host, address, origin.Port));
        if (addresses.Length == 0) throw new TargetNotAllowedException();
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, origin.Port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}

/// <summary>The operator has not allowed the target.</summary>
internal sealed class TargetNotAllowedException() : IOException(RequestErrors.NotAllowed);

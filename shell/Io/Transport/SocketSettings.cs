using System.Net.Sockets;
using System.Runtime.Versioning;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>How every connection between nodes is set.</summary>
internal static class SocketSettings
{
    private const int UnconfirmedMax = 18;
    private const int KeepAliveSeconds = 1;

    public static void Apply(Socket socket, TransportOptions options)
    {
        socket.NoDelay = true;
        // Elsewhere all nodes are in one process, and no network is between them.
        if (OperatingSystem.IsLinux()) LimitSilence(socket, options);
    }

    [SupportedOSPlatform("linux")]
    private static void LimitSilence(Socket socket, TransportOptions options)
    {
        // So a connection with nothing to send also has something to confirm.
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(
            SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
        // Linux's TCP_USER_TIMEOUT, in milliseconds: how long data or those probes may go unconfirmed.
        socket.SetRawSocketOption(
            (int)SocketOptionLevel.Tcp, UnconfirmedMax,
            BitConverter.GetBytes((int)options.Link.SilenceMax.Milliseconds));
    }
}

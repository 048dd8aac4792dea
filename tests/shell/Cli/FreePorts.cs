using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>Ports that stay free until a node binds them, and while it restarts.</summary>
/// <remarks>They are below the ephemeral range, so the kernel gives them to no other socket.</remarks>
internal static class FreePorts
{
    // Above the ports of the examples.
    private const int First = 10_000;

    // Windows and macOS begin their range at the same port.
    private static readonly int Count = int.Parse(
        OperatingSystem.IsLinux()
            ? File.ReadAllText("/proc/sys/net/ipv4/ip_local_port_range").Split()[0]
            : "49152",
        CultureInfo.InvariantCulture) - First;

    // Two test processes on one machine begin at different ports.
    private static int _next = Random.Shared.Next(ushort.MaxValue);

    /// <summary>The next port that is free for TCP and UDP.</summary>
    public static int Take()
    {
        for (var tried = 0; tried < Count; tried++)
        {
            var port = First + (Interlocked.Increment(ref _next) % Count);
            if (IsFree(port, SocketType.Stream) && IsFree(port, SocketType.Dgram)) return port;
        }

        throw new IOException($"no port from {First} up to net.ipv4.ip_local_port_range is free");
    }

    private static bool IsFree(int port, SocketType type)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, type, ProtocolType.Unspecified);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}

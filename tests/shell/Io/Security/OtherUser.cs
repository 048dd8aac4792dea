using System.Diagnostics;
using System.Net.Sockets;

namespace Hyperscale.Det.Tests.Shell.Io.Security;

/// <summary>Makes sockets of this process look like those of the user nobody, to the kernel too.</summary>
internal static class OtherUser
{
    public static Socket Open(SocketType type)
    {
        Needs.Linux();
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can give a socket to another user");
        var socket = new Socket(AddressFamily.InterNetwork, type, ProtocolType.Unspecified);
        var path = $"/proc/{Environment.ProcessId}/fd/{socket.Handle}";
        using var chown = Process.Start("chown", ["65534", path]);
        chown.WaitForExit();
        Assert.Equal(0, chown.ExitCode);
        return socket;
    }

    public static HttpClient OpenClient(Uri server)
    {
        var socket = Open(SocketType.Stream);
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = async (context, cancellation) =>
            {
                await socket.ConnectAsync(context.DnsEndPoint, cancellation);
                return new NetworkStream(socket, ownsSocket: true);
            },
        };
        return new HttpClient(handler) { BaseAddress = server };
    }
}

using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>Lets in the user of this process and root, on loopback.</summary>
[SupportedOSPlatform("linux")]
internal sealed class UserGuard : IPortGuard
{
    public bool ChecksDatagrams => true;

    // The kernel knows all sockets.
    public void Add(Socket socket)
    {
    }

    public bool IsOwnClient(IPEndPoint from, IPEndPoint to) =>
        IsLoopback(from) && NativeUsers.IsOwnOrRoot(SocketOwners.FindClient(from, to));

    public bool IsOwnListener(IPEndPoint address) =>
        IsLoopback(address) && NativeUsers.IsOwnOrRoot(SocketOwners.FindListener(address));

    public bool IsOwnDatagram(IPEndPoint from, IPEndPoint to) =>
        IsLoopback(from) && NativeUsers.IsOwnOrRoot(SocketOwners.FindSender(from, to));

    // For an address of another host, the kernel would name a local socket that has the same port.
    private static bool IsLoopback(IPEndPoint end) => IPAddress.IsLoopback(IPortGuard.Unmap(end).Address);
}

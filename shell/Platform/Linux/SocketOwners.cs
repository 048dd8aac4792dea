using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>Asks the kernel which user has the socket at the other end of loopback (<c>sock_diag(7)</c>).
/// </summary>
/// <remarks><c>/proc/net/tcp</c> says the same, but it is slow under load and then skips sockets. The offsets
/// are those of <c>inet_diag_req_v2</c> and <c>inet_diag_msg</c>, after the header of netlink.</remarks>
[SupportedOSPlatform("linux")]
internal static partial class SocketOwners
{
    private const int Netlink = 16;
    private const int DatagramCloseOnExec = 2 | 0x80000;
    private const int SocketDiagnostics = 4;
    private const ushort ByFamily = 20;
    private const ushort IsRequest = 1;
    private const int DontWait = 0x40;
    private const byte InternetV4 = 2;
    private const byte InternetV6 = 10;
    private const byte Listening = 10;

    private const int RequestBytes = 72;
    private const int ReplyBytes = 88;
    private const int ReplyBytesMax = 1024;

    /// <summary>Some sandboxes and small kernels cannot tell.</summary>
    public static bool IsAvailable { get; } = CanFindOwnSockets();

    /// <summary>The user who has connected from <paramref name="from"/>; null if nobody holds that end.
    /// </summary>
    public static uint? FindClient(IPEndPoint from, IPEndPoint to) =>
        Ask(ProtocolType.Tcp, from, to) is { IsListener: false } found ? found.User : null;

    /// <summary>The user who listens at the address; null if nobody does.</summary>
    public static uint? FindListener(IPEndPoint address) =>
        Ask(ProtocolType.Tcp, address, new IPEndPoint(address.Address, 0))?.User;

    /// <summary>The user who has sent a datagram; null if the sender's socket is gone.</summary>
    public static uint? FindSender(IPEndPoint from, IPEndPoint to) =>
        // For UDP the kernel looks for the receiver of a datagram, so this asks about the reply.
        Ask(ProtocolType.Udp, to, from)?.User;

    private static bool CanFindOwnSockets()
    {
        var anyPort = new IPEndPoint(IPAddress.Loopback, 0);
        using var stream = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using var datagrams = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            stream.Bind(anyPort);
            stream.Listen();
            datagrams.Bind(anyPort);
        }
        // A node with TLS works without loopback.
        catch (SocketException)
        {
            return false;
        }

        var sender = (IPEndPoint)datagrams.LocalEndPoint!;
        return FindListener((IPEndPoint)stream.LocalEndPoint!) is not null
            && FindSender(sender, sender) is not null;
    }

    private static Found? Ask(ProtocolType protocol, IPEndPoint source, IPEndPoint destination)
    {
        Span<byte> request = stackalloc byte[RequestBytes];
        Span<byte> reply = stackalloc byte[ReplyBytesMax];
        WriteRequest(request, protocol, source, destination);
        if (Exchange(request, reply) < ReplyBytes || MemoryMarshal.Read<ushort>(reply[4..]) != ByFamily)
            return null;

        // A closed socket has no inode, and shows root as its user whoever has opened it.
        var inode = MemoryMarshal.Read<uint>(reply[84..]);
        return inode == 0 ? null : new Found(MemoryMarshal.Read<uint>(reply[80..]), reply[17] == Listening);
    }

    private static void WriteRequest(
        Span<byte> request, ProtocolType protocol, IPEndPoint source, IPEndPoint destination)
    {
        var sourceAddress = IPortGuard.Unmap(source).Address;
        request.Clear();
        MemoryMarshal.Write(request, RequestBytes);
        MemoryMarshal.Write(request[4..], ByFamily);
        MemoryMarshal.Write(request[6..], IsRequest);
        request[16] = sourceAddress.AddressFamily == AddressFamily.InterNetwork ? InternetV4 : InternetV6;
        request[17] = (byte)protocol;
        // Any state, and below any cookie.
        request[20..24].Fill(byte.MaxValue);
        BinaryPrimitives.WriteUInt16BigEndian(request[24..], (ushort)source.Port);
        BinaryPrimitives.WriteUInt16BigEndian(request[26..], (ushort)destination.Port);
        sourceAddress.GetAddressBytes().CopyTo(request[28..]);
        IPortGuard.Unmap(destination).Address.GetAddressBytes().CopyTo(request[44..]);
        request[64..].Fill(byte.MaxValue);
    }

    /// <summary>The length of the reply, which is there when the request is sent; negative after an error.
    /// </summary>
    private static unsafe nint Exchange(ReadOnlySpan<byte> request, Span<byte> reply)
    {
        var socket = OpenSocket(Netlink, DatagramCloseOnExec, SocketDiagnostics);
        if (socket < 0) return -1;
        try
        {
            fixed (byte* sent = request, received = reply)
            {
                if (Send(socket, sent, request.Length, 0) < 0) return -1;
                return Receive(socket, received, reply.Length, DontWait);
            }
        }
        finally
        {
            NativeProcess.Close(socket);
        }
    }

    [LibraryImport("libc", EntryPoint = "socket")]
    private static partial int OpenSocket(int domain, int type, int protocol);

    [LibraryImport("libc", EntryPoint = "send")]
    private static unsafe partial nint Send(int socket, byte* bytes, nint length, int flags);

    [LibraryImport("libc", EntryPoint = "recv")]
    private static unsafe partial nint Receive(int socket, byte* bytes, nint length, int flags);

    private readonly record struct Found(uint User, bool IsListener);
}

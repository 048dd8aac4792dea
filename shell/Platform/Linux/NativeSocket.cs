using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>TCP sockets that never make their caller wait.</summary>
/// <remarks>The numbers are Linux's, equal on x86-64 and arm64.</remarks>
[SupportedOSPlatform("linux")]
internal sealed partial class NativeSocket : ISockets
{
    private const int InternetV4 = 2;
    private const int InternetV6 = 10;
    private const int Stream = 1;
    private const int NoWaiting = 0x800;
    private const int CloseOnExec = 0x80000;
    private const int Tcp = 6;
    private const int NoDelay = 1;
    private const int SocketLevel = 1;
    private const int ErrorOption = 4;
    private const int NoSignal = 0x4000;
    private const int Interrupted = 4;

    // SIOCOUTQ
    private const int SendQueue = 0x5411;

    public long TimerSlack => 0;

    public unsafe int Open(AddressFamily family)
    {
        var domain = family == AddressFamily.InterNetworkV6 ? InternetV6 : InternetV4;
        var socket = OpenSocket(domain, Stream | NoWaiting | CloseOnExec, 0);
        if (socket < 0) return -Marshal.GetLastPInvokeError();
        if (socket >= OpenFiles.ConnectionsEnd)
        {
            NativeProcess.Close(socket);
            return SocketResults.TooManyFiles;
        }

        // A request leaves at once, whatever was not acknowledged yet.
        var on = 1;
        _ = SetOption(socket, Tcp, NoDelay, &on, sizeof(int));
        _ = SetOption(socket, SocketLevel, Timestamps, &on, sizeof(int));
        return socket;
    }

    public unsafe int Bind(int socket, SocketAddress address)
    {
        // IP_BIND_ADDRESS_NO_PORT: the port is chosen with the server, so that each server has all ports.
        var on = 1;
        _ = SetOption(socket, 0, 24, &on, sizeof(int));
        fixed (byte* start = address.Buffer.Span)
        {
            var error = Bind(socket, start, address.Size) == 0 ? 0 : -Marshal.GetLastPInvokeError();
            return error == SocketResults.NoPortFree ? SocketResults.ForeignAddress : error;
        }
    }

    public unsafe int Connect(int socket, SocketAddress address)
    {
        fixed (byte* start = address.Buffer.Span)
            return Connect(socket, start, address.Size) == 0 ? 0 : -Marshal.GetLastPInvokeError();
    }

    public unsafe int ErrorOf(int socket)
    {
        int error = 0, size = sizeof(int);
        return GetOption(socket, SocketLevel, ErrorOption, &error, &size) == 0
            ? -error
            : -Marshal.GetLastPInvokeError();
    }

    public unsafe int Send(int socket, ReadOnlySpan<byte> bytes)
    {
        fixed (byte* start = bytes)
        {
            while (true)
            {
                var sent = (int)Send(socket, start, bytes.Length, NoSignal);
                if (sent >= 0) return sent;
                var error = Marshal.GetLastSystemError();
                if (error != Interrupted) return -error;
            }
        }
    }

    public unsafe int? UnacknowledgedOf(int socket)
    {
        var bytes = 0;
        return Ask(socket, SendQueue, &bytes) == 0 ? bytes : null;
    }

    public void Close(int socket) => NativeProcess.Close(socket);

    public IEventQueue NewQueue(bool mayPoll) => new EventQueue(mayPoll);

    public IEventTimer NewTimer() => new MonotonicTimer();

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static partial int OpenSocket(int domain, int type, int protocol);

    [LibraryImport("libc", EntryPoint = "bind", SetLastError = true)]
    private static unsafe partial int Bind(int socket, byte* address, int length);

    [LibraryImport("libc", EntryPoint = "connect", SetLastError = true)]
    private static unsafe partial int Connect(int socket, byte* address, int length);

    [LibraryImport("libc", EntryPoint = "setsockopt", SetLastError = true)]
    private static unsafe partial int SetOption(int socket, int level, int option, int* value, int size);

    [LibraryImport("libc", EntryPoint = "getsockopt", SetLastError = true)]
    private static unsafe partial int GetOption(int socket, int level, int option, int* value, int* size);

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static unsafe partial int Ask(int socket, nuint request, int* value);

    // Each request makes this call and one that receives. Neither waits, so a collection can wait for them.
    [LibraryImport("libc", EntryPoint = "send"), SuppressGCTransition]
    private static unsafe partial nint Send(int socket, byte* bytes, nint length, int flags);
}

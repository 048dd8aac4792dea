using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>TCP sockets by .NET's own calls.</summary>
internal sealed class PortableSockets : ISockets
{
    private const long Millisecond = 1_000_000;

    private static readonly IPEndPoint AnyAddress = new(IPAddress.Any, 0);

    [ThreadStatic]
    private static long s_arrival;

    private readonly Descriptors<Watchable> _open = new();
    private readonly SocketRoom _room = new();

    // Waits count whole milliseconds, and Windows ends them with the next of its 64 ticks a second.
    public long TimerSlack { get; } = (OperatingSystem.IsWindows() ? 17 : 2) * Millisecond;

    public int Open(AddressFamily family)
    {
        try
        {
            return _room.TryOpen(family) is { } socket
                ? _open.Add(new PortableSocket(socket))
                : SocketResults.TooManyFiles;
        }
        catch (SocketException e)
        {
            return PortableSocket.ResultOf(e.SocketErrorCode);
        }
    }

    public int Bind(int socket, SocketAddress address) => Find(socket).Bind(AnyAddress.Create(address));

    public int Connect(int socket, SocketAddress address) =>
        Find(socket).Connect((IPEndPoint)AnyAddress.Create(address));

    public int ErrorOf(int socket) => Find(socket).ConnectError;

    public int Send(int socket, ReadOnlySpan<byte> bytes) => Find(socket).Send(bytes);

    public int Receive(int socket, Span<byte> buffer)
    {
        var received = Find(socket).Receive(buffer, out var arrival);
        if (received > 0) s_arrival = arrival;
        return received;
    }

    public long TakeArrival()
    {
        (var arrival, s_arrival) = (s_arrival, 0);
        return arrival;
    }

    public long PeekArrival(int socket, Span<byte> scratch) => Find(socket).Arrival;

    // Its times are those at which reads ended.
    public SegmentOrder OrderOf(int socket) => SegmentOrder.Kept;

    public long? ConnectTimeOf(int socket) => Find(socket).ConnectTime;

    public int? UnacknowledgedOf(int socket) => null;

    public void Close(int socket)
    {
        _open.Remove(socket)!.Dispose();
        _room.OnClosed();
    }

    public IEventQueue NewQueue(bool mayPoll = false) => new PortableQueue(_open);

    public IEventTimer NewTimer() => new PortableTimer(_open);

    private PortableSocket Find(int socket) => (PortableSocket)_open[socket];
}

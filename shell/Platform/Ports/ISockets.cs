using System.Net;
using System.Net.Sockets;

namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>What a socket knows about the order in which its segments came.</summary>
/// <param name="Early">How many came before one that they had to wait for; null if it does not count them.
/// </param>
/// <param name="ReadableFrom">Its newest bytes became readable between this instant and the next.</param>
internal readonly record struct SegmentOrder(uint? Early, long ReadableFrom, long ReadableBy)
{
    /// <summary>Says that the times of all bytes are right.</summary>
    public static SegmentOrder Kept => new(0, 0, 0);
}

/// <summary>TCP sockets that never make their caller wait.</summary>
/// <remarks>Results below 0 are <see cref="SocketResults"/>.</remarks>
internal interface ISockets
{
    /// <summary>How many nanoseconds a wait can end too late on an idle machine.</summary>
    long TimerSlack { get; }

    /// <summary>A new socket's descriptor.</summary>
    int Open(AddressFamily family);

    /// <summary>Sets the address that the socket will connect from; 0 if that worked.</summary>
    int Bind(int socket, SocketAddress address);

    /// <summary>Begins a connection; 0 when it is made already.</summary>
    int Connect(int socket, SocketAddress address);

    /// <summary>Why a connection was not made; 0 when it was.</summary>
    int ErrorOf(int socket);

    /// <summary>How many bytes were taken.</summary>
    int Send(int socket, ReadOnlySpan<byte> bytes);

    /// <summary>How many bytes came; 0 when the other end has closed.</summary>
    int Receive(int socket, Span<byte> buffer);

    /// <summary>When the bytes that this thread has received last reached the machine, by the monotonic
    /// clock. 0 if the system has not told, or if it has received none since it last asked.</summary>
    long TakeArrival();

    /// <summary>When the newest bytes that wait to be received reached the machine; else 0.</summary>
    /// <param name="scratch">Is overwritten.</param>
    long PeekArrival(int socket, Span<byte> scratch);

    /// <summary>What tells whether the times of a socket's bytes are those at which they could be read.
    /// </summary>
    SegmentOrder OrderOf(int socket);

    /// <summary>How many nanoseconds a new connection took to be made; null if that is not known.</summary>
    long? ConnectTimeOf(int socket);

    /// <summary>How many of the bytes that it took the other end has not acknowledged; null if that is not
    /// known.</summary>
    int? UnacknowledgedOf(int socket);

    void Close(int socket);

    /// <param name="mayPoll">Whether a busy thread may look for events for a moment before it sleeps.</param>
    IEventQueue NewQueue(bool mayPoll = false);

    IEventTimer NewTimer();
}

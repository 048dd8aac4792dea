using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using HdrHistogram;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Answers each request after 0.5 to 1.5 ms, and measures its own times: from the kernel's receipt
/// of the request to the send of the answer.</summary>
/// <remarks>One thread on the target's core, which never sleeps. A request has to fit a segment, and only one
/// is under way on a connection.</remarks>
internal sealed class TimedTarget : IDisposable
{
    private const int DelayMinNanoseconds = 500_000;
    private const int DelayMaxNanoseconds = 1_500_000;
    private const long NanosecondsPerSecond = 1_000_000_000;
    private const int SocketLevel = 1;
    private const int TimestampOption = 35;
    private const int WallClock = 0;
    private const int Headers = 60;

    // Many headers cost a generator more than this target, so the generator's core is full first.
    private static readonly byte[] Answer = Encoding.ASCII.GetBytes(
        "HTTP/1.1 200 OK\r\n"
        + string.Concat(Enumerable.Range(0, Headers).Select(i => $"X-Header-{i}: some value\r\n"))
        + "Content-Length: 2\r\n\r\nok");

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly EventQueue _queue = new();
    private readonly Dictionary<long, Socket> _sockets = [];
    private readonly PriorityQueue<(Socket Socket, long Received), long> _delayed = new();
    private readonly LongHistogram _times = new(600 * NanosecondsPerSecond, 3);
    private readonly TaskCompletionSource _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Random _random = new(1);
    private readonly long[] _time = new long[2];

    // The structures of recvmsg(2): the bytes, their iovec, a cmsghdr with a timespec, and the msghdr.
    private readonly byte[] _bytes = GC.AllocateArray<byte>(4096, pinned: true);
    private readonly long[] _vector = GC.AllocateArray<long>(2, pinned: true);
    private readonly long[] _control = GC.AllocateArray<long>(4, pinned: true);
    private readonly long[] _message;
    private readonly Task _serving;
    private volatile bool _isEnding;

    public TimedTarget()
    {
        (_vector[0], _vector[1]) = (AddressOf(_bytes), _bytes.Length);
        _message = [0, 0, AddressOf(_vector), 1, AddressOf(_control), 0, 0];
        // Accepted sockets inherit both options.
        _listener.Server.SetRawSocketOption(SocketLevel, TimestampOption, BitConverter.GetBytes(1));
        _listener.Server.NoDelay = true;
        _listener.Start(4096);
        _queue.Watch((int)_listener.Server.Handle, DescriptorEvents.Readable, 0);
        _serving = Task.Factory.StartNew(
            Serve, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public string Url => $"http://{_listener.LocalEndpoint}/";

    /// <summary>Ends with the first request.</summary>
    public Task Loaded => _loaded.Task;

    /// <summary>Stops, and reports its own times.</summary>
    public (long Answers, double P50Ms, double P99Ms) End()
    {
        _isEnding = true;
        _serving.Wait();
        return (
            _times.TotalCount, _times.GetValueAtPercentile(50) / 1e6, _times.GetValueAtPercentile(99) / 1e6);
    }

    public void Dispose()
    {
        _isEnding = true;
        Task.WaitAny(_serving);
        foreach (var socket in _sockets.Values) socket.Dispose();
        _queue.Dispose();
        _listener.Dispose();
    }

    private static long AddressOf<T>(T[] pinned) => Marshal.UnsafeAddrOfPinnedArrayElement(pinned, 0);

    private void Serve()
    {
        Launcher.PinThreadTo(Launcher.Cores[^1]);
        while (!_isEnding)
        {
            var count = _queue.Wait(0, 0);
            for (var i = 0; i < count; i++)
            {
                var key = _queue[i].Key;
                if (key == 0) Accept();
                else if (!TryReceive((int)key) && _sockets.Remove(key, out var gone)) gone.Dispose();
            }

            SendDue();
        }
    }

    private void Accept()
    {
        var socket = _listener.AcceptSocket();
        socket.Blocking = false;
        _sockets.Add(socket.Handle, socket);
        _queue.Watch((int)socket.Handle, DescriptorEvents.Readable, socket.Handle);
    }

    private bool TryReceive(int socket)
    {
        const int ControlLength = 5;
        _message[ControlLength] = _control.Length * sizeof(long);
        if (CLibrary.ReceiveMessage(socket, _message, 0) <= 0) return false;
        if (_message[ControlLength] == 0) throw new InvalidOperationException("the kernel gave no timestamp");
        var received = _control[2] * NanosecondsPerSecond + _control[3];
        var due = received + _random.Next(DelayMinNanoseconds, DelayMaxNanoseconds);
        _delayed.Enqueue((_sockets[socket], received), due);
        _loaded.TrySetResult();
        return true;
    }

    private void SendDue()
    {
        while (_delayed.TryPeek(out var request, out var due) && Now() is var now && due <= now)
        {
            _delayed.Dequeue();
            if (request.Socket.SafeHandle.IsClosed) continue;
            if (Os.Sockets.Send((int)request.Socket.Handle, Answer) > 0)
                _times.RecordValue(now - request.Received);
        }
    }

    // The kernel stamps packets with the wall clock.
    private long Now() => CLibrary.ReadClock(WallClock, _time) == 0
        ? _time[0] * NanosecondsPerSecond + _time[1]
        : throw new InvalidOperationException("clock_gettime failed");
}

using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Answers each segment it receives with "ok", on one thread, as fast as that goes or after a fixed
/// time.</summary>
/// <remarks>A request has to fit a segment, and only one is under way on a connection.</remarks>
internal sealed class FastTarget : IDisposable
{
    private static readonly byte[] Answer =
        "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: 3\r\n\r\nok\n"u8.ToArray();

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly EventQueue _queue = new();
    private readonly Thread _thread;
    private readonly long _delay;
    private readonly Queue<(int Socket, long Due)> _delayed = new();
    private volatile bool _isEnding;

    /// <param name="delay">Nanoseconds from a request to its answer.</param>
    public FastTarget(long delay = 0)
    {
        _delay = delay;
        _listener.Start(1024);
        _queue.Watch((int)_listener.Server.Handle, DescriptorEvents.Readable, 0);
        _thread = new Thread(Serve) { IsBackground = true, Name = "target" };
        _thread.Start();
    }

    public string Url => $"http://{_listener.LocalEndpoint}/";

    public void Dispose()
    {
        _isEnding = true;
        _queue.Wake();
        _thread.Join();
        _queue.Dispose();
        _listener.Dispose();
    }

    private void Serve()
    {
        var buffer = new byte[4096];
        var sockets = new Dictionary<long, Socket>();
        while (!_isEnding)
        {
            var next = _delayed.TryPeek(out var first) ? first.Due : long.MaxValue;
            var count = _queue.Wait(next, MonotonicClock.Nanoseconds);
            for (var i = 0; i < count; i++)
            {
                var key = _queue[i].Key;
                if (key == 0) Accept(sockets);
                else if (key > 0 && !TryAnswer((int)key, buffer) && sockets.Remove(key, out var gone))
                    gone.Dispose();
            }

            while (_delayed.TryPeek(out var due) && due.Due <= MonotonicClock.Nanoseconds)
                Os.Sockets.Send(_delayed.Dequeue().Socket, Answer);
        }

        foreach (var socket in sockets.Values) socket.Dispose();
    }

    private void Accept(Dictionary<long, Socket> sockets)
    {
        var socket = _listener.AcceptSocket();
        socket.Blocking = false;
        socket.NoDelay = true;
        sockets.Add(socket.Handle, socket);
        _queue.Watch((int)socket.Handle, DescriptorEvents.Readable, socket.Handle);
    }

    private bool TryAnswer(int socket, byte[] buffer)
    {
        var received = Os.Sockets.Receive(socket, buffer);
        if (received == SocketResults.WouldWait) return true;
        if (received <= 0) return false;
        if (_delay == 0) return Os.Sockets.Send(socket, Answer) > 0;
        _delayed.Enqueue((socket, MonotonicClock.Nanoseconds + _delay));
        return true;
    }
}

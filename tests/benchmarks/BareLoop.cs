using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Hyperscale.Det.Benchmarks;

/// <summary>The limit for any generator of HTTP/1.1: a loop that only sends and receives.</summary>
/// <remarks>It asks no queue for events, parses nothing and times no request. Each read is taken as one
/// response, which holds for small ones on loopback. It never sleeps, so the server never has to wake it.
/// </remarks>
internal static class BareLoop
{
    private static readonly TimeSpan LastResponsesWithin = TimeSpan.FromSeconds(10);

    public static LoadTurn Take(Nginx nginx, int connections, TimeSpan length) => Task.Factory.StartNew(
        () => RunPinned(nginx, connections, length),
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Result;

    private static LoadTurn RunPinned(Nginx nginx, int connections, TimeSpan length)
    {
        var url = new Uri(nginx.Plain);
        Launcher.PinThreadTo(Launcher.Cores[0]);
        var request = Encoding.ASCII.GetBytes($"GET {url.AbsolutePath} HTTP/1.1\r\nHost: a\r\n\r\n");
        var sockets = Enumerable.Range(0, connections)
            .Select(_ => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
            .ToList();
        try
        {
            foreach (var socket in sockets) socket.Connect(IPAddress.Parse(url.Host), url.Port);
            return nginx.Watch(() => (Exchange([.. sockets], request, length), TimeSpan.Zero));
        }
        finally
        {
            foreach (var socket in sockets) socket.Dispose();
        }
    }

    private static TimeSpan Exchange(List<Socket> waiting, byte[] request, TimeSpan length)
    {
        var (clock, buffer) = (Stopwatch.StartNew(), new byte[4096]);
        foreach (var socket in waiting)
        {
            socket.Blocking = false;
            socket.Send(request);
        }

        while (waiting.Count > 0)
        {
            var elapsed = clock.Elapsed;
            if (elapsed > length + LastResponsesWithin) throw new InvalidOperationException("no response");
            for (var i = waiting.Count - 1; i >= 0; i--)
            {
                if (waiting[i].Receive(buffer, SocketFlags.None, out _) == 0) continue;
                if (elapsed < length) waiting[i].Send(request);
                else waiting.RemoveAt(i);
            }
        }

        return clock.Elapsed;
    }
}

using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Hyperscale.Det.Tests.Shell.Networks;

/// <param name="At">Since the target started.</param>
/// <param name="From">The address of the host that sent it.</param>
internal sealed record LoggedRequest(TimeSpan At, string From, string Path);

/// <summary>An HTTP server on a host of the test's network. It answers requests without a body, and logs
/// each.</summary>
internal sealed class LoggingTarget : IAsyncDisposable
{
    private static readonly byte[] Answer = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray();

    private readonly ConcurrentQueue<LoggedRequest> _log = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Socket _listener;
    private readonly Task _serving;

    private LoggingTarget(Socket listener, IPEndPoint address)
    {
        listener.Bind(address);
        listener.Listen();
        _listener = listener;
        _serving = AcceptAsync();
    }

    public string Url => $"http://{_listener.LocalEndPoint}";

    public TimeSpan Now => _clock.Elapsed;

    public IReadOnlyCollection<LoggedRequest> Log => _log;

    /// <summary>Since the last request.</summary>
    public TimeSpan SilentFor => Now - (_log.LastOrDefault()?.At ?? TimeSpan.Zero);

    public static LoggingTarget Start(TestHost host) =>
        new(host.OpenSocket(), new IPEndPoint(IPAddress.Parse(host.Address), 8080));

    public static LoggingTarget StartOnLoopback() => new(
        new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp),
        new IPEndPoint(IPAddress.Loopback, 0));

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _serving;
        _listener.Dispose();
        _ending.Dispose();
    }

    private async Task AcceptAsync()
    {
        var connections = new List<Task>();
        try
        {
            while (true) connections.Add(ServeAsync(await _listener.AcceptAsync(_ending.Token)));
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        var from = ((IPEndPoint)socket.RemoteEndPoint!).Address.ToString();
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        using var lines = new StreamReader(stream);
        try
        {
            string? first = null;
            while (await lines.ReadLineAsync(_ending.Token) is { } line)
            {
                first ??= line;
                if (line != "") continue;
                _log.Enqueue(new LoggedRequest(Now, from, first.Split(' ')[1]));
                first = null;
                await stream.WriteAsync(Answer, _ending.Token);
            }
        }
        // The load was stopped, or the test is over.
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
        }
    }
}

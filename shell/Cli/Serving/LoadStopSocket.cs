using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Node.Hosting;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>Where a manager or worker takes <c>hyperscale stop-load</c> from its own host.</summary>
/// <remarks>It is an abstract Unix socket, so it needs no file and ends with the process. The node sends its
/// id and reads one byte, the order. It then sends a line whenever what is left changes. An empty line says
/// that no load runs. Only root and the node's user are obeyed, who could end the process as well.</remarks>
[SupportedOSPlatform("linux")]
internal sealed partial class LoadStopSocket : IAsyncDisposable
{
    /// <summary>Longer than a manager waits for a worker that does not answer.</summary>
    public static readonly TimeSpan StopMax = TimeSpan.FromSeconds(20);

    private const string Prefix = "hyperscale/stop-load/";
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly Socket _listener;
    private readonly RunningNode _node;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _closed = new();
    private readonly Task _serving;

    private LoadStopSocket(Socket listener, RunningNode node, ILogger logger)
    {
        (_listener, _node, _logger) = (listener, node, logger);
        _serving = ServeAsync();
    }

    /// <summary>Null, with a warning, where the process may not have Unix sockets.</summary>
    public static LoadStopSocket? Open(RunningNode node, ILogger logger)
    {
        Socket? listener = null;
        try
        {
            listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            // Processes of different containers can have the same id.
            var name = $"\0{Prefix}{Environment.ProcessId}/{RandomNumberGenerator.GetHexString(8)}";
            listener.Bind(new UnixDomainSocketEndPoint(name));
            listener.Listen();
            return new LoadStopSocket(listener, node, logger);
        }
        catch (SocketException e)
        {
            listener?.Dispose();
            LogUnavailable(logger, node.Id.Name, e.Message);
            return null;
        }
    }

    /// <summary>The sockets of the nodes in this network namespace.</summary>
    /// <param name="pid">Only that of this process; null for all.</param>
    public static IReadOnlyList<UnixDomainSocketEndPoint> Find(int? pid)
    {
        var start = pid is null ? $"@{Prefix}" : $"@{Prefix}{pid}/";
        return
        [
            .. File.ReadLines("/proc/net/unix").Select(line => line[(line.LastIndexOf(' ') + 1)..])
                .Where(name => name.StartsWith(start, StringComparison.Ordinal)).Distinct()
                .Select(name => new UnixDomainSocketEndPoint($"\0{name[1..]}")),
        ];
    }

    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        await _serving;
        _listener.Dispose();
        _closed.Dispose();
    }

    // One at a time: a second order would stop nothing more.
    private async Task ServeAsync()
    {
        while (!_closed.IsCancellationRequested)
        {
            using var late = CancellationTokenSource.CreateLinkedTokenSource(_closed.Token);
            try
            {
                using var connection = await _listener.AcceptAsync(_closed.Token);
                late.CancelAfter(StopMax);
                await ObeyAsync(connection, late.Token);
            }
            // The command has gone or given up, and has told its user so.
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                await Task.Delay(Pause);
            }
        }
    }

    private async Task ObeyAsync(Socket connection, CancellationToken late)
    {
        await TellAsync(connection, _node.Id.Name, late);
        var user = UserOf(connection);
        if (user != 0 && user != UserOf(_listener))
        {
            await TellAsync(connection, "only root and the node's user may stop its load", late);
            return;
        }

        if (await connection.ReceiveAsync(new byte[1], late) == 0) return;
        LogAsked(_logger, _node.Id.Name, user);
        for (string? told = null; ; await Task.Delay(Pause, late))
        {
            var rest = LoadStop.RestIn(await _node.AskAsync(LoadStop.RequestFor(_node.Id), late));
            if (rest != told) await TellAsync(connection, told = rest, late);
            if (rest.Length == 0) return;
        }
    }

    private static async Task TellAsync(Socket connection, string line, CancellationToken late) =>
        await connection.SendAsync(Encoding.UTF8.GetBytes($"{line}\n"), late);

    // A listening socket tells its own user.
    private static uint UserOf(Socket socket)
    {
        Span<uint> processUserGroup = stackalloc uint[3];
        socket.GetRawSocketOption(SocketLevel, PeerCredentials, MemoryMarshal.AsBytes(processUserGroup));
        return processUserGroup[1];
    }

    [LoggerMessage(73, LogLevel.Warning, "{Node}: user {User} ran stop-load; the load stops")]
    private static partial void LogAsked(ILogger logger, string node, uint user);

    [LoggerMessage(74, LogLevel.Warning, "{Node}: stop-load cannot reach this node: {Reason}")]
    private static partial void LogUnavailable(ILogger logger, string node, string reason);
}

using System.Diagnostics;
using System.Net;
using Hyperscale.Det.Kernel;
using Microsoft.AspNetCore.Connections;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Bounds the connections of the API. At the bound, an old one makes room for each new one.
/// </summary>
/// <remarks>The web server's own bound refuses new connections instead. Then one client that leaks its
/// connections would lock out an emergency stop.</remarks>
internal sealed partial class ApiConnections(NodeId node, int bound, ILogger logger)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly object _gate = new();
    private readonly HashSet<OpenConnection> _open = [];
    private long? _loggedAt;

    /// <summary>Serves a connection, and counts it until it ends.</summary>
    public async Task ServeAsync(ConnectionContext context, ConnectionDelegate next)
    {
        var connection = new OpenConnection(context);
        context.Features.Set(connection);
        Admit(connection)?.Context.Abort();
        try
        {
            await next(context);
        }
        finally
        {
            lock (_gate) _open.Remove(connection);
        }
    }

    /// <summary>Serves a request, and marks its connection as busy meanwhile.</summary>
    public async Task ServeAsync(HttpContext context, RequestDelegate next)
    {
        Mark(context, isBusy: true);
        try
        {
            await next(context);
        }
        finally
        {
            Mark(context, isBusy: false);
        }
    }

    private void Mark(HttpContext context, bool isBusy)
    {
        var connection = context.Features.Get<OpenConnection>();
        Invariant.Holds(connection is not null);
        lock (_gate) (connection.IsBusy, connection.Since) = (isBusy, Stopwatch.GetTimestamp());
    }

    /// <returns>The connection to close, if one must go.</returns>
    private OpenConnection? Admit(OpenConnection connection)
    {
        lock (_gate)
        {
            var closed = _open.Count >= bound ? RemoveLeastNeeded() : null;
            _open.Add(connection);
            return closed;
        }
    }

    /// <summary>Of the client with the most connections, the one that has been idle longest, or else the
    /// one with the oldest request.</summary>
    private OpenConnection RemoveLeastNeeded()
    {
        var (client, count) = _open.CountBy(open => open.Client).MaxBy(ofClient => ofClient.Value);
        var closed = _open.Where(open => open.Client.Equals(client)).MinBy(open => (open.IsBusy, open.Since));
        Invariant.Holds(closed is not null);
        _open.Remove(closed);
        if (_loggedAt is not { } last || Stopwatch.GetElapsedTime(last) >= LogInterval)
        {
            _loggedAt = Stopwatch.GetTimestamp();
            LogFull(logger, node, bound, client, count);
        }

        return closed;
    }

    [LoggerMessage(414, LogLevel.Warning,
        "{Node}: all {Bound} connections of the API are in use. It closes the oldest of {Client}, which has "
        + "{Count}")]
    private static partial void LogFull(ILogger logger, NodeId node, int bound, IPAddress client, int count);

    private sealed class OpenConnection(ConnectionContext context)
    {
        public ConnectionContext Context => context;

        public IPAddress Client { get; } = (context.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;

        public bool IsBusy { get; set; }

        public long Since { get; set; } = Stopwatch.GetTimestamp();
    }
}

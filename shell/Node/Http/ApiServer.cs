using System.Net.Sockets;
using Hyperscale.Det.Shell.Io.Telemetry;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>The HTTP/1.1 and JSON API of one gate, or the probes and metrics of another node.</summary>
public sealed class ApiServer : IAsyncDisposable
{
    private const int HeaderBytesMax = 16 * 1024;
    private const int HeadersMax = 64;
    private const int RequestLineBytesMax = 8 * 1024;
    private const int ConnectionBufferBytes = 64 * 1024;

    // Up to this much of a body that is too long is read and thrown away. If the connection were cut while
    // the client sends, it would not see the error.
    private const long DiscardedBytesMax = 64 * 1024 * 1024;

    private readonly WebApplication _app;
    private readonly ApiMetrics _metrics;
    private readonly ApiOptions _options;
    private readonly ApiConnections _connections;
    private Task _counting = Task.CompletedTask;

    private ApiServer(ApiOptions options, INodeApi node, ILogger logger)
    {
        _options = options;
        _metrics = new ApiMetrics(node, options.DataDirectory);
        _connections = new ApiConnections(node.Id, options.ConnectionsMax, logger);
        // An empty builder ignores settings for other web servers in files and variables, and starts faster.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => Configure(kestrel, options));
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = options.StopWithin);
        _app = builder.Build();
        var access = new RequestAccess(node, options, logger);
        var probes = new ProbeEndpoints(node, _metrics);
        var routes = node is IGateApi gate
            ? OpenApiDocument.AddTo([.. RoutesOf(gate, logger), .. probes.Routes])
            : probes.Routes;
        _app.Use(_connections.ServeAsync);
        if (options.Drops is { } drops)
            _app.Use((context, next) =>
            {
                if (!drops(context.Request)) return next(context);
                context.Abort();
                return Task.CompletedTask;
            });
        new ApiPipeline(node, access, _metrics, routes, logger).Build(_app);
    }

    /// <summary>Where it listens, without a trailing slash.</summary>
    public string Url { get; private set; } = "";

    /// <summary>Starts to listen.</summary>
    /// <exception cref="ApiListenException">The address is in use or not this host's.</exception>
    public static async Task<ApiServer> StartAsync(
        ApiOptions options, INodeApi node, ILogger logger, CancellationToken cancellation)
    {
        var server = new ApiServer(options, node, logger);
        try
        {
            await server._app.StartAsync(cancellation);
        }
        catch (Exception e)
        {
            await server.DisposeAsync();
            if (e is IOException or SocketException) throw Unusable(options, e);
            throw;
        }

        server.Url = server._app.Services.GetRequiredService<IServer>()
            .Features.GetRequiredFeature<IServerAddressesFeature>().Addresses.Single();
        ShellLog.ApiStarted(logger, node.Id, server.Url);
        if (node is IGateApi gate && options.StatusInterval is { } interval)
            server._counting = server.CountProblemsAsync(gate, interval);
        return server;
    }

    /// <summary>Takes no more requests, ends the event streams, and cuts what is still open after
    /// <see cref="ApiOptions.StopWithin"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        using var late = new CancellationTokenSource(_options.StopWithin);
        await _app.StopAsync(late.Token);
        await _counting;
        await _app.DisposeAsync();
        _metrics.Dispose();
    }

    /// <summary>Asks between scrapes, because the status waits for silent gates, and a scrape must not.
    /// </summary>
    private async Task CountProblemsAsync(IGateApi gate, TimeSpan interval)
    {
        var calls = new GateCalls(gate, _options);
        var stopping = _app.Lifetime.ApplicationStopping;
        using var timer = new PeriodicTimer(interval);
        try
        {
            while (await timer.WaitForNextTickAsync(stopping))
            {
                var answer = await calls.AskAsync(ClusterStatus.Request, stopping);
                _metrics.OnStatus(ClusterStatus.Create(gate, answer).Problems.Count);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The server stops.
        }
    }

    private IReadOnlyList<ApiRoute> RoutesOf(IGateApi gate, ILogger logger)
    {
        var calls = new GateCalls(gate, _options);
        var jobs = new JobEndpoints(calls, _options, _metrics, _app.Lifetime.ApplicationStopping);
        var operators = new OperatorEndpoints(gate, calls, _options);
        var files = new FileEndpoints(calls);
        var joining = JoinEndpoints.RoutesOf(_options.Admission, logger);
        return
        [
            .. jobs.Routes, new MassCancelEndpoint(calls, _options).Route, .. files.Routes,
            .. operators.Routes, .. joining, .. _options.MoreRoutes,
        ];
    }

    private void Configure(KestrelServerOptions kestrel, ApiOptions options)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxRequestBodySize = DiscardedBytesMax;
        kestrel.Limits.MaxRequestBufferSize = ConnectionBufferBytes;
        kestrel.Limits.MaxResponseBufferSize = ConnectionBufferBytes;
        kestrel.Limits.MaxRequestLineSize = RequestLineBytesMax;
        kestrel.Limits.MaxRequestHeaderCount = HeadersMax;
        kestrel.Limits.MaxRequestHeadersTotalSize = HeaderBytesMax;
        kestrel.Limits.RequestHeadersTimeout = options.SendGrace;
        kestrel.Limits.KeepAliveTimeout = TimeSpan.FromMinutes(2);
        kestrel.Limits.MinRequestBodyDataRate =
            new MinDataRate(options.SendBytesPerSecondMin, options.SendGrace);
        kestrel.Listen(options.Endpoint, listen =>
        {
            listen.Protocols = HttpProtocols.Http1;
            listen.Use(next => connection => _connections.ServeAsync(connection, next));
            if (options.Certificates is { } certificates)
                ApiTls.Protect(listen, certificates, options.SendGrace);
        });
    }

    private static ApiListenException Unusable(ApiOptions options, Exception cause)
    {
        var socket = cause as SocketException ?? cause.GetBaseException() as SocketException;
        var (endpoint, port) = (options.Endpoint, options.Endpoint.Port);
        var search = OperatingSystem.IsLinux() ? $"ss -ltnp 'sport = :{port}'"
            : OperatingSystem.IsWindows() ? $"netstat -ano | findstr :{port}"
            : $"lsof -i :{port}";
        var advice = socket?.SocketErrorCode switch
        {
            SocketError.AddressAlreadyInUse =>
                $"it is in use; stop the program that uses it (find it with: {search}), or "
                + "choose another address; port 0 picks a free port",
            SocketError.AccessDenied =>
                "this user may not use it; choose a port above 1023",
            SocketError.AddressNotAvailable =>
                "this host does not have that address; choose one that it has, 127.0.0.1 or 0.0.0.0",
            _ => $"{cause.Message}; choose another address",
        };
        return new ApiListenException($"the HTTP API cannot listen on {endpoint}: {advice}", cause);
    }

    /// <summary>Leaves the process's signals to whoever runs the node.</summary>
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

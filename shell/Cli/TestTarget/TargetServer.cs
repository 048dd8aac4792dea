using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Hyperscale.Det.Shell.Cli.TestTarget;

/// <summary>A small HTTP server to try load on. It counts what it served, so that a result can be compared
/// with it exactly.</summary>
/// <remarks><c>GET /stats</c> answers <c>{"served": n, "errors": n, "messages": n}</c>, <c>/stats/paths</c>
/// the requests of each path, and <c>/stats/accounts</c> what the accounts of the <see cref="Shop"/> did;
/// they count nothing themselves. Paths that the shop does not have answer <c>ok</c>, or return the messages
/// of a WebSocket. All responses come after the latency. A request counts as soon as it has arrived in full
/// headers, and a message as soon as its first part has arrived.</remarks>
public sealed class TargetServer : IAsyncDisposable
{
    private const int PathsMax = 1000;

    private readonly TargetOptions _options;
    private readonly Shop _shop = new();
    private readonly TargetCounts _paths = new(PathsMax, "served", "errors");
    private readonly KestrelServer _server;
    private readonly ConcurrentDictionary<IPAddress, TimeSpan> _delays = [];
    private long _served;
    private long _errors;
    private long _messages;

    private TargetServer(TargetOptions options)
    {
        _options = options;
        var kestrel = new KestrelServerOptions { AddServerHeader = false };
        kestrel.Limits.MaxConcurrentConnections = null;
        kestrel.Limits.MinRequestBodyDataRate = null;
        kestrel.Listen(IPAddress.Parse(options.Address), options.Port);
        var transport = new SocketTransportFactory(
            new OptionsWrapper<SocketTransportOptions>(new()), NullLoggerFactory.Instance);
        _server = new KestrelServer(
            new OptionsWrapper<KestrelServerOptions>(kestrel), transport, NullLoggerFactory.Instance);
    }

    /// <summary>Where it listens, without a trailing slash.</summary>
    public string Url { get; private set; } = "";

    /// <summary>Requests that arrived, those for statistics excluded.</summary>
    public long Served => Interlocked.Read(ref _served);

    /// <summary>Those answered with a status from 400.</summary>
    public long Errors => Interlocked.Read(ref _errors);

    /// <summary>Messages that arrived over WebSockets.</summary>
    public long Messages => Interlocked.Read(ref _messages);

    /// <summary>Starts it; throws an <see cref="IOException"/> when the address is in use.</summary>
    public static async Task<TargetServer> StartAsync(TargetOptions options, CancellationToken cancellation)
    {
        var target = new TargetServer(options);
        try
        {
            await target._server.StartAsync(new Application(target), cancellation);
        }
        catch
        {
            await target.DisposeAsync();
            throw;
        }

        target.Url = target._server.Features.GetRequiredFeature<IServerAddressesFeature>().Addresses.Single();
        return target;
    }

    /// <summary>From now on, responses to this address come so much later.</summary>
    public void SlowDown(IPAddress client, TimeSpan delay) => _delays[client] = delay;

    public async ValueTask DisposeAsync()
    {
        // Connections that are still open are cut, not awaited.
        await _server.StopAsync(new CancellationToken(true));
        _server.Dispose();
    }

    private async Task ServeAsync(HttpContext context)
    {
        if (StatisticsAt(context.Request.Path) is { } statistics)
        {
            await SendAsync(context.Response, TargetResponse.Json(StatusCodes.Status200OK, statistics));
            return;
        }

        var number = Interlocked.Increment(ref _served);
        var route = Shop.RouteOf(context.Request);
        var name = $"{context.Request.Method} {route ?? context.Request.Path.Value}";
        _paths.Add(name, 0);
        await WaitAsync(context);
        if (Echo.IsAskedFor(context) && !IsError(number))
        {
            await Echo.RunAsync(context, () =>
            {
                Interlocked.Increment(ref _messages);
                return WaitAsync(context);
            });
            return;
        }

        var response = IsError(number) ? TargetResponse.Unavailable
            : route is null ? TargetResponse.Ok
            : await _shop.RespondAsync(route, context.Request);
        if (response.Status >= StatusCodes.Status400BadRequest)
        {
            Interlocked.Increment(ref _errors);
            _paths.Add(name, 1);
        }

        await SendAsync(context.Response, response);
    }

    private byte[]? StatisticsAt(PathString path) => path.Value switch
    {
        "/stats" => Encoding.UTF8.GetBytes(string.Create(
            CultureInfo.InvariantCulture,
            $"{{\"served\": {Served}, \"errors\": {Errors}, \"messages\": {Messages}}}\n")),
        "/stats/paths" => _paths.ToJson(),
        "/stats/accounts" => _shop.Accounts,
        _ => null,
    };

    private static async Task SendAsync(HttpResponse http, TargetResponse response)
    {
        http.StatusCode = response.Status;
        http.ContentType = response.ContentType;
        http.ContentLength = response.Body.Length;
        if (response.Session is { } session) http.Headers.SetCookie = $"session={session}; Path=/; HttpOnly";
        await http.BodyWriter.WriteAsync(response.Body);
    }

    private Task WaitAsync(HttpContext context) => Pause.AtLeastAsync(
        _options.Latency + (_options.Jitter * Random.Shared.NextDouble())
            + _delays.GetValueOrDefault(context.Connection.RemoteIpAddress ?? IPAddress.None),
        TimeProvider.System);

    // Evenly spread, so that any thousand requests hold exactly the wanted errors.
    private bool IsError(long number) =>
        number * _options.ErrorPerMille / 1000 != (number - 1) * _options.ErrorPerMille / 1000;

    private sealed class Application(TargetServer target) : IHttpApplication<HttpContext>
    {
        public HttpContext CreateContext(IFeatureCollection features) =>
            new DefaultHttpContext(features);

        public Task ProcessRequestAsync(HttpContext context) => target.ServeAsync(context);

        public void DisposeContext(HttpContext context, Exception? exception)
        {
        }
    }
}

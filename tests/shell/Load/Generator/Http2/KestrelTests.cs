using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Tests.Shell.Io.Transport;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http2;

public sealed class KestrelTests : IAsyncDisposable
{
    private static readonly Lazy<X509Certificate2> Certificate = new(TlsTests.NewCertificate);

    private readonly ConcurrentQueue<(string Connection, string Protocol)> _seen = new();
    private WebApplication? _server;

    private int Connections => _seen.DistinctBy(request => request.Connection).Count();

    [Theory]
    [InlineData(1, 100, 6)]
    [InlineData(3, 100, 2)]
    [InlineData(6, 2, 3)]
    public async Task Users_share_connections_as_the_server_allows(int streams, int allowed, int expected)
    {
        var (count, all) = (0, new TaskCompletionSource());
        // No answer comes before every user has a request at the server.
        await StartAsync(
            _ =>
            {
                if (Interlocked.Increment(ref count) == 6) all.SetResult();
                return all.Task;
            },
            streamsMax: allowed);

        var stats = await RunAsync($"\"version\": \"2\", \"streams\": {streams}", vus: 6);

        Assert.Equal(("", _seen.Count), (Loads.Errors(stats), stats.Requests));
        Assert.Equal((expected, expected), (Connections, stats.Traffic!.Connections));
    }

    [Theory]
    [InlineData("auto", HttpProtocols.Http1AndHttp2, true, "HTTP/2")]
    [InlineData("auto", HttpProtocols.Http1, true, "HTTP/1.1")]
    [InlineData("auto", HttpProtocols.Http1, false, "HTTP/1.1")]
    [InlineData("2", HttpProtocols.Http1AndHttp2, true, "HTTP/2")]
    public async Task The_handshake_chooses_the_version(
        string version, HttpProtocols protocols, bool isTls, string expected)
    {
        await StartAsync(_ => Task.CompletedTask, protocols, isTls);

        var stats = await RunAsync($"\"version\": \"{version}\", \"streams\": 3", vus: 3);

        Assert.Equal(("", _seen.Count), (Loads.Errors(stats), stats.Requests));
        Assert.Equal([expected], _seen.Select(request => request.Protocol).Distinct());
        Assert.Equal(expected == "HTTP/2" ? 1 : 3, stats.Traffic!.Connections);
        Assert.Equal(isTls ? 3 : 0, stats.Traffic.Of(Phase.Tls).Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_server_without_HTTP_2_is_named(bool isTls)
    {
        await StartAsync(_ => Task.CompletedTask, HttpProtocols.Http1, isTls);

        var stats = await RunAsync("\"version\": \"2\", \"streams\": 2", vus: 2);

        Assert.Equal($"no HTTP/2 {stats.Requests}", Loads.Errors(stats));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Bodies_larger_than_the_windows_go_there_and_back(bool isTls)
    {
        const int Bytes = 250_000;
        await StartAsync(
            async context =>
            {
                await context.Request.Body.CopyToAsync(context.Response.Body);
                context.Response.AppendTrailer("done", "yes");
            },
            isTls: isTls);

        var stats = await RunAsync(
            "\"version\": \"2\", \"streams\": 3", vus: 3, $", \"body\": \"{new string('x', Bytes)}\"");

        Assert.Equal(("", (long)Bytes * _seen.Count), (Loads.Errors(stats), stats.BytesReceived));
        Assert.InRange(stats.Traffic!.BytesSent, stats.BytesReceived + 1, stats.BytesReceived * 2);
    }

    [Fact]
    public async Task Requests_that_a_GOAWAY_allows_finish_and_later_ones_use_a_new_connection()
    {
        var log = new LogLines();
        await StartAsync(
            async context =>
            {
                if (_seen.Count > 1) return;
                context.Features.Get<IConnectionLifetimeNotificationFeature>()!.RequestClose();
                await log.NextAsync("sending GOAWAY frame");
            },
            log: log);

        var stats = await RunAsync("\"version\": \"2\"", vus: 1, steps: 2);

        Assert.Equal(("", _seen.Count, 2), (Loads.Errors(stats), stats.Requests, Connections));
    }

    [Fact]
    public async Task A_request_can_be_the_last_one_of_its_connection()
    {
        await StartAsync(_ => Task.CompletedTask);

        var stats = await RunAsync(
            "\"version\": \"2\"", vus: 1, """, "headers": { "Connection": "close" }""", steps: 3);

        Assert.Equal(("", 3, 3), (Loads.Errors(stats), stats.Requests, Connections));
    }

    [Fact]
    public async Task A_timeout_resets_its_stream()
    {
        var reset = new TaskCompletionSource();
        await StartAsync(context =>
        {
            _ = context.RequestAborted.Register(reset.SetResult);
            return reset.Task;
        });

        var stats = await RunAsync("\"version\": \"2\"", vus: 1, """, "timeout": "300ms" """);

        Assert.Equal("timeout 1", Loads.Errors(stats));
        // On a busy machine, the time can be over before the server has the request.
        if (!_seen.IsEmpty)
            await reset.Task.WaitAsync(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken);
    }

    [Theory]
    [InlineData("1.1", 1, true)]
    [InlineData("2", 1, false)]
    [InlineData("2", 1, true)]
    [InlineData("2", 2, true)]
    [NeedsNative]
    public async Task A_request_on_an_open_connection_allocates_nothing(
        string version, int streams, bool isTls)
    {
        var protocols = version == "2" ? HttpProtocols.Http2 : HttpProtocols.Http1;
        await StartAsync(context => context.Response.WriteAsync("ok"), protocols, isTls);
        var (url, allocated) = (_server!.Urls.Single(), new List<long>(100_000));
        var shared = streams > 1 ? $", \"streams\": {streams}" : "";
        var config = Loads.Counted(url, 400, vus: 1) with
        {
            Scenario = $$"""
                { "http": { "version": "{{version}}"{{shared}} }, "steps": [{ "url": "{{url}}" }] }
                """,
        };

        var stats = await Loads.RunAsync(
            config, _ => allocated.Add(GC.GetAllocatedBytesForCurrentThread()),
            tls: new TlsSettings(new TlsSpec(null, null, null, IsUnchecked: true), name => name));

        Assert.Equal((400, ""), (stats.Requests, Loads.Errors(stats)));
        // The connection is made, and the meter's digest and timeline grow now and then.
        Assert.InRange(allocated.Zip(allocated.Skip(1)).Count(turn => turn.First != turn.Second), 0, 40);
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
    }

    // Each user goes through the steps once.
    private Task<AttemptStats> RunAsync(string http, int vus, string fields = "", int steps = 1)
    {
        var url = _server!.Urls.Single();
        return Loads.RunAsync(Loads.Config(url, 20_000, vus) with
        {
            Iterations = vus,
            Scenario = $$"""
                { "http": { {{http}}, "tls": { "unchecked": true } },
                  "steps": [{ "url": "{{url}}/", "repeat": {{steps}} {{fields}} }] }
                """,
        });
    }

    private async Task StartAsync(
        RequestDelegate response, HttpProtocols protocols = HttpProtocols.Http2, bool isTls = false,
        int streamsMax = 100, ILogger? log = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        if (log is not null) builder.Logging.SetMinimumLevel(LogLevel.Trace).AddProvider(new OneLog(log));
        builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.Http2.MaxStreamsPerConnection = streamsMax;
            kestrel.Limits.Http2.InitialStreamWindowSize = 65_535;
            kestrel.Limits.Http2.InitialConnectionWindowSize = 65_535;
            kestrel.Listen(IPAddress.Loopback, 0, listen =>
            {
                listen.Protocols = protocols;
                if (isTls) listen.UseHttps(Certificate.Value);
            });
        });
        _server = builder.Build();
        _server.Run(context =>
        {
            _seen.Enqueue((context.Connection.Id, context.Request.Protocol));
            return response(context);
        });
        await _server.StartAsync();
    }

    private sealed class OneLog(ILogger log) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => log;

        public void Dispose()
        {
        }
    }
}

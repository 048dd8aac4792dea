using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

public sealed class Http2Tests
{
    [Fact]
    public async Task Steps_are_sent_over_HTTP_2()
    {
        var seen = new ConcurrentQueue<string>();
        await using var server = await StartAsync(HttpProtocols.Http2, async context =>
        {
            using var reader = new StreamReader(context.Request.Body);
            var body = await reader.ReadToEndAsync();
            seen.Enqueue($"{context.Request.Protocol} {context.Request.Method} {context.Request.Path}"
                + $"{context.Request.QueryString} {context.Request.Headers["X-Id"]} {body}");
            await context.Response.WriteAsync("""{ "id": "n-1" }""");
        });

        var stats = await Loads.RunAsync(Loads.Counted(server.Urls.Single(), 10, vus: 2) with
        {
            Scenario = $$"""
                { "http": { "version": "2" }, "steps": [
                    { "url": "{{server.Urls.Single()}}/a?b=c", "body": "x", "extract": { "id": "$.id" } },
                    { "url": "{{server.Urls.Single()}}/d", "headers": { "X-Id": "${id}" } }] }
                """,
        });

        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal((20, 20), (seen.Count, stats.Requests));
        Assert.Contains("HTTP/2 POST /a?b=c  x", seen);
        Assert.Contains("HTTP/2 GET /d n-1 ", seen);
    }

    [Fact]
    public async Task Headers_arrive_over_HTTP_2_as_they_are_written()
    {
        var seen = new ConcurrentQueue<string>();
        await using var server = await StartAsync(HttpProtocols.Http2, context =>
        {
            seen.Enqueue($"{context.Request.Host} {context.Request.ContentType} "
                + context.Request.Headers["X-Name"]);
            return Task.CompletedTask;
        });

        var stats = await Loads.RunAsync(Loads.Counted(server.Urls.Single(), 2, vus: 1) with
        {
            Scenario = $$"""
                { "http": { "version": "2" }, "variables": { "name": "José" },
                  "steps": [{ "url": "{{server.Urls.Single()}}/", "headers": {
                    "host": "shop.test", "content-type": "text/x", "connection": "keep-alive",
                    "X-Name": "${name}" } }] }
                """,
        });

        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal("shop.test text/x José", seen.First());
    }

    [Fact]
    public async Task A_server_without_HTTP_2_is_an_error()
    {
        await using var server = await StartAsync(HttpProtocols.Http1, _ => Task.CompletedTask);

        var stats = await Loads.RunAsync(Loads.Counted(server.Urls.Single(), 3, rate: 10) with
        {
            Scenario = $$"""
                { "http": { "version": "2" }, "steps": [{ "url": "{{server.Urls.Single()}}/" }] }
                """,
        });

        Assert.Equal((3, 3), (stats.Requests, stats.Errors));
    }

    private static async Task<WebApplication> StartAsync(HttpProtocols protocols, RequestDelegate response)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(System.Net.IPAddress.Loopback, 0, listen => listen.Protocols = protocols));
        var server = builder.Build();
        server.Run(response);
        await server.StartAsync();
        return server;
    }
}

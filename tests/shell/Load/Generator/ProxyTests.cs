using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

/// <summary>A scripted server plays the proxy, so nothing reaches the targets that the steps name.</summary>
public sealed class ProxyTests
{
    private const string Login = "Proxy-Authorization: Basic YW5uYTpodW50ZXIy\r\n";
    private const string Plain = """{ "url": "http://127.0.0.2:81/a?b" }""";
    private const string Secure = """{ "url": "https://shop.invalid/" }""";

    [Fact]
    public async Task A_plain_request_has_its_whole_URL_and_no_sample_has_the_login()
    {
        using var proxy = new ScriptedTarget(_ => ScriptedResponse.Status(502, ""));
        var stats = await RunAsync(proxy, Plain);

        Assert.Equal(
            $"GET http://127.0.0.2:81/a?b HTTP/1.1\r\n{Login}Host: 127.0.0.2:81\r\n\r\n",
            Assert.Single(proxy.Requests).Text);
        Assert.Equal("Host: 127.0.0.2:81", Assert.Single(stats.Failures).RequestHeaders);
    }

    [Theory]
    [InlineData("", 2)]
    [InlineData("Connection: keep-alive\r\n", 1)]
    public async Task A_connection_to_the_proxy_is_kept_only_if_it_says_so(string header, int connections)
    {
        using var proxy = new ScriptedTarget(_ => new($"HTTP/1.1 204 Done\r\n{header}\r\n"));
        await RunAsync(proxy, """{ "url": "http://127.0.0.2:81/", "repeat": 2 }""");

        Assert.Equal((2, connections), (proxy.Requests.Count, proxy.Connections));
    }

    [Fact]
    public async Task A_WebSocket_goes_through_a_tunnel_that_does_not_get_the_login()
    {
        using var proxy = new ScriptedTarget(request => request.Number == 1
            ? new ScriptedResponse("HTTP/1.0 200 Connection established\r\n\r\n")
            : ScriptedResponse.Status(404, ""));
        await RunAsync(proxy, """{ "webSocket": { "url": "ws://shop.invalid/chat" } }""");
        var (first, second) = (proxy.Requests.First().Text, proxy.Requests.Last().Text);

        Assert.Equal($"CONNECT shop.invalid:80 HTTP/1.1\r\nHost: shop.invalid:80\r\n{Login}\r\n", first);
        Assert.StartsWith("GET /chat HTTP/1.1", second, StringComparison.Ordinal);
        Assert.DoesNotContain("Proxy", second, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Plain, "HTTP/1.1 407 No", "proxy: login refused (407) 1")]
    [InlineData(Secure, "HTTP/1.1 407 No", "proxy: login refused (407) 1")]
    [InlineData(Secure, "HTTP/1.1 403 No", "proxy: tunnel refused (403) 1")]
    [InlineData(Secure, "SSH-2.0", "proxy: invalid response 1")]
    public async Task A_refusal_of_the_proxy_has_a_name(string step, string line, string error)
    {
        using var proxy = new ScriptedTarget(_ => new($"{line}\r\nContent-Length: 2\r\n\r\nno"));

        Assert.Equal(error, Loads.Errors(await RunAsync(proxy, step)));
    }

    [Theory]
    [InlineData(Plain, "127.0.0.1", "not sent: target not allowed")]
    [InlineData(Plain, "127.0.0.2", "not sent: proxy not allowed")]
    [InlineData(Secure, "127.0.0.1", "not sent: target not allowed")]
    // The name also has the address ::1, which the proxy could choose.
    [InlineData("""{ "url": "http://localhost:81/" }""", "127.0.0.1 localhost", "not sent: target not")]
    public async Task Both_the_proxy_and_the_target_must_be_allowed(string step, string allowed, string error)
    {
        using var proxy = new ScriptedTarget(_ => ScriptedResponse.Ok);
        var stats = await RunAsync(proxy, step, allowed.Split(' '));

        Assert.StartsWith(error, Loads.Errors(stats), StringComparison.Ordinal);
        Assert.Equal(0, proxy.Connections);
    }

    [Fact]
    public async Task An_allowed_proxy_gets_the_requests_for_an_allowed_target()
    {
        using var proxy = new ScriptedTarget(_ => ScriptedResponse.Ok);

        Assert.Equal(1, (await RunAsync(proxy, Plain, ["127.0.0.1", "127.0.0.2"])).Succeeded.Count);
    }

    private static Task<AttemptStats> RunAsync(ScriptedTarget proxy, string step, string[]? allowed = null) =>
        OneIteration.OfAsync(
            $$"""
            { "http": { "proxy": "http://anna:hunter2@127.0.0.1:{{proxy.Port}}" }, "steps": [{{step}}] }
            """,
            allowed);
}

using System.Net;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

/// <summary>Load goes only where the operator of its worker allows it.</summary>
public sealed class AllowedTargetTests
{
    [Fact]
    public async Task An_allowed_target_gets_the_load()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        var stats = await Loads.RunAsync(Loads.Counted(target.Url, 3, vus: 1) with
        {
            AllowedTargets = ["127.0.0.1"],
        });

        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(3, stats.Requests);
    }

    [Theory]
    [InlineData("1.1")]
    [InlineData("2")]
    public async Task A_forbidden_target_gets_nothing(string version)
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        var stats = await RunAsync(
            $$"""{ "http": { "version": "{{version}}" }, "steps": [{ "url": "{{target.Url}}" }] }""",
            target.Url, "127.0.0.2", "localhost");

        IsRefused(stats);
        Assert.Empty(target.Requests);
    }

    [Theory]
    [InlineData("1.1")]
    [InlineData("2")]
    public async Task An_allowed_name_does_not_lead_to_a_private_address(string version)
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        var url = $"http://localhost:{target.Port}/";
        var stats = await RunAsync(
            $$"""{ "http": { "version": "{{version}}" }, "steps": [{ "url": "{{url}}" }] }""",
            url, "localhost");

        IsRefused(stats);
        Assert.Empty(target.Requests);
    }

    [Fact]
    public async Task A_WebSocket_does_not_lead_to_a_forbidden_target()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        var stats = await RunAsync(
            $$"""{ "steps": [{ "webSocket": { "url": "ws://127.0.0.1:{{target.Port}}/" } }] }""",
            target.Url, "127.0.0.2");

        IsRefused(stats);
        Assert.Empty(target.Requests);
    }

    [Fact]
    public async Task A_redirect_does_not_lead_to_a_forbidden_target()
    {
        using var other = new ScriptedTarget(_ => ScriptedResponse.Ok);
        using var target = new ScriptedTarget(_ => new(
            $"HTTP/1.1 302 Found\r\nLocation: {other.Url}\r\nContent-Length: 0\r\n\r\n"));
        var stats = await RunAsync(
            $$"""{ "steps": [{ "url": "{{target.Url}}", "redirects": 3 }] }""",
            target.Url, $"127.0.0.1:{target.Port}");

        Assert.NotEmpty(target.Requests);
        Assert.Empty(other.Requests);
        Assert.Contains("not sent: target not allowed", Loads.Errors(stats), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_variable_does_not_lead_to_a_forbidden_target()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        var stats = await RunAsync(
            $$"""
            { "variables": { "host": { "oneOf": ["127.0.0.1:{{target.Port}}"] } },
              "steps": [{ "url": "http://${host}/" }] }
            """,
            target.Url, "shop.example");

        IsRefused(stats);
        Assert.Empty(target.Requests);
    }

    [Fact]
    public async Task Of_the_addresses_of_a_name_only_the_allowed_ones_are_used()
    {
        var found = new TaskCompletionSource();
        var allowed = AllowedTargets.TryParse(["shop.example", "10.0.0.0/8"], out _);
        using var addresses = new TargetAddresses("shop.example", 80, allowed);
        var host = new SystemHost(
            (_, _) => Task.FromResult<IPAddress[]>([IPAddress.Loopback, IPAddress.Parse("10.0.0.1")]));
        addresses.Start(host, () => found.TrySetResult());
        await found.Task.WaitAsync(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken);

        Assert.Equal(
            ["10.0.0.1:80"], addresses.Current!.Endpoints.Select(endpoint => endpoint.ToString()));
    }

    private static void IsRefused(AttemptStats stats)
    {
        Assert.Equal((0, 1), (stats.Requests, stats.Runs));
        Assert.StartsWith("not sent: target not allowed ", Loads.Errors(stats), StringComparison.Ordinal);
    }

    private static Task<AttemptStats> RunAsync(string scenario, string url, params string[] allowed) =>
        Loads.RunAsync(Loads.Counted(url, 1, vus: 1) with { Scenario = scenario, AllowedTargets = allowed });
}

using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

[NeedsLinux]
public sealed class WarmUpTests
{
    private const string Steps = """
        { "url": "URL/login", "method": "POST", "body": { "user": "${vu}" }, "redirects": 1,
          "headers": { "Accept-Encoding": "gzip", "Host": "shop.example" }, "think": "1h",
          "extract": { "a": { "json": "$.token" }, "b": { "json": "$..id" }, "c": { "regex": "x(y)" },
            "d": { "css": "form input", "attribute": "value" }, "e": { "header": "Location" },
            "f": { "cookie": "session" } } },
        { "url": "URL/${a}", "if": "${a} == never", "expect": [404], "repeat": 100 },
        { "url": "${e}" },
        { "url": "URL/events", "stream": { "events": 500 } },
        { "webSocket": { "url": "URL/chat", "send": "${b}", "await": { "json": "$.done" } } }
        """;

    // A step that fails ends its run, and would leave the later ones cold.
    [Theory]
    [InlineData("http", "\"version\": \"1.1\"")]
    [InlineData("https", "\"version\": \"2\"")]
    [InlineData("https", "\"version\": \"auto\", \"proxy\": \"http://SERVER\"")]
    public async Task Every_step_succeeds_and_nothing_reaches_the_target(string scheme, string http)
    {
        using var target = new TcpListener(IPAddress.Loopback, 0);
        target.Start();
        var scenario = $$"""{ "http": { {{http}} }, "steps": [{{Steps}}] }"""
            .Replace("URL", $"{scheme}://SERVER", StringComparison.Ordinal)
            .Replace("SERVER", $"{target.LocalEndpoint}", StringComparison.Ordinal);
        var config = Loads.Config($"http://{target.LocalEndpoint}/", 1, vus: 1) with
        {
            Scenario = scenario,
            IsOnce = true,
            AllowedTargets = ["127.0.0.1"],
        };
        var seen = new List<AttemptStats>();

        await WarmUp.RunAsync(config, report =>
        {
            if (report.Numbers!.TryRead(out var load, out _)) seen.Add(load.Stats);
        });

        // The system's roots do not have the warm-up's certificate.
        var errors = seen.SelectMany(stats => stats.ErrorKinds);
        Assert.All(errors, error => Assert.Equal(TlsErrors.UnknownAuthority, error.Kind));
        // Six of the steps, three of the redirects, and one for each of charset, gzip and br.
        Assert.Contains((12, ""), seen.Select(stats => ((int)stats.Requests, Loads.Errors(stats))));
        Assert.False(target.Pending());
    }

    // Its listener needs a file for each connection, and the limit of open files can be low.
    [Fact]
    public async Task The_warm_up_of_a_high_rate_has_one_connection_at_a_time()
    {
        var connections = new List<long>();

        await WarmUp.RunAsync(Loads.Config("https://127.0.0.1/", 60_000, rate: 100_000), report =>
        {
            if (report.Numbers!.TryRead(out var load, out _))
                connections.Add(load.Stats.Traffic?.Connections ?? 0);
        });

        Assert.Equal(1, connections.Max());
    }
}

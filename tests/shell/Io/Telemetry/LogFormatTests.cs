using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Cli.Bundles;

namespace Hyperscale.Det.Tests.Shell.Io.Telemetry;

[NeedsLinux]
[Slow]
public sealed class LogFormatTests
{
    private static readonly (string, string) Json = (LogLine.Variable, "json");

    [Fact]
    public async Task Every_line_of_a_node_is_json_with_a_date()
    {
        using var folder = new SetupFolder();
        await folder.SetUpAsync(folder.Local(1, 1, 1) + "settings: { DRAIN_TIMEOUT_SECONDS: 0 }");
        await using var host = CliProcess.StartWith(Json, "up", folder.Host, "--init");
        await host.LineAsync("worker-1: ready");
        host.Signal(PosixSignal.SIGTERM);
        await host.EndAsync();

        Assert.Contains(host.ErrorLines, line => (string?)JsonNode.Parse(line)!["node"] == "east/worker-1");
        var now = DateTimeOffset.UtcNow;
        foreach (var line in host.Lines.Concat(host.ErrorLines))
            Assert.InRange((DateTimeOffset)JsonNode.Parse(line)!["time"]!, now.AddMinutes(-5), now);
    }

    [Fact]
    public async Task The_error_that_ends_a_node_is_json()
    {
        await using var gate = CliProcess.StartWith(Json, "gate", "--config", "no \"such\".json");

        var line = JsonNode.Parse((await gate.EndAsync()).Error)!;

        Assert.Equal("error", (string?)line["level"]);
        Assert.Contains("no \"such\".json", (string?)line["message"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_format_is_refused()
    {
        await using var gate = CliProcess.StartWith((LogLine.Variable, "xml"), "gate", "--config", "a.json");

        var ended = await gate.EndAsync();

        Assert.Equal(2, ended.Code);
        Assert.Equal("hyperscale: HYPERSCALE_LOG_FORMAT is 'xml'; use text or json", ended.Error.Trim());
    }
}

using System.Reflection;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Tests.Shell.Io.Transport;
using Microsoft.Extensions.Logging;

namespace Hyperscale.Det.Tests.Shell.Io.Telemetry;

public sealed class SloTelemetryTests
{
    [Fact]
    public async Task A_target_that_is_slow_for_a_datacenter_is_told_and_counted()
    {
        using var registry = new MetricsRegistry();
        var lines = new LogLines();
        var telemetry = new NodeTelemetry(registry.Meter, lines);
        var node = NodeId.Of("manager-1");
        telemetry.On(node, new TelemetryEvent.TargetJudged("dc-a", "http://shop.test:80", IsSlow: true));
        telemetry.On(node, new TelemetryEvent.TargetJudged("dc-a", "http://shop.test:80", IsSlow: false));
        telemetry.On(node, new TelemetryEvent.LatenciesDropped(
            new AttemptKey(new SlotKey(new JobId(1, 2), 0, 1), 3, 1)));

        Assert.Equal(
            "manager-1: http://shop.test:80 is slower or fails more often in dc-a than elsewhere; status "
            + "--cluster names the jobs that avoid it",
            await lines.NextAsync(""));
        Assert.Equal(
            "manager-1: http://shop.test:80 no longer counts as worse in dc-a than elsewhere",
            await lines.NextAsync(""));
        Assert.EndsWith(
            ": too many different requests are measured",
            await lines.NextAsync(""),
            StringComparison.Ordinal);
        var metrics = registry.Write();
        foreach (var health in new[] { "Degraded", "Healthy" })
            Assert.Contains($"health=\"{health}\"", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_line_of_a_log_has_a_number_of_its_own() => Assert.Distinct(
        typeof(NodeLog).GetMethods(BindingFlags.Static | BindingFlags.Public)
            .Select(method => method.GetCustomAttribute<LoggerMessageAttribute>()!.EventId));
}

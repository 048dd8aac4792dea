using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Io.Telemetry;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Io.Telemetry;

public class MemberTelemetryTests
{
    private const string Learned = "hyperscale_route_learning_";

    private static readonly NodeId Self = NodeId.Of("gate-1");

    private static readonly NodeId Other = NodeId.Of("gate-2");

    [Fact]
    public void What_becomes_of_members_is_counted_and_the_newest_round_trip_shown()
    {
        using var registry = new MetricsRegistry();
        var telemetry = new NodeTelemetry(registry.Meter, NullLogger.Instance);
        foreach (var told in (TelemetryEvent[])
            [
                new TelemetryEvent.MemberJoined(Other, new BootId(1)),
                new TelemetryEvent.MemberSuspected(Other),
                new TelemetryEvent.MemberReturned(Other),
                new TelemetryEvent.MemberSuspected(Other),
                new TelemetryEvent.MemberDied(Other),
                new TelemetryEvent.MemberAnswered(Other, Duration.FromMilliseconds(7)),
                new TelemetryEvent.MemberAnswered(Other, Duration.FromMilliseconds(3)),
            ])
            telemetry.On(Self, told);

        var text = registry.Write();
        foreach (var (change, count) in ((string, int)[])
            [("joined", 1), ("suspected", 2), ("back", 1), ("dead", 1)])
        {
            var labels = $"{{change=\"{change}\",member=\"gate-2\",node=\"gate-1\"}}";
            Assert.Contains(
                $"hyperscale_members_changes_total{labels} {count}\n", text, StringComparison.Ordinal);
        }

        Assert.Contains(
            "hyperscale_members_rtt_seconds{member=\"gate-2\",node=\"gate-1\"} 0.003\n", text,
            StringComparison.Ordinal);

        telemetry.On(Self, new TelemetryEvent.MemberDied(Other));
        Assert.DoesNotContain("hyperscale_members_rtt_seconds{", registry.Write(), StringComparison.Ordinal);
    }

    [Fact]
    public void What_is_too_old_to_route_by_is_shown_as_no_confidence_and_no_latency()
    {
        using var registry = new MetricsRegistry();
        var telemetry = new NodeTelemetry(registry.Meter, NullLogger.Instance);
        telemetry.On(Self, new TelemetryEvent.LatencyObserved("dc-a", 12.5, 20, 0.75, 30));
        var labels = "{dc=\"dc-a\",node=\"gate-1\"}";
        Assert.Equal(
            [
                $"{Learned}blended_latency_seconds{labels} 0.02", $"{Learned}confidence{labels} 0.75",
                $"{Learned}observed_latency_seconds{labels} 0.0125", $"{Learned}samples{labels} 30",
            ],
            LearnedIn(registry.Write()));

        telemetry.On(Self, new TelemetryEvent.ObservationsDecayed("dc-a"));

        Assert.Equal([$"{Learned}confidence{labels} 0"], LearnedIn(registry.Write()));
    }

    private static IEnumerable<string> LearnedIn(string text) =>
        text.Split('\n').Where(line => line.StartsWith(Learned, StringComparison.Ordinal));
}

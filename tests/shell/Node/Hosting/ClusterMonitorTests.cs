using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Node.Hosting;

namespace Hyperscale.Det.Tests.Shell.Node.Hosting;

public sealed class ClusterMonitorTests
{
    private static readonly NodeId Gate = NodeId.Of("gate-1");
    private static readonly NodeId Manager = NodeId.Of("manager-1");

    private static readonly Topology Cluster = new(
        "test", [Gate], [new DatacenterTopology("dc-a", [Manager])]);

    private readonly HandClock _clock = new();

    private SloView? _routedBy = new(
        new SloSummary(50, 390, 500, 5000, 1.3f, Duration.FromSeconds(10)), SloLevel.Violating, [],
        Left: Duration.FromSeconds(20));

    [Fact]
    public void Latencies_are_shown_for_as_long_as_routing_goes_by_them()
    {
        var view = new ClusterMonitor(Cluster, _clock, (_, _) => _routedBy, Duration.FromSeconds(30));
        view.Observe(Heartbeat(), Instant.Zero);

        _clock.Seconds = 20;
        Assert.Equal(Duration.FromSeconds(30), Assert.Single(view.Datacenters).Latencies!.Summary.Age);
        _clock.Seconds = 21;
        Assert.Null(Assert.Single(view.Datacenters).Latencies);
        Assert.NotNull(Assert.Single(view.Datacenters).Heartbeat);
    }

    [Fact]
    public void What_the_gate_knows_is_shown_until_it_knows_nothing()
    {
        var view = new ClusterMonitor(Cluster, _clock, (_, _) => _routedBy, Duration.FromSeconds(30));
        // A primary that is new tells of no latencies.
        view.Observe(Heartbeat(), Instant.Zero);
        Assert.Equal(1.3f, Assert.Single(view.Datacenters).Latencies!.Summary.Score);
        (var before, _routedBy) = (_routedBy, null);
        view.Observe(new NodeInput.Tick(default), Instant.Zero);
        Assert.Equal(before, Assert.Single(view.Datacenters).Latencies);
        view.Observe(Heartbeat(isPrimary: false), Instant.Zero);
        Assert.Null(Assert.Single(view.Datacenters).Latencies);
    }

    private static NodeInput.Received Heartbeat(bool isPrimary = true) => new(
        Manager, new Message.ManagerHeartbeat("dc-a", new BootId(1), 1, isPrimary, View: 1, 1, 4, 4, 4, 0));

    private sealed class HandClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}

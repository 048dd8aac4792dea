using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Slots;

/// <summary>West is full and east has free cores. Only the state of east differs.</summary>
public sealed class GateEligibilityTests
{
    private readonly GateBench _bench = new();
    private long _beat;

    [Theory]
    [InlineData("healthy", "east")]
    [InlineData("dead", "west")]
    [InlineData("leaderless", "west")]
    [InlineData("over budget", "east")]
    public void A_waiting_job_goes_where_a_new_one_and_a_preview_go(string east, string expected)
    {
        Hear(GateBench.West, free: 0);
        var waiting = _bench.Submit(Specs.Job());
        Assert.Equal("west", _bench.Job(waiting).Slots[0].Datacenter);
        var key = new SlotKey(waiting, 0, 1);
        Hear(GateBench.East, free: 4);
        Hear(GateBench.EastSecond, free: 0);
        for (var i = 0; i < 120; i++)
        {
            _bench.Receive(GateBench.West, new Message.SlotDeferred(key));
            _bench.Pass(Duration.FromMilliseconds(100));
        }

        Hear(GateBench.West, free: 0);
        if (east != "dead") Hear(GateBench.EastSecond, free: 0);
        if (east is "healthy" or "over budget") Hear(GateBench.East, free: 4, east == "healthy" ? 0 : 1);
        _bench.Receive(GateBench.West, new Message.SlotReserved(key, Duration.FromMinutes(5)));
        _bench.Ask(new ClientRequest.PreviewRoute(Specs.Job().Datacenters, 1) { Spec = Specs.Job() });
        var preview = Assert.IsType<ClientResponse.Routed>(_bench.Replies.Last());

        Assert.Equal(expected, _bench.Job(waiting).Slots[0].Datacenter);
        Assert.Equal([expected], Assert.Single(preview.Choices).Datacenters);
        Assert.Equal(expected, _bench.Job(_bench.Submit(Specs.Job())).Slots[0].Datacenter);
    }

    [Fact]
    public void A_slot_leaves_a_datacenter_that_was_removed_from_the_cluster()
    {
        var job = _bench.Submit(Specs.Job());
        Assert.Equal("east", _bench.Job(job).Slots[0].Datacenter);
        var smaller =
            new GateBench(GateBench.OneGate with { Datacenters = [GateBench.OneGate.Datacenters[1]] });
        smaller.Restore(_bench.Log.Records.Select(record => record.Payload), outage: default);

        for (var i = 0; i < 20 && smaller.Job(job).Slots[0].Datacenter == "east"; i++)
        {
            smaller.Heartbeat("west", GateBench.West);
            smaller.Pass(Duration.FromSeconds(1));
        }

        Assert.Equal("west", smaller.Job(job).Slots[0].Datacenter);
    }

    private void Hear(NodeId manager, int free, int overBudget = 0) => _bench.Receive(
        manager,
        new Message.ManagerHeartbeat(
            manager.Name.Split('/')[0], new BootId(1), ++_beat, manager != GateBench.EastSecond, View: 1,
            Workers: 2, 8, free, LargestWorkerCores: 4, QueuedWorkflows: 0)
        {
            Capacity = HeartbeatCapacity.None,
            Resources = overBudget == 0
                ? null
                : new ClusterResources(VersionVector.Empty, 2, overBudget, 8, new(0, 0, 0, 0), 1_000_000),
        });
}

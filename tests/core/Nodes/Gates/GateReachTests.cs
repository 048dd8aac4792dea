using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>A gate gives up its jobs only if another gate reaches their datacenter better.</summary>
public sealed class GateReachTests
{
    private static readonly Duration HeartbeatsApart = Duration.FromSeconds(4);

    private readonly GateTrio _trio = new();
    private readonly NodeId _leader;

    public GateReachTests()
    {
        _leader = _trio.PrimaryOf(0);
        _trio.Ask(_leader, new ClientRequest.SubmitJob(Specs.Job()));
        _trio.Pass(Duration.FromSeconds(1));
        _trio.WithoutHeartbeats = [_leader];
        _trio.Pass(HeartbeatsApart);
        var slot = _trio.Told.Select(told => told.Message).OfType<Message.StartSlot>().First().Slot;
        _trio.Tell(_leader, new Message.SlotProgressed(slot, new BootId(1), Revision: 1, []));
    }

    [Fact]
    public void A_gate_that_alone_misses_a_datacenter_gives_up_its_groups()
    {
        _trio.Pass(Duration.FromSeconds(9));

        Assert.NotEqual(_leader, _trio.PrimaryOf(0));
    }

    [Fact]
    public void A_gate_that_missed_only_the_last_heartbeat_of_a_lost_datacenter_keeps_its_groups()
    {
        _trio.WithoutHeartbeats = GateTrio.Gates;
        _trio.Pass(Duration.FromSeconds(9));

        Assert.Equal(_leader, _trio.PrimaryOf(0));
    }
}

using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Tests.Sim.Cluster.Network;
using static Hyperscale.Det.Tests.Sim.Cluster.Faults.FaultWorld;

namespace Hyperscale.Det.Tests.Sim.Cluster.Faults;

public sealed class PathFaultTests
{
    private static readonly string[] From = [Gate];
    private static readonly string[] To = [Manager];

    [Fact]
    public void A_clog_delivers_everything_in_order_at_its_end()
    {
        using var network = AfterSending(3, new PlannedFault.Clog(default, Second * 2, From, To));
        Assert.Empty(network.Arrived);

        network.RunFor(Second);

        Assert.Equal([0, 1, 2], network.Arrived);
        Assert.Equal(0, network.LostAtGate);
    }

    [Fact]
    public void A_narrow_path_carries_its_bytes_a_second()
    {
        using var network = AfterSending(50, new PlannedFault.NarrowPath(default, Second * 9, From, To, 300));

        Assert.InRange(network.Arrived.Count * network.World.Network.BytesSent / 50, 250, 300);
    }

    [Theory]
    [InlineData(10, 0)]
    [InlineData(100, 1)]
    public void Only_large_messages_are_lost(int bytesMax, int arrived)
    {
        using var network = AfterSending(1, new PlannedFault.LargeLoss(default, Second, From, To, bytesMax));

        Assert.Equal(arrived, network.Arrived.Count);
    }

    [Fact]
    public void A_short_queue_tells_its_sender_once_about_all_drops()
    {
        using var network = AfterSending(9, new PlannedFault.ShortQueue(default, Second, From, To, 2));

        Assert.Equal([0, 1], network.Arrived);
        Assert.Equal(1, network.LostAtGate);
    }

    [Fact]
    public void Messages_are_replayed_after_their_sender_has_restarted()
    {
        using var network = AfterSending(
            2,
            new PlannedFault.Replay(default, Second, From, To, After: Second * 3 / 4),
            new PlannedFault.Crash(Second / 2, Gate, CrashPoint.Anywhere, CrashExtent.Process, default));

        Assert.Equal([0, 0, 1, 1], network.Arrived.Order());
        Assert.Equal(2, network.World.Coverage.Count(Probe.ReplayOfEndedProcess));
    }

    private static NetworkWorld AfterSending(int count, params PlannedFault[] faults)
    {
        var network = new NetworkWorld(CalmPlan.Smallest.With(faults));
        network.Send(count);
        network.RunFor(Second);
        return network;
    }
}

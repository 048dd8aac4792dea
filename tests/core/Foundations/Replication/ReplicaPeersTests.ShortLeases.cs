using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Tests.Core.Foundations.Replication;

/// <content>The short leases of gates, and leaders that go away.</content>
public sealed partial class ReplicaPeersTests
{
    [Fact]
    public void A_leader_whose_connections_broke_is_replaced_when_its_short_lease_has_ended()
    {
        var leader = StartGates();
        Disconnect(leader);

        Assert.InRange(TimeToReplace(leader).Milliseconds, 720, 730);
    }

    [Fact]
    public void A_leader_that_answered_after_its_connections_broke_may_be_silent_as_long_as_any()
    {
        var leader = StartGates();
        Disconnect(leader);
        Run(Duration.FromSeconds(1));

        Assert.InRange(TimeToReplace(leader).Milliseconds, 2000, 2510);
    }

    [Fact]
    public void A_shorter_lease_does_not_take_back_the_longer_one_before_it()
    {
        var leader = StartGates();
        foreach (var other in Others(leader))
            Step(other, new ReplicaInput.HeartbeatReceived(Names[leader], 1, Lease: Times.LeaseTerm));
        Run(Duration.FromSeconds(1));
        Disconnect(leader);

        Assert.InRange(TimeToReplace(leader).Milliseconds, 1400, 1410);
    }

    [Fact]
    public void A_lease_is_longer_by_two_round_trips()
    {
        var leader = StartGates();
        _cut.Add(leader);
        Run(Times.HeartbeatInterval);
        var slow = _beats.Last(beat => beat.From == leader);
        Run(Duration.FromMilliseconds(300));
        Step(leader, new ReplicaInput.HeartbeatAnswered(Names[Others(leader).First()], slow.Sequence, []));
        _cut.Clear();
        Run(Times.HeartbeatInterval);

        var end = _beats.Last(beat => beat.From == leader).At + Duration.FromMilliseconds(600 + 600);
        Assert.True(_nodes[leader].HasLease(0, end - Duration.FromNanoseconds(1)));
        Assert.False(_nodes[leader].HasLease(0, end));
    }

    [Fact]
    public void A_leader_that_drains_gives_up_its_lease_because_the_others_do_not_wait_for_it()
    {
        var leader = StartGates();
        Assert.True(_nodes[leader].HasLease(0, _now));

        Step(leader, new ReplicaInput.DrainChanged(IsDraining: true));

        Assert.False(_nodes[leader].HasLease(0, _now));
    }

    [Fact]
    public void A_node_whose_disk_has_room_again_waits_for_the_lease_that_it_gave_a_full_leader()
    {
        var leader = StartGates();
        var other = Others(leader).First();
        Fill(other, isFull: true);
        Fill(leader, isFull: true);
        Assert.True(_nodes[leader].HasLease(0, _now));

        _cut.Add(leader);
        Fill(other, isFull: false);

        Assert.InRange(TimeToReplace(leader).Milliseconds, 720, 2510);
    }

    /// <summary>Returns the leader, which has just sent a heartbeat.</summary>
    private int StartGates()
    {
        Start(GateConfig.Default.ReplicaTimes);
        Run(Duration.FromSeconds(5));
        var leader = Assert.Single(Leaders);
        Run(_beats.Last(beat => beat.From == leader).At + Times.HeartbeatInterval - _now);
        return leader;
    }

    private void Disconnect(int node)
    {
        foreach (var other in Others(node)) Step(other, new ReplicaInput.Disconnected(Names[node]));
    }

    private Duration TimeToReplace(int leader)
    {
        _cut.Add(leader);
        var cutAt = _now;
        while (Leaders.All(other => other == leader) && _now - cutAt < Duration.FromSeconds(20))
            Run(Duration.FromMilliseconds(10));
        Assert.False(_nodes[leader].HasLease(0, _now));
        return _now - cutAt;
    }
}

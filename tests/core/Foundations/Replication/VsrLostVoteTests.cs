using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Sim.Search.Small.Replicas;

namespace Hyperscale.Det.Tests.Core.Foundations.Replication;

public sealed class VsrLostVoteTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_vote_of_a_lost_disk_does_not_elect_a_log_without_a_committed_entry(bool losesTwo)
    {
        var cluster = new VsrCluster(5, seed: 1);
        Assert.True(cluster.Heal());
        var view = (int)cluster.Nodes[0].Replica!.View;
        var (old, next, lost, late, loyal) =
            (view % 5, (view + 1) % 5, (view + 2) % 5, (view + 3) % 5, (view + 4) % 5);
        foreach (var one in new[] { next, lost, late }) cluster.Suspect(one, old, true);
        cluster.Deliver<VsrMessage.ExitView>(next, lost);
        cluster.Deliver<VsrMessage.ExitView>(late, lost);
        cluster.Sync(lost, int.MaxValue);
        if (!losesTwo) cluster.Deliver<VsrMessage.DoViewChange>(lost, next);

        // The voter returns to the old view. The next primary does not hear of its new life.
        LoseAndRecover(cluster, lost, [old, late, loyal]);
        // The other voter forgets that life with its own disk.
        if (losesTwo) LoseAndRecover(cluster, late, [old, next, loyal]);
        var before = cluster.Committed;
        cluster.Propose(old, 7);
        foreach (var one in new[] { lost, loyal })
        {
            cluster.Deliver<VsrMessage.Prepare>(old, one);
            cluster.Deliver<VsrMessage.PrepareOk>(one, old);
        }

        Assert.Equal(before + 1, cluster.Committed);
        var committed = cluster.Nodes[old].Applied;
        if (losesTwo) cluster.Deliver<VsrMessage.DoViewChange>(lost, next);
        foreach (var one in new[] { late, loyal }) cluster.Suspect(one, old, true);
        cluster.Deliver<VsrMessage.ExitView>(next, late);
        cluster.Deliver<VsrMessage.ExitView>(loyal, late);
        cluster.Deliver<VsrMessage.DoViewChange>(late, next);

        var elected = cluster.Nodes[next].Replica!;
        Assert.True(!elected.IsPrimary || elected.Log.Holds(committed), $"{committed} is lost: {cluster}");
        Assert.True(cluster.Heal());
    }

    [Fact]
    public void The_primary_alone_does_not_restore_a_lost_disk()
    {
        var cluster = new VsrCluster(3, seed: 1);
        Assert.True(cluster.Heal());
        var view = (int)cluster.Nodes[0].Replica!.View;
        var (primary, lost) = (view % 3, (view + 1) % 3);

        LoseAndRecover(cluster, lost, [primary]);

        Assert.Equal(VsrStatus.LostDisk, cluster.Nodes[lost].Replica!.Status);
    }

    [Fact]
    public void A_vote_carries_the_known_lives_over_the_wire()
    {
        var vote = new VsrMessage.DoViewChange(2, 0, 1, LogPosition.Start, []) { Lives = [(0, 7), (4, 9)] };
        var writer = new FieldWriter();
        VsrFields.Write(writer, vote);
        var reader = new FieldReader(writer.Written);

        var read = Assert.IsType<VsrMessage.DoViewChange>(VsrFields.ReadMessage(ref reader));

        Assert.Equal(vote.Lives, read.Lives);
    }

    /// <param name="helpers">The replicas that answer; the primary first.</param>
    private static void LoseAndRecover(VsrCluster cluster, int lost, int[] helpers)
    {
        cluster.LoseDisk(lost);
        foreach (var one in helpers)
        {
            cluster.Deliver<VsrMessage.Recovery>(lost, one);
            cluster.Deliver<VsrMessage.RecoveryResponse>(one, lost);
        }

        cluster.Deliver<VsrMessage.GetState>(lost, helpers[0]);
        cluster.Deliver<VsrMessage.NewState>(helpers[0], lost);
        cluster.Deliver<VsrMessage.PrepareOk>(lost, helpers[0]);
    }
}

using Hyperscale.Det.Replication;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Tests.Core.Replication;

public sealed class VsrLostVoteTests
{
    [Fact]
    public void The_vote_of_a_lost_disk_does_not_elect_a_log_without_a_committed_entry()
    {
        var cluster = new VsrCluster(5, seed: 1);
        Assert.True(cluster.Heal());
        var view = (int)cluster.Nodes[0].Replica!.View;
        var (old, next, lost, late, loyal) =
            (view % 5, (view + 1) % 5, (view + 2) % 5, (view + 3) % 5, (view + 4) % 5);
        foreach (var one in new[] { next, lost, late }) cluster.Suspect(one, old, true);
        cluster.Deliver<VsrMessage.ExitView>(next, lost);
        cluster.Deliver<VsrMessage.ExitView>(late, lost);
        cluster.Deliver<VsrMessage.DoViewChange>(lost, next);

        // The voter returns to the old view. The next primary does not hear of its new life.
        cluster.LoseDisk(lost);
        foreach (var one in new[] { old, late, loyal })
        {
            cluster.Deliver<VsrMessage.Recovery>(lost, one);
            cluster.Deliver<VsrMessage.RecoveryResponse>(one, lost);
        }

        cluster.Deliver<VsrMessage.GetState>(lost, old);
        cluster.Deliver<VsrMessage.NewState>(old, lost);
        cluster.Deliver<VsrMessage.PrepareOk>(lost, old);
        var before = cluster.Committed;
        cluster.Propose(old, 7);
        foreach (var one in new[] { lost, loyal })
        {
            cluster.Deliver<VsrMessage.Prepare>(old, one);
            cluster.Deliver<VsrMessage.PrepareOk>(one, old);
        }

        Assert.Equal(before + 1, cluster.Committed);
        var committed = cluster.Nodes[old].Applied;
        cluster.Suspect(loyal, old, true);
        cluster.Deliver<VsrMessage.ExitView>(next, late);
        cluster.Deliver<VsrMessage.ExitView>(loyal, late);
        cluster.Deliver<VsrMessage.DoViewChange>(late, next);

        var elected = cluster.Nodes[next].Replica!;
        Assert.True(!elected.IsPrimary || elected.Log.Holds(committed), $"{committed} is lost: {cluster}");
        Assert.True(cluster.Heal());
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
}

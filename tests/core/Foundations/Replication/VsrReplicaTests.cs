using Hyperscale.Det.Sim.Search.Small.Replicas;

namespace Hyperscale.Det.Tests.Core.Foundations.Replication;

public sealed class VsrReplicaTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void A_fresh_group_commits(int replicas)
    {
        var cluster = new VsrCluster(replicas, seed: 1);
        Assert.True(cluster.Heal(), cluster.ToString());
    }
}

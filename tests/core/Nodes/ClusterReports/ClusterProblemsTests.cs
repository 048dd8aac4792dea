using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.ClusterReports;

public sealed class ClusterProblemsTests
{
    private readonly List<NodeReport> _small = ClusterSamples.Nodes(["dc-a", "dc-b"], workers: 1);

    [Theory]
    [InlineData(0, NodeState.Up, "")]
    [InlineData(0, NodeState.NoQuorum, "gate-1 reaches no quorum")]
    [InlineData(1, NodeState.NoQuorum, "datacenter dc-a has no leader; dc-a/manager-1 reaches no quorum")]
    [InlineData(1, NodeState.DiskFull, "dc-a/manager-1 has a full disk")]
    [InlineData(3, NodeState.OverBudget, "dc-a/worker-1 is overloaded")]
    [InlineData(3, NodeState.Draining, "")]
    [InlineData(3, NodeState.Stopped, "")]
    public void Each_state_of_a_node_is_a_problem_or_none(int node, NodeState state, string problems)
    {
        _small[node] = _small[node] with { State = state };

        Assert.Equal(problems, string.Join("; ", ClusterSamples.Of(_small).Problems!));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_a_leader_that_is_cut_off_excuses_silent_workers(bool leads)
    {
        _small[1] = _small[1] with { Trouble = NodeReport.CutOff, Leads = leads };
        _small[3] = ClusterSamples.Lost(_small[3]);

        var problems = string.Join("; ", ClusterSamples.Of(_small).Problems!);

        Assert.Equal(!leads, problems.Contains("dc-a/worker-1", StringComparison.Ordinal));
    }

    [Fact]
    public void A_gate_without_a_quorum_says_so_first_and_leads_nothing()
    {
        _small[0] = _small[0] with { State = NodeState.NoQuorum };
        var replica = new GroupJson(7, "primary", 3, "gate-1", 3, false, 20, 21, 0, 1);
        var cluster = ClusterSamples.Of(ClusterSamples.Without("dc-b", _small));

        Assert.Equal(
            ["gate-1 reaches no quorum", "datacenter dc-b is gone", "1 ledger group has no leader"],
            ClusterProblems.Add(cluster with { Replicas = [new GateJson("gate-1", [replica])] }).Problems!);
    }
}

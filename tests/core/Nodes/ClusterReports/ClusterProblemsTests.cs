using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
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
    [InlineData(0, "gate-1 is cut off from datacenters")]
    [InlineData(1, "dc-a/manager-1 is cut off from workers")]
    public void A_node_that_is_cut_off_says_from_whom(int node, string problem)
    {
        _small[node] = _small[node] with { Trouble = NodeReport.CutOff };

        Assert.Equal([problem], ClusterSamples.Of(_small).Problems!);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_a_leader_that_is_cut_off_excuses_silent_workers(bool leads)
    {
        _small[1] = _small[1] with { Trouble = NodeReport.CutOff, Leads = leads };
        _small[3] = ClusterSamples.Lost(_small[3]);

        var problems = string.Join("; ", ClusterSamples.Of(_small).Problems!);

        Assert.Equal(!leads, problems.Contains("dc-a/worker-1 is silent", StringComparison.Ordinal));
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

    [Theory]
    [InlineData(7L, 1)]
    [InlineData(null, 0)]
    public void A_group_is_led_if_a_gate_has_its_fence(long? fence, int led)
    {
        var replica = new GroupJson(7, "primary", 3, "gate-1", fence, false, 20, 21, 0, 1);

        var cluster = ClusterSamples.Of(_small) with { Replicas = [new GateJson("gate-1", [replica])] };

        Assert.Equal((1, led), ClusterProblems.GroupsOf(cluster));
    }

    [Theory]
    [InlineData(10, "up")]
    [InlineData(11, ClusterProblems.Gone)]
    public void An_older_gate_names_no_managers_so_two_missed_heartbeats_decide(int seconds, string state)
    {
        var heard = new CapacityJson(Duration.FromSeconds(seconds), 1, 4, 4, 4, 0);
        var cluster = new ClusterJson("test", "gate-1", ["gate-1"], [new("a", ["m"], heard, null)], [], []);

        Assert.Equal(state, ClusterProblems.Add(cluster).Datacenters[0].State);
    }

    [Fact]
    public void A_datacenter_that_a_new_gate_has_not_heard_yet_is_no_problem()
    {
        _small[1] = _small[1].Outdated(NodeState.Unknown) with { Leads = false };

        var datacenter = ClusterSamples.Of(_small).Datacenters[0];

        Assert.Equal((NodeJson.Unknown, false), (datacenter.State, datacenter.IsProblem));
    }

    [Theory]
    [InlineData(1, "")]
    [InlineData(3, "")]
    [InlineData(4, " and 1 more")]
    public void A_node_that_has_crashed_is_a_problem_that_names_three_jobs(int jobs, string more)
    {
        var crashes =
            Enumerable.Range(1, jobs).Select(op => new NodeCrash(new JobId(0, op), "error", default));
        _small[0] = _small[0] with { Crashes = [.. crashes] };

        var cluster = ClusterSamples.Of(_small);

        Assert.Equal((NodeJson.Crashed, true), (cluster.Nodes![0].State, cluster.Nodes[0].IsProblem));
        Assert.Contains($"job {new JobId(0, Math.Min(jobs, 3))}{more}: ", Assert.Single(cluster.Problems!));
    }

    [Theory]
    [InlineData(0, "Healthy", "none")]
    [InlineData(1, "Degraded", "slower_than_others")]
    public void One_slow_target_degrades_the_latencies_of_a_datacenter(int slow, string health, string rule)
    {
        var summary = new SloSummary(1, 2, 3, 4, 1, Duration.FromMilliseconds(1500));
        var targets = Enumerable.Repeat(new BlamedTarget("http://h:80", false, [], false, default), slow);

        var json = LatenciesJson.Of(new SloView(summary, null, [.. targets], default), "a");

        Assert.Equal((health, rule, 1.5), (json.Health, json.Rule, json.AgeSeconds));
    }

    [Theory]
    [InlineData(1, "gate-1 has no news of dc-a/manager-1")]
    [InlineData(3, "gate-1 has no news of dc-a/worker-1")]
    public void A_node_without_news_is_no_all_clear(int node, string unknown)
    {
        _small[node] = _small[node].Outdated(NodeState.Unknown);

        var cluster = ClusterSamples.Of(_small);

        Assert.Equal([unknown], cluster.Problems);
        Assert.Equal([unknown], cluster.Unknown);
        Assert.Equal(ClusterVerdict.NotKnown, ClusterProblems.Judge(cluster));
    }

    [Fact]
    public void A_leader_that_is_cut_off_excuses_nothing_but_silence()
    {
        _small[1] = _small[1] with { Trouble = NodeReport.CutOff };

        var nodes = ClusterSamples.Of(_small).Nodes!.Where(node => node.Datacenter == "dc-a");

        Assert.Equal([NodeReport.CutOff, "up"], nodes.Select(node => node.State));
    }
}

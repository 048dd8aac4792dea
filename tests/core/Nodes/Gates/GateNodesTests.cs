using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>What a gate tells operators about each node, and about waiting jobs.</summary>
public sealed class GateNodesTests
{
    private static readonly NodeId Manager = Dispatch.Manager;
    private static readonly Duration SilenceMax = Duration.FromSeconds(10);

    private static readonly NodeReport Worker = new(Dispatch.Worker1, NodeRole.Worker, NodeState.Up)
    {
        Release = "1.2.3",
        Cores = 4,
        CoresUsed = 1,
        CpuPermille = 200,
        Age = Duration.FromSeconds(1),
    };

    private static readonly ManagerReport Brief =
        new(new NodeReport(Manager, NodeRole.Manager, NodeState.Up) { Leads = true });

    private static readonly ManagerReport Full = Brief with { ListsWorkers = true, Workers = [Worker] };

    private readonly DatacenterBoard _board = new(Dispatch.Cluster, Duration.FromSeconds(30));

    [Fact]
    public void Each_gate_speaks_for_itself_and_one_that_does_not_answer_is_silent()
    {
        var trio = new GateTrio(GateConfig.Default with { Release = "1.2.3" }) { CutOff = GateTrio.Gates[2] };
        trio.Pass(Duration.FromSeconds(10));
        var ofMost = trio.Ask(GateTrio.Gates[0], new ClientRequest.GetCluster(LocalOnly: false));
        var ofLoner = trio.Ask(GateTrio.Gates[2], new ClientRequest.GetCluster(LocalOnly: false));
        trio.Pass(trio.Config.ForwardDeadline);

        var nodes = Assert.IsType<ClientResponse.Cluster>(trio.ReplyTo(ofMost)).Nodes;
        Assert.Equal(
            [(NodeState.Up, "1.2.3"), (NodeState.Up, "1.2.3"), (NodeState.Silent, null)],
            nodes.Take(3).Select(node => (node.State, node.Release)));
        Assert.InRange(nodes[2].Age!.Value.Milliseconds, 10_000, 11_000);
        Assert.Equal(
            [NodeState.NoQuorum, NodeState.Silent, NodeState.Silent, NodeState.Up],
            Assert.IsType<ClientResponse.Cluster>(trio.ReplyTo(ofLoner)).Nodes.Select(node => node.State));
    }

    [Theory]
    [InlineData(0, NodeReport.WrongClock)]
    [InlineData(2600, null)]
    public void Only_a_quick_answer_can_show_that_the_own_clock_is_wrong(int delayMs, string? trouble)
    {
        var bench = new GateBench(GateBench.TwoGates with { ReplicasPerGroup = 2 });
        bench.Pass(Duration.FromSeconds(1));
        var beats = bench.Sent.Select(sent => sent.Message).OfType<Message.ReplicaHeartbeat>();
        var late = new Message.ReplicaHeartbeatAnswered(beats.Last().Sequence, []);
        bench.Pass(Duration.FromMilliseconds(delayMs));

        bench.Receive(GateBench.GateB, late with { Wall = new(bench.Wall.UnixMilliseconds - 60_000) });
        Assert.Equal(NodeVerdict.Accepted, bench.Verdict);
        // A gate without a quorum would tell only that.
        bench.Receive(GateBench.GateB, late with { Sequence = beats.Last().Sequence });
        bench.Ask(new ClientRequest.GetCluster(LocalOnly: true));

        var own = Assert.IsType<ClientResponse.Cluster>(bench.Replies.Last()).Nodes[0];
        Assert.Equal((NodeState.Up, trouble), (own.State, own.Trouble));
    }

    [Theory]
    [InlineData(10, NodeState.Unknown)]
    [InlineData(11, NodeState.Silent)]
    public void A_manager_that_was_never_heard_is_silent_after_10_seconds(int second, NodeState state)
    {
        var manager = Assert.Single(NodesAt(second));

        Assert.Equal((Manager, state, null), (manager.Node, manager.State, manager.Age));
    }

    [Fact]
    public void The_list_of_workers_holds_until_the_next_one_and_grows_older()
    {
        Hear(Full, second: 0);
        Hear(Brief, second: 2);

        Assert.Equal(
            Worker with { Datacenter = Dispatch.Datacenter, Age = Duration.FromSeconds(4) }, NodesAt(3)[1]);
    }

    [Fact]
    public void The_workers_of_a_silent_datacenter_are_unknown_and_show_no_old_numbers()
    {
        Hear(Full, second: 0);

        Assert.Equal(
            [(NodeState.Silent, false, null, null), (NodeState.Unknown, false, null, null)],
            NodesAt(11).Select(node => (node.State, node.Leads, node.CoresUsed, node.CpuPermille)));
    }

    [Fact]
    public void A_leader_of_an_older_release_is_listed_without_workers()
    {
        Hear(Full, second: 0);
        Hear(null, second: 1);

        var manager = Assert.Single(NodesAt(1));
        Assert.Equal((NodeState.Up, true, null), (manager.State, manager.Leads, manager.Release));
    }

    [Fact]
    public void A_job_waits_at_one_gate_until_it_starts()
    {
        var trio = new GateTrio { IsDatacenterSilent = true };
        trio.Ask(GateTrio.Gates[0], new ClientRequest.SubmitJob(Specs.Job()));
        Assert.Equal(1, GateTrio.Gates.Sum(gate => trio.GateOf(gate).WaitingJobs));

        trio.IsDatacenterSilent = false;
        trio.Pass(Duration.FromSeconds(2));
        Assert.Equal(0, GateTrio.Gates.Sum(gate => trio.GateOf(gate).WaitingJobs));
    }

    private static Instant At(int second) => Instant.Zero + Duration.FromSeconds(second);

    private List<NodeReport> NodesAt(int second) => [.. _board.Nodes(SilenceMax, At(second))];

    private void Hear(ManagerReport? report, int second) => _board.OnHeartbeat(
        Manager,
        new Message.ManagerHeartbeat(Dispatch.Datacenter, new BootId(1), second + 1, true, 1, 1, 4, 3, 4, 0)
        {
            Report = report,
        },
        At(second));
}

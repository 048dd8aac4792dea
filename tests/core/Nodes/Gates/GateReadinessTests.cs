using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>A gate is ready while it reaches a quorum.</summary>
public sealed class GateReadinessTests
{
    private static readonly Duration Beat = Duration.FromMilliseconds(50);
    private static readonly NodeId[] Gates = GateTrio.Gates;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_gate_that_is_cut_off_is_not_ready_until_it_is_back(bool canStillSend)
    {
        var trio = new GateTrio(groups: 8);
        if (canStillSend) trio.Deaf = Gates[0];
        else trio.CutOff = Gates[0];
        StayReady(trio, Duration.FromSeconds(6), Gates[1], Gates[2]);
        Assert.Equal("gate-a reaches no quorum: no answer from gate-b, gate-c", WhyNot(trio, Gates[0]));

        (trio.CutOff, trio.Deaf) = (null, null);
        StayReady(trio, Duration.FromSeconds(3), Gates[1], Gates[2]);
        Assert.Null(WhyNot(trio, Gates[0]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_other_gates_stay_ready_while_they_replace_their_only_leader(bool isSilentLoss)
    {
        var trio = new GateTrio(groups: 1);
        var leader = trio.PrimaryOf(0);
        if (isSilentLoss) trio.CutOff = leader;
        else trio.Crash(leader);

        StayReady(trio, Duration.FromSeconds(12), [.. Gates.Where(gate => gate != leader)]);
    }

    [Fact]
    public void The_last_gate_of_three_is_not_ready()
    {
        var trio = new GateTrio(groups: 8);
        trio.Crash(Gates[1]);
        trio.Crash(Gates[2]);
        trio.Pass(Duration.FromSeconds(5));

        Assert.NotNull(WhyNot(trio, Gates[0]));
    }

    [Fact]
    public void A_gate_is_not_ready_before_it_has_met_a_quorum()
    {
        var trio = new GateTrio { CutOff = Gates[0] };
        trio.Crash(Gates[0]);
        trio.Start(Gates[0]);

        Assert.NotNull(WhyNot(trio, Gates[0]));
    }

    [Fact]
    public void The_only_gate_needs_nobody()
    {
        var gate = Started(Gates[0], new Topology("test", [Gates[0]], []));

        Assert.Null(gate.WhyNotReady(Instant.Zero + Duration.FromMinutes(1)));
    }

    [Fact]
    public void A_gate_that_keeps_no_group_needs_those_that_do()
    {
        var topology = new Topology("test", Gates, [], LedgerGroups: 1, ReplicasPerGroup: 1);
        var keeper = topology.ReplicasOfGroup(0)[0];
        var gate = Started(Gates.First(other => other != keeper), topology);

        Assert.Equal($"{gate.Id} reaches no quorum: no answer from {keeper}", gate.WhyNotReady(Instant.Zero));
    }

    private static GateNode Started(NodeId id, Topology topology)
    {
        var gate = new GateNode(id, topology, GateConfig.Default);
        var started = new NodeInput.Started(RecoveredLog.Nothing, 7, new BootId(1), new WallTime(1_000_000));
        gate.Step(started, Instant.Zero, new Outbox<NodeEffect>());
        return gate;
    }

    private static string? WhyNot(GateTrio trio, NodeId gate) => trio.GateOf(gate).WhyNotReady(trio.Now);

    private static void StayReady(GateTrio trio, Duration time, params NodeId[] gates)
    {
        for (var end = trio.Now + time; trio.Now < end; trio.Pass(Beat))
            Assert.All(gates, gate => Assert.Null(WhyNot(trio, gate)));
    }
}

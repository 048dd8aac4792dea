using CsCheck;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Foundations.Durability;

namespace Hyperscale.Det.Tests.Core.Nodes.Layouts;

public sealed class ResizeDecisionTests
{
    [Fact]
    public void It_moves_only_when_the_missing_gates_could_not_have_committed_alone() =>
        Gen.Select(Gen.Int[1, 5], Gen.Int[1, 5], Gen.Bool.Array[5]).Sample(
            (gates, replicas, isThere) =>
            {
                var before = Of(gates, managers: 1) with { ReplicasPerGroup = replicas };
                var missing = before.Gates.Where((_, at) => !isThere[at]).ToList();
                var found = NodesOf(before).Except(missing).Select(node => Stopped(before, node));

                var decision = Decide(before with { Gates = Of(6, 1).Gates }, [.. found]);

                var isEnough = Enumerable.Range(0, before.LedgerGroups).Select(before.ReplicasOfGroup)
                    .All(keepers => 2 * keepers.Count(missing.Contains) < keepers.Count);
                Assert.Equal(isEnough, decision.Refusal is null);
            },
            iter: 60);

    [Fact]
    public void Other_managers_leave_the_gates_alone()
    {
        var before = Of(gates: 1, managers: 1);

        var decision = Decide(Of(1, 3), [.. NodesOf(before).Select(node => Stopped(before, node))]);

        Assert.Equal(Of(1, 3).Datacenters[0].Managers, Assert.Single(decision.Moves).Members);
    }

    [Fact]
    public void A_second_directory_of_one_node_is_not_a_second_copy()
    {
        var (before, first) = (Of(gates: 3, managers: 1), NodeId.Of("gate-1"));

        var decision = Decide(Of(1, 1), [Stopped(before, first), Stopped(before, first)]);

        Assert.Contains("are both of gate-1", decision.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_never_worked_with_the_others_is_named()
    {
        var before = Of(gates: 3, managers: 1);
        var found = NodesOf(before).Select(
            node => Stopped(before, node, node.Name == "gate-2" ? LayoutOrigin.New : LayoutOrigin.Inherited));

        var decision = Decide(Of(1, 1), [.. found]);

        Assert.StartsWith("gate-2 was made later", decision.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Directories_of_two_earlier_topologies_are_refused()
    {
        StoppedNode[] found =
            [Stopped(Of(2, 1), NodeId.Of("gate-1")), Stopped(Of(3, 1), NodeId.Of("gate-2"))];

        Assert.Contains("different topologies", Decide(Of(1, 1), found).Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Another_number_of_ledger_groups_is_refused()
    {
        var decision = Decide(Of(2, 1) with { LedgerGroups = 8 }, [Stopped(Of(1, 1), NodeId.Of("gate-1"))]);

        Assert.Contains(
            "has ledgerGroups 4, but the files say 8", decision.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_gate_may_have_a_directory_that_was_never_used()
    {
        var (before, after) = (Of(gates: 1, managers: 1), Of(gates: 2, managers: 1));
        var found = NodesOf(before).Select(node => Stopped(before, node));

        Assert.Null(Decide(after, [.. found, Stopped(after, NodeId.Of("gate-2"))]).Refusal);
    }

    [Fact]
    public void Managers_keep_only_their_one_group()
    {
        var decision = Decide(Of(1, 3), [.. NodesOf(Of(1, 1)).Select(node => Stopped(Of(1, 1), node))]);

        Assert.Equal(3, decision.Moves[0].To.ReplicasOf(group: 0).Count);
        Assert.Empty(decision.Moves[0].To.ReplicasOf(group: 1));
    }

    [Fact]
    public void A_damaged_directory_remembers_nothing()
    {
        var disk = new CrashableDisk();
        var start = new DiskStart(new("test", NodeId.Of("gate-1")), 1, new WallTime(0), 1, EmptyDisk.Unknown);
        foreach (var command in DiskIdentity.Init(start, []).Commands) disk.Execute(command);
        foreach (var command in WriteAheadLog.Open(WalOptions.Default, start, disk.Read()).Plan)
            disk.Execute(command);

        var withoutLog = disk.Read().Where(file => file.Name == WalFiles.Identity);

        Assert.True(StoppedNode.Of("data", disk.Read())!.Remembers(0));
        Assert.False(StoppedNode.Of("data", [.. withoutLog])!.Remembers(0));
    }

    private static ResizeDecision Decide(Topology after, StoppedNode[] found) =>
        ResizeDecision.Of(after, [.. NodesOf(after)], found);

    private static IEnumerable<NodeId> NodesOf(Topology topology) =>
        topology.Members.Select(member => member.Node);

    private static Topology Of(int gates, int managers) =>
        new("test", Named("gate", gates), [new("dc-a", Named("manager", managers))], LedgerGroups: 4);

    private static NodeId[] Named(string role, int count) =>
        [.. Enumerable.Range(1, count).Select(number => NodeId.Of($"{role}-{number}"))];

    private static StoppedNode Stopped(Topology topology, NodeId node, LayoutOrigin origin = LayoutOrigin.New)
    {
        var disk = new CrashableDisk();
        var start = new DiskStart(new WalIdentity("test", node), 1, new WallTime(0), 1, EmptyDisk.Unknown);
        var record = new LayoutFile(DataLayout.Of(topology, node), origin);
        foreach (var command in DiskIdentity.Init(start, []).Commands.Concat(record.Write()))
            disk.Execute(command);
        return StoppedNode.Of(node.Name, disk.Read())!;
    }
}

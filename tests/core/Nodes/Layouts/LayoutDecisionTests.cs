using CsCheck;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Foundations.Durability;

namespace Hyperscale.Det.Tests.Core.Nodes.Layouts;

public sealed class LayoutDecisionTests
{
    private static readonly NodeId[] Gates = [NodeId.Of("gate-1"), NodeId.Of("gate-2")];
    private static readonly NodeId[] Managers = [NodeId.Of("manager-1"), NodeId.Of("manager-2")];
    private static readonly Topology Topology = new("test", Gates, [new("dc-a", Managers)]);

    [Fact]
    public void Gates_and_managers_refuse_other_gates_groups_or_replicas()
    {
        (Topology, string)[] changes =
        [
            (Topology with { Gates = [Gates[0]] }, "gates was [gate-1, gate-2], but is [gate-1] in"),
            (Topology with { LedgerGroups = 65 }, "ledgerGroups was 64, but is 65 in"),
            (Topology with { LedgerGroups = 63 }, "can never be lowered"),
            (Topology with { ReplicasPerGroup = 1 }, "replicasPerGroup was 3, but is 1 in"),
        ];
        foreach (var (changed, told) in changes)
        {
            Assert.Contains(told, Refusal(Gates[0], changed), StringComparison.Ordinal);
            Assert.Contains(told, Refusal(Managers[0], changed), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Only_managers_refuse_another_order_of_managers()
    {
        var changed = Topology with { Datacenters = [new("dc-a", [Managers[1], Managers[0]])] };

        Assert.Contains("To change the managers", Refusal(Managers[0], changed), StringComparison.Ordinal);
        Assert.Null(Refusal(Gates[0], changed));
    }

    [Fact]
    public void Another_order_of_gates_and_a_new_datacenter_are_allowed()
    {
        var changed = Topology with
        {
            Gates = [Gates[1], Gates[0]],
            Datacenters = [new("dc-b", [NodeId.Of("manager-3")]), .. Topology.Datacenters],
        };

        Assert.Null(Refusal(Gates[0], changed));
        Assert.Null(Refusal(Managers[0], changed));
    }

    [Fact]
    public void A_damaged_record_is_written_again_with_a_note() =>
        Gen.Select(Gen.Int[0, 1000], Gen.Byte[1, 255]).Sample((at, mask) =>
        {
            var disk = Recorded(Managers[0]);
            disk.Flip(WalFiles.Layout, at % disk.LengthOf(WalFiles.Layout), mask);
            var layout = DataLayout.Of(Topology, Managers[0]);

            var decision = LayoutDecision.Of(Managers[0], layout, disk.Read());
            foreach (var command in decision.Commands) disk.Execute(command);

            Assert.NotNull(decision.Note);
            Assert.Equal(LayoutOrigin.Unknown, decision.Origin);
            Assert.Empty(LayoutFile.In(disk.Read())!.Layout.ChangesTo(layout));
        });

    [Fact]
    public void An_empty_directory_gets_its_record_without_a_note() =>
        Assert.Null(LayoutDecision.Of(Gates[0], DataLayout.Of(Topology, Gates[0]), []).Note);

    [Fact]
    public void Copies_of_gates_that_never_worked_together_are_not_restored()
    {
        var copies = new LayoutCopies();
        copies.Add(new WalIdentity("old", Gates[0]), Recorded(Gates[0], LayoutOrigin.Inherited).Read());
        copies.Add(new WalIdentity("old", Gates[1]), Recorded(Gates[1]).Read());

        Assert.Contains(
            "never worked together", copies.Refusal(Topology, new LedgerCopies()), StringComparison.Ordinal);
    }

    [Fact]
    public void Copies_of_gates_that_all_inherited_their_layout_are_restored()
    {
        var copies = new LayoutCopies();
        foreach (var gate in Gates)
            copies.Add(new WalIdentity("old", gate), Recorded(gate, LayoutOrigin.Inherited).Read());

        Assert.Null(copies.Refusal(Topology, new LedgerCopies()));
    }

    [Fact]
    public void A_restore_refuses_fewer_groups_and_warns_of_more()
    {
        var (copies, ledgers) = (new LayoutCopies(), new LedgerCopies());
        copies.Add(new WalIdentity("old", Gates[0]), Recorded(Gates[0]).Read());

        Assert.NotNull(copies.Refusal(Topology with { LedgerGroups = 63 }, ledgers));
        Assert.Null(copies.Warning(Topology, ledgers));
        Assert.NotNull(copies.Warning(Topology with { LedgerGroups = 65 }, ledgers));
    }

    [Theory]
    [InlineData(LayoutOrigin.Inherited)]
    [InlineData(LayoutOrigin.Unknown)]
    public void A_record_from_the_node_file_may_itself_be_wrong(LayoutOrigin origin)
    {
        var wanted = DataLayout.Of(Topology with { Gates = [Gates[0]] }, Managers[0]);

        var refusal = LayoutDecision.Of(Managers[0], wanted, Recorded(Managers[0], origin).Read()).Refusal;

        Assert.Matches("^either the node file.*delete the file 'layout'.*Otherwise undo", refusal);
    }

    [Fact]
    public void A_restore_needs_another_cluster_id()
    {
        var copies = new LayoutCopies();
        copies.Add(new WalIdentity("test", Gates[0]), Recorded(Gates[0]).Read());

        Assert.Contains("write another clusterId", copies.Refusal(Topology, new()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void A_restore_needs_a_copy_of_one_keeper_of_each_group(int count, bool isEnough)
    {
        var (copies, single) = (new LayoutCopies(), Topology with { ReplicasPerGroup = 1 });
        foreach (var gate in Gates[..count])
            copies.Add(new WalIdentity("old", gate), Recorded(gate, topology: single).Read());

        Assert.Equal(isEnough, copies.Refusal(Topology, new LedgerCopies()) is null);
    }

    private static CrashableDisk Recorded(
        NodeId node, LayoutOrigin origin = LayoutOrigin.New, Topology? topology = null)
    {
        var disk = new CrashableDisk();
        foreach (var command in new LayoutFile(DataLayout.Of(topology ?? Topology, node), origin).Write())
            disk.Execute(command);
        return disk;
    }

    private static string? Refusal(NodeId node, Topology changed) =>
        LayoutDecision.Of(node, DataLayout.Of(changed, node), Recorded(node).Read()).Refusal;
}

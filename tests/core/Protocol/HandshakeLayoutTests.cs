using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Protocol;

/// <summary>Gates and managers must agree on where data lives.</summary>
public sealed class HandshakeLayoutTests
{
    private static readonly NodeId[] Gates = [NodeId.Of("gate-1"), NodeId.Of("gate-2")];
    private static readonly NodeId[] Managers = [NodeId.Of("manager-1"), NodeId.Of("manager-2")];
    private static readonly Topology Topology = new("test", Gates, [new("dc-a", Managers)]);

    private static readonly (NodeId One, NodeId Other)[] Pairs =
        [(Gates[0], Gates[1]), (Gates[0], Managers[0]), (Managers[0], Gates[0]), (Managers[0], Managers[1])];

    [Fact]
    public void Both_sides_refuse_other_gates_groups_or_replicas()
    {
        foreach (var (one, other) in Pairs)
        {
            var more = Topology with { Gates = [.. Gates, NodeId.Of("gate-3")] };
            AssertBothSay("has other gates", new(one, Topology), new(other, more));
            AssertBothSay("ledgerGroups", new(one, Topology), new(other, Topology with { LedgerGroups = 8 }));
            AssertBothSay(
                "replicasPerGroup", new(one, Topology), new(other, Topology with { ReplicasPerGroup = 1 }));
        }
    }

    [Fact]
    public void Both_sides_refuse_another_order_of_managers()
    {
        var changed = Topology with { Datacenters = [new("dc-a", [Managers[1], Managers[0]])] };
        foreach (var (one, other) in Pairs[1..])
            AssertBothSay("other managers", new(one, Topology), new(other, changed));
    }

    [Fact]
    public void A_new_datacenter_and_another_order_of_gates_are_accepted()
    {
        var changed = Topology with
        {
            Gates = [Gates[1], Gates[0]],
            Datacenters = [new("dc-b", [NodeId.Of("manager-3")]), .. Topology.Datacenters],
        };
        foreach (var (one, other) in Pairs) AssertAccepted(new(one, Topology), new(other, changed));
    }

    [Fact]
    public void An_older_release_sends_no_layout_and_is_accepted()
    {
        foreach (var (one, other) in Pairs) AssertAccepted(new(one, Topology), new(other, Topology, null));
    }

    [Fact]
    public void An_upgraded_node_refuses_a_new_one_unless_it_is_of_a_new_datacenter()
    {
        foreach (var (one, other) in Pairs)
        {
            var upgraded = new End(one, Topology, LayoutOrigin.Inherited);
            if (one == Gates[0] && other == Managers[0]) AssertAccepted(upgraded, new(other, Topology));
            else AssertBothSay($"'{other}' was made by 'hyperscale init'", upgraded, new(other, Topology));
            AssertAccepted(upgraded, new(other, Topology, LayoutOrigin.Unknown));
        }
    }

    [Fact]
    public void The_hash_of_members_stays() => Assert.Equal(0x26E38BDA3FEE0D2CUL, LayoutDigest.HashOf(Gates));

    private static void AssertAccepted(End one, End other) =>
        Assert.Equal((null, null), (one.Refusal(other), other.Refusal(one)));

    private static void AssertBothSay(string text, End one, End other)
    {
        Assert.Contains(text, one.Refusal(other), StringComparison.Ordinal);
        Assert.Contains(text, other.Refusal(one), StringComparison.Ordinal);
    }

    private sealed record End(NodeId Node, Topology Known, LayoutOrigin? Origin = LayoutOrigin.New)
    {
        public string? Refusal(End peer)
        {
            Assert.True(Hello.TryDecode(peer.Shake().HelloTo(Node).Encode(), out var hello, out _));
            return Shake().Refusal(hello, null);
        }

        private Handshake Shake()
        {
            var self = Known.Members.Single(member => member.Node == Node);
            var own = new Hello(ProtocolVersion.Current, "test", self.Role, self.Datacenter, Node, default)
            {
                Layout = Origin is { } origin ? DataLayout.Of(Known, Node).Digest(origin) : null,
            };
            return new Handshake(own, Known.Members);
        }
    }
}

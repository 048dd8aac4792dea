using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Layouts;

/// <summary>The part of a topology that decides where the data of a gate or manager lives.</summary>
/// <remarks>A manager has the gates in it too. Its ledger is ordered by their job ids, and other gates would
/// give the same ids to other jobs.</remarks>
/// <param name="Gates">Sorted, because a hash of their names decides, and not their order.</param>
/// <param name="Datacenter">Empty on a gate.</param>
/// <param name="Managers">Those of the datacenter, in the order in which they lead; none on a gate.</param>
public sealed record DataLayout(
    IReadOnlyList<NodeId> Gates,
    int LedgerGroups,
    int ReplicasPerGroup,
    string Datacenter,
    IReadOnlyList<NodeId> Managers)
{
    public static DataLayout Of(Topology topology, NodeId member)
    {
        var home = topology.Datacenters.FirstOrDefault(datacenter => datacenter.Managers.Contains(member));
        return new DataLayout(
            [.. topology.Gates.Order()], topology.LedgerGroups, topology.ReplicasPerGroup, home?.Name ?? "",
            home?.Managers ?? []);
    }

    /// <summary>The nodes that keep a ledger group, first leader first; none if there is no such
    /// group.</summary>
    public IReadOnlyList<NodeId> ReplicasOf(int group)
    {
        if (Managers.Count > 0) return group == 0 ? Managers : [];
        return group < LedgerGroups
            ? new Topology("", Gates, [], LedgerGroups, ReplicasPerGroup).ReplicasOfGroup(group)
            : [];
    }

    public LayoutDigest Digest(LayoutOrigin origin) => new(
        LayoutDigest.HashOf(Gates), LedgerGroups, ReplicasPerGroup, LayoutDigest.HashOf(Managers), origin);

    /// <summary>The fields of a node file that have other values in <paramref name="next"/>.</summary>
    public IReadOnlyList<(string Field, string Was, string Is)> ChangesTo(DataLayout next) =>
    [
        .. from pair in Fields().Zip(next.Fields())
           where pair.First != pair.Second
           select (pair.First.Name, pair.First.Value, pair.Second.Value),
    ];

    private IEnumerable<(string Name, string Value)> Fields() =>
    [
        ("gates", $"[{string.Join(", ", Gates)}]"),
        ("ledgerGroups", $"{LedgerGroups}"),
        ("replicasPerGroup", $"{ReplicasPerGroup}"),
        ("datacenter", $"'{Datacenter}'"),
        ("managers", $"[{string.Join(", ", Managers)}]"),
    ];
}

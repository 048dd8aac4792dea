using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>The configured members of a cluster. Quorums and leaders depend on this, never on which members
/// are alive.</summary>
/// <param name="ClusterId">1 to 64 characters; nodes of another cluster are refused.</param>
/// <param name="LedgerGroups">Number of ledger groups that share the jobs; 1 to 1024.</param>
/// <param name="ReplicasPerGroup">How many gates keep each group, if there are enough; 1 to 9.</param>
[NotInFingerprint("a setting")]
public sealed record Topology(
    string ClusterId,
    IReadOnlyList<NodeId> Gates,
    IReadOnlyList<DatacenterTopology> Datacenters,
    int LedgerGroups = 64,
    int ReplicasPerGroup = 3)
{
    /// <summary>Most replicas of one ledger.</summary>
    public const int ReplicasMax = 9;

    /// <summary>The gates that keep a ledger group, first leader first. The rendezvous hash gives the same
    /// order on every node.</summary>
    public IReadOnlyList<NodeId> ReplicasOfGroup(int group)
    {
        Invariant.Holds(Gates.Count > 0);
        return
        [
            .. Gates
                .OrderByDescending(gate => Rng.Draw((ulong)group, "ledger-group", gate.Name))
                .ThenBy(gate => gate)
                .Take(ReplicasPerGroup),
        ];
    }

    /// <summary>The ledger group whose primary decides about a key.</summary>
    public int GroupOfKey(IdempotencyKey key)
    {
        if (OwnedKeys.FindGroup(key) is { } named && named < LedgerGroups) return named;
        // Mixed again, because the group's own table is ordered by the hash itself.
        return (int)(Rng.Mix(key.Hash ^ 0xD1B5_4A32_D192_ED03UL) % (ulong)LedgerGroups);
    }

    /// <summary>The key that the ledger stores for a token's name. Without a token it is the bare key.
    /// </summary>
    public IdempotencyKey ScopeKey(IdempotencyKey bare, string? owner) =>
        owner is null ? bare : OwnedKeys.Create(bare, owner, GroupOfKey(bare));

    /// <summary>The nodes that keep a ledger group of this gate or manager.</summary>
    public IReadOnlyList<NodeId> ReplicasOf(NodeId member, int group) => Gates.Contains(member)
        ? ReplicasOfGroup(group)
        : Datacenters.First(datacenter => datacenter.Managers.Contains(member)).Managers;

    /// <summary>The leader of a group in a view.</summary>
    public NodeId PrimaryOf(NodeId member, int group, long view)
    {
        var replicas = ReplicasOf(member, group);
        return replicas[(int)(view % replicas.Count)];
    }

    /// <summary>How many nodes keep each ledger of this gate or manager, itself included.</summary>
    public int CopiesOf(NodeId member) => Gates.Contains(member)
        ? Math.Min(Gates.Count, ReplicasPerGroup)
        : ReplicasOf(member, group: 0).Count;

    /// <summary>Every configured node.</summary>
    public IReadOnlyList<ClusterMember> Members =>
    [
        .. Gates.Select(gate => new ClusterMember(gate, NodeRole.Gate, "")),
        .. from datacenter in Datacenters
           from manager in datacenter.Managers
           select new ClusterMember(manager, NodeRole.Manager, datacenter.Name),
    ];

    public DatacenterTopology? Datacenter(string name) => Datacenters.FirstOrDefault(dc => dc.Name == name);
}

/// <summary>A datacenter and its managers, first leader first.</summary>
public sealed record DatacenterTopology(string Name, IReadOnlyList<NodeId> Managers);

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Replication;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>What must hold of the replicas of each ledger, through all view changes.</summary>
internal sealed class ReplicaObserver(Topology topology, IReadOnlyDictionary<NodeId, NodeDisk> disks)
{
    // Each ledger has one group. Its first member stands for it.
    private readonly Dictionary<(NodeId Ledger, long Op), (ulong Log, ulong State)> _applied = [];
    private readonly Dictionary<NodeId, LogPosition> _committed = [];
    private readonly Dictionary<NodeId, VsrReplica> _replicas = [];
    private readonly Dictionary<NodeId, long> _seen = [];

    /// <summary>Whether a replica got a whole state from another one.</summary>
    public bool HasTransferred { get; private set; }

    /// <summary>Whether some replica lacks what is committed, or has no view.</summary>
    public bool AreApart => _replicas.Any(one =>
        one.Value.Status != VsrStatus.Normal || one.Value.Commit < _committed[MembersOf(one.Key)[0]].Op);

    /// <summary>Whether the node's ledger survives the loss of its disk now.</summary>
    public bool CanSpare(NodeId node) => _replicas.ContainsKey(node)
        && MembersOf(node) is { Count: >= 3 } members
        && members.All(member => !disks[member].Replicas.IsLost(0) && !disks[member].HasUnsynced);

    public void OnStep(NodeId id, NodeInput input, IReplicaNode node)
    {
        var (replica, members) = (_replicas[id] = node.Replicas.Single(), MembersOf(id));
        HasTransferred |= input is NodeInput.Received { Message: Message.Replication batch }
            && batch.Messages.Any(one => one.Message is VsrMessage.NewState { Piece: not null });
        var position = replica.Log.At(replica.Commit);
        if (position.Op >= _committed.GetValueOrDefault(members[0]).Op) _committed[members[0]] = position;
        var newest = _committed[members[0]];
        var copies = members.Select(member => disks[member].Replicas)
            .Count(disk => disk.IsLost(0) || disk.Holds(0, newest));
        Observer.Holds(
            newest.Op == 0 || copies > members.Count / 2,
            $"op {newest.Op} is committed, and {copies} of {members.Count} disks have it");
        if (input is not NodeInput.Started && _seen.GetValueOrDefault(id) == position.Op) return;
        _seen[id] = position.Op;
        var state = default(Fingerprint);
        state.Add(node.StateOf(0).Span);
        _applied.TryAdd((members[0], position.Op), (position.Hash, state.Value));
        Observer.Holds(
            _applied[(members[0], position.Op)] == (position.Hash, state.Value),
            $"two replicas differ after op {position.Op}");
    }

    private IReadOnlyList<NodeId> MembersOf(NodeId node) => topology.ReplicasOf(node, group: 0);
}

using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>A draining node may stop once a quorum of the other members has confirmed that it holds the
/// node's data.</summary>
/// <remarks>The node goes on storing entries as a backup. Their leader has these, so the others need only
/// what the node had when it last led, and all files.</remarks>
[Fingerprinted]
internal sealed partial class Substitutes(LedgerReplicas replicas)
{
    // By group: the end of the log when the drain began, or when this node last led.
    private readonly SortedMap<int, long> _ends = [];

    // The answers since the drain began.
    private readonly SortedMap<NodeId, Holdings> _told = [];

    public void Begin()
    {
        _told.Clear();
        foreach (var replica in replicas.Groups) _ends[replica.Group] = replica.Op;
    }

    public void OnLeadLost(int group) => _ends[group] = replicas.NextOp(group) - 1;

    /// <param name="holdings">Null if the peer does not know yet that this node drains.</param>
    public void OnAnswered(NodeId peer, Holdings? holdings) => _told[peer] = holdings ?? new Holdings([]);

    /// <summary>The answer to a peer's heartbeat; null unless it drains. Two nodes that drain must not rely
    /// on each other.</summary>
    public Holdings? Tell(NodeId peer, IReplicatedState state) => !replicas.Drains(peer) ? null : new(
    [
        .. from replica in replicas.Groups
           where !replicas.IsDraining && replica.DurableCommit is not null
           where !state.LacksFiles(replica.Group, peer)
           select new HeldGroup(replica.Group, replica.DurableCommit.GetValueOrDefault()),
    ]);

    /// <summary>The peers that must confirm more before this node may stop.</summary>
    public List<NodeId> ListAwaited(IReplicatedState state, Instant now)
    {
        var awaited = new SortedKeys<NodeId>();
        foreach (var replica in replicas.Groups)
        {
            var group = replica.Group;
            var needed = Math.Max(Math.Min(_ends[group], replica.Op), state.GetFilesOp(group));
            var holders = replicas.ListOthers(group).Where(Holds).ToList();
            if (holders.Count < replica.Quorum) awaited.UnionWith(replicas.ListOthers(group).Except(holders));

            bool Holds(NodeId peer) => replicas.IsUp(peer) && replicas.Answers(peer, now)
                && _told.TryGetValue(peer, out var told)
                && told.Groups.Any(held => held.Group == group && held.Op >= needed);
        }

        return [.. awaited];
    }
}

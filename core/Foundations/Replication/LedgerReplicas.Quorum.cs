using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

// Whether this node is part of a quorum. Only operators and load balancers ask; no commit depends on it.
public sealed partial class LedgerReplicas
{
    /// <summary>Whether some group has a leader, and a quorum that answers this node.</summary>
    public bool IsInQuorum(Instant now) => _replicas.Values.Any(replica => replica.Primary == _self
        ? HasLease(replica.Group, now)
        : replica.Status == VsrStatus.Normal && Answers(replica.Primary, now)
            && _members[replica.Group].Count(member => Answers(member, now)) >= replica.Quorum);

    /// <summary>Whether the node answered a heartbeat lately. So messages get through both ways.</summary>
    public bool Answers(NodeId node, Instant now) => node == _self || _peers.Answers(node, now);

    /// <inheritdoc cref="ReplicaPeers.AnsweredAt"/>
    public Instant? AnsweredAt(NodeId node) => _peers.AnsweredAt(node);
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

// Full disks. A node with a full disk acknowledges nothing and gives up its lead. A node reports a disk
// that hangs as full too.
public sealed partial class LedgerReplicas
{
    /// <summary>Whether this node's disk is full, so that its records wait for room.</summary>
    public bool IsDiskFull { get; private set; }

    /// <summary>False if the group can commit nothing, and a full disk is one of the reasons.</summary>
    public bool HasSpace(int group) => !_members[group].Any(HasFullDisk)
        || _peers.CountStoring(_members[group]) + (IsDiskFull ? 0 : 1) >= _replicas[group].Quorum;

    /// <summary>The nodes that reported a full disk, among this one and those that share groups with
    /// it.</summary>
    public IEnumerable<NodeId> FullDisks => _peers.Nodes.Append(_self).Where(HasFullDisk).Order();

    /// <summary>Tells the others at once. They may then elect another leader, so this node's leases end
    /// now.</summary>
    private ReplicaVerdict OnDiskSpaceChanged(
        ReplicaInput.DiskSpaceChanged changed, Instant now, Outbox<ReplicaEffect> outbox)
    {
        if (changed.IsFull == IsDiskFull) return ReplicaVerdict.Stale;
        IsDiskFull = changed.IsFull;
        if (IsDiskFull) _peers.EndLeases();
        _peers.HeartbeatAt(now);
        JudgeAgain(now, outbox);
        return ReplicaVerdict.Accepted;
    }

    private bool HasFullDisk(NodeId node) => node == _self ? IsDiskFull : _peers.IsDiskFull(node);
}

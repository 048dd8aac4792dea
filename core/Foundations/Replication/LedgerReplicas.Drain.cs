using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

// Draining nodes. They store and acknowledge as before, and others lead.
public sealed partial class LedgerReplicas
{
    /// <summary>Whether this node wants to lead nothing.</summary>
    public bool IsDraining { get; private set; }

    /// <summary>Whether the other members of each group are enough for a quorum, if all of them are
    /// up.</summary>
    public bool HasSubstitutes => _replicas.Values.All(HasSubstitutesIn);

    /// <summary>The nodes that must be up before this one may stop; none if the others have a quorum in each
    /// group.</summary>
    public IReadOnlyList<NodeId> Awaited =>
    [
        .. _replicas.Values.Where(replica => ListOthers(replica.Group).Count(IsUp) < replica.Quorum)
            .SelectMany(replica => ListOthers(replica.Group)).Distinct().Where(one => !IsUp(one)).Order(),
    ];

    public bool Drains(NodeId peer) => _peers.IsDraining(peer);

    public IEnumerable<NodeId> ListOthers(int group) => _members[group].Where(member => member != _self);

    /// <summary>Whether the peer answers, has room, and does not drain.</summary>
    public bool IsUp(NodeId peer) => _peers.IsUp(peer);

    /// <summary>A member that drains and that the group cannot work without; null if there is none. The group
    /// accepts nothing new then, so that its work can end.</summary>
    public NodeId? Closing(int group)
    {
        if (HasSubstitutesIn(_byGroup[group]!)) return null;
        foreach (var member in _members[group])
            if (member == _self ? IsDraining : _peers.IsDraining(member)) return member;
        return null;
    }

    /// <summary>The members that could lead the group in place of this node: they follow it, and have no
    /// trouble.</summary>
    public IEnumerable<NodeId> SuccessorsIn(int group, Instant now) =>
        ListOthers(group).Where(member => _peers.MayLead(member, group, ViewOf(group), now));

    private ReplicaVerdict OnResigned(int group, Instant now, Outbox<ReplicaEffect> outbox) =>
        Leads(group) && StepGroup(group, new VsrInput.Resigned(), now, outbox) == VsrVerdict.Accepted
            ? ReplicaVerdict.Accepted
            : ReplicaVerdict.NotPrimary;

    /// <summary>Tells the others at once, and they choose other leaders. So its leases end now.</summary>
    private ReplicaVerdict OnDrainChanged(
        ReplicaInput.DrainChanged changed, Instant now, Outbox<ReplicaEffect> outbox)
    {
        if (changed.IsDraining == IsDraining) return ReplicaVerdict.Stale;
        IsDraining = changed.IsDraining;
        if (IsDraining) _peers.EndLeases();
        _peers.HeartbeatAt(now);
        JudgeAgain(now, outbox);
        return ReplicaVerdict.Accepted;
    }

    private void JudgeAgain(Instant now, Outbox<ReplicaEffect> outbox)
    {
        foreach (var peer in _peers.Nodes)
            if (!_peers.IsSilent(peer)) Judge(peer, now, outbox);
    }

    /// <summary>A peer gives up its leases when its trouble begins. This node waits for a lease that it has
    /// supported since.</summary>
    private void Judge(NodeId peer, Instant now, Outbox<ReplicaEffect> outbox) =>
        Suspect(peer, IsPassedOver(peer) && !_peers.IsSpared(peer, now), now, outbox);

    /// <summary>Whether the peer counts as failed although it answers, so that it does not lead. A node with
    /// the same trouble does not judge the peer. So if nobody is better, the leader stays.</summary>
    private bool IsPassedOver(NodeId peer) =>
        (_peers.IsDiskFull(peer) && !IsDiskFull) || (_peers.IsDraining(peer) && !IsDraining);

    private bool HasSubstitutesIn(VsrReplica replica) => _members[replica.Group].Count - 1 >= replica.Quorum;
}

using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A committed entry is on the disks of a quorum, and stays there through every view change, restart
/// and transfer. A replica's records give back its views, lives and log.</summary>
/// <remarks>A lost disk does not count until its replica has restored its data.</remarks>
public sealed class CommittedSurvives() : ReplicaChecker("committed-survives", CheckerViews.Effects)
{
    private const int CompareEvery = 8;

    private readonly SortedMap<int, ReplicaDisk> _disks = [];
    private readonly SortedMap<(string Home, int Group), LogPosition> _committed = [];

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (!host.Place.HasDisk) return;
        _disks[host.Place.Index] = new ReplicaDisk(recovered, host.LivesBeforeOlderDisk);
        foreach (var (home, group) in _committed.Keys)
            if (home == host.Place.Datacenter) IsOnQuorum(host, group, "starts");
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Append append) _disks[host.Place.Index].Append(append.Record);
    }

    public override void OnDurable(SimHost host, long lsn)
    {
        foreach (var group in _disks[host.Place.Index].Sync(lsn)) IsOnQuorum(host, group, "replaced its log");
        // Most syncs only append, and a gate has many groups.
        if (lsn % CompareEvery != 0) return;
        foreach (var replica in host.Replicas)
            if (_disks[host.Place.Index].Settled(replica.Group) is { } stored)
                IsStored(host, replica, stored);
    }

    protected override void OnMoved(SimHost host, VsrReplica replica, Outbox<NodeEffect> effects)
    {
        var key = LedgerOf(host, replica.Group);
        if (_committed.TryGetValue(key, out var last) && last.Op >= replica.Commit) return;
        _committed[key] = replica.Log.At(replica.Commit);
        IsOnQuorum(host, replica.Group, "commits");
    }

    private void IsStored(SimHost host, VsrReplica replica, VsrDurable stored)
    {
        var head = replica.Capture().Head;
        var inMemory = (head.View, head.LastNormalView, head.Incarnation, head.DiskLife, replica.Log.End);
        var onDisk =
            (stored.View, stored.LastNormalView, stored.Incarnation, stored.DiskLife, stored.Log.End);
        Require(inMemory == onDisk && head.PeerIncarnations.SequenceEqual(stored.PeerIncarnations),
            $"{host.Id} has {inMemory} for group {replica.Group}; its disk has {onDisk}, or other lives");
    }

    private void IsOnQuorum(SimHost host, int group, string why)
    {
        if (!_committed.TryGetValue(LedgerOf(host, group), out var position) || position.Op == 0) return;
        var (members, holding) = (0, 0);
        foreach (var member in MembersOf(host, group))
        {
            members++;
            if (!_disks.TryGetValue(member.Place.Index, out var disk)) continue;
            if (disk.IsLost(group) || disk.Holds(group, position)) holding++;
        }

        Require(holding > members / 2,
            $"when {host.Id} {why}, {holding} of {members} disks hold op {position.Op} "
            + $"of group {group}, which is committed");
    }
}

using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A node with a full disk gives up the lead. Soon it commits nothing as a primary, even if the
/// others form a quorum.</summary>
public sealed class FullDiskLeadsNobody() : ReplicaChecker("full-disk-leads-nobody", CheckerViews.None)
{
    // Time for a heartbeat to arrive, with broken connections and slow processes.
    private static readonly Duration Bound = Duration.FromSeconds(10);

    private readonly SortedMap<(int Place, int Group), Lead> _leads = [];

    // The new leader may have to start first.
    private Instant _lastStart;

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        _lastStart = World.Now;
        foreach (var key in _leads.Keys.Where(key => key.Place == host.Place.Index).ToList())
            _leads.Remove(key);
    }

    protected override void OnMoved(SimHost host, VsrReplica replica, Outbox<NodeEffect> effects)
    {
        var key = (host.Place.Index, replica.Group);
        if (!replica.IsPrimary)
        {
            _leads.Remove(key);
            return;
        }

        var lead = _leads.GetValueOrDefault(key, new Lead(World.Now, replica.Commit));
        _leads[key] = lead with { Commit = replica.Commit };
        if (replica.Commit == lead.Commit || host.Log?.ShortSince is not { } full) return;
        var others = MembersOf(host, replica.Group).Where(other => other != host && IsNormal(other, replica));
        if (others.Count() < replica.Quorum) return;
        // Nobody takes the lead from it while the others are full too.
        var room = others.Select(other => other.Log!.RoomSince).Order().ElementAt(replica.Quorum - 1);
        var since = new[] { full, lead.Since, _lastStart, Instant.Sooner(room, World.Now) }.Max();
        Require(World.Now - since < Bound,
            $"{host.Id} commits op {replica.Commit} of group {replica.Group} as its primary since "
            + $"{lead.Since}; its disk is full since {full}");
    }

    private static bool IsNormal(SimHost host, VsrReplica leader) =>
        host is { IsRunning: true, Node: IReplicaNode node } && node.Replicas.Any(replica =>
            replica.Group == leader.Group && replica.Status == VsrStatus.Normal);

    private sealed record Lead(Instant Since, long Commit);
}

/// <summary>When every disk has room again, no node takes another one's disk for full.</summary>
public sealed class DisksAgree() : HealedAgreement("disks-agree", CheckerViews.None, Bound)
{
    private static readonly Duration Bound = Duration.FromSeconds(30);

    /// <inheritdoc/>
    protected override string? Disagreement()
    {
        foreach (var host in World.Hosts)
        {
            if (host.Node is not IReplicaNode node) continue;
            foreach (var full in node.FullDisks) return $"{host.Id} takes the disk of {full} for full";
        }

        return null;
    }
}

using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>A rule about replicas. It checks each one after every change.</summary>
public abstract class ReplicaChecker(string name, CheckerViews views) : Checker(name, views)
{
    /// <summary>The view, last normal view, commit or status of a replica changed in this step. Also called
    /// for all replicas after a start.</summary>
    protected abstract void OnMoved(SimHost host, VsrReplica replica, Outbox<NodeEffect> effects);

    /// <summary>The ledger of a group: the gates' or a datacenter's.</summary>
    protected static (string Home, int Group) LedgerOf(SimHost host, int group) =>
        (host.Place.Datacenter, group);

    /// <summary>The hosts of all replicas of a ledger group.</summary>
    protected IEnumerable<SimHost> MembersOf(SimHost member, int group)
    {
        foreach (var id in World.Topology.ReplicasOf(member.Id, group))
            if (World.TryPlace(id, out var place)) yield return World.Hosts[place];
    }

    /// <summary>Finds the replicas that a step changed, once for all checkers.</summary>
    internal sealed class Moves(int places, ReplicaChecker[] checkers)
    {
        private readonly Watched[]?[] _watched = new Watched[places][];

        public void OnStep(SimHost host, NodeInput input, Outbox<NodeEffect> effects)
        {
            ref var all = ref _watched[host.Place.Index];
            if (all is null || input is NodeInput.Started)
                all = [.. host.Replicas.Select(one => new Watched(one))];
            foreach (ref var watched in all.AsSpan())
            {
                if (!watched.HasMoved()) continue;
                foreach (var checker in checkers) checker.OnMoved(host, watched.Replica, effects);
            }
        }
    }

    private struct Watched(VsrReplica replica)
    {
        private (long View, long Normal, long Commit, VsrStatus Status) _last = (-1, -1, -1, default);

        public readonly VsrReplica Replica => replica;

        public bool HasMoved()
        {
            var at = (replica.View, replica.LastNormalView, replica.Commit, replica.Status);
            if (at == _last) return false;
            _last = at;
            return true;
        }
    }
}

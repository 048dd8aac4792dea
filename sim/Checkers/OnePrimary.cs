using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>At most one process commits as the primary of a view.</summary>
public sealed class OnePrimary() : ReplicaChecker("one-primary", CheckerViews.None)
{
    private readonly SortedMap<(string Home, int Group, long View), (NodeId Node, int Life)>
        _leaders = [];

    protected override void OnMoved(SimHost host, VsrReplica replica, Outbox<NodeEffect> effects)
    {
        // A primary that has not committed anything may have forgotten the view, which does no harm.
        if (!replica.HasCommittedInView) return;
        var leader = (host.Id, host.Life);
        var key = (host.Place.Datacenter, replica.Group, replica.View);
        if (_leaders.TryAdd(key, leader)) return;
        var first = _leaders[key];
        Require(first == leader,
            $"{host.Id} in its life {host.Life} leads group {replica.Group} in view {replica.View}; "
            + $"{first.Node} in its life {first.Life} did");
    }
}

/// <summary>Views and last normal views on disk never fall, even after restarts. Commits never fall between
/// restarts, and stored commit hints never fall at all.</summary>
public sealed class ReplicasRise() : ReplicaChecker("replicas-rise", CheckerViews.None)
{
    private readonly SortedMap<(int Place, int Group), Floor> _floors = [];
    private readonly SortedMap<int, long> _durable = [];
    private readonly SortedMap<int, long?> _lives = [];

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (!host.Place.HasDisk) return;
        var place = host.Place.Index;
        // A node that was made anew does not know that it had a disk.
        var isNewLife = recovered.NewLife != _lives.GetValueOrDefault(place)
            || (host.DiskLosses > 0 && recovered.LastLsn == 0);
        _lives[place] = recovered.NewLife;
        _durable[place] = recovered.LastLsn;
        foreach (var (key, floor) in _floors.Where(entry => entry.Key.Place == place).ToList())
        {
            if (isNewLife) _floors.Remove(key);
            else floor.BeginLife();
        }
    }

    public override void OnDurable(SimHost host, long lsn)
    {
        _durable[host.Place.Index] = lsn;
        foreach (var (key, floor) in _floors)
            if (key.Place == host.Place.Index) floor.OnDurable(lsn);
    }

    protected override void OnMoved(SimHost host, VsrReplica replica, Outbox<NodeEffect> effects)
    {
        var key = (host.Place.Index, replica.Group);
        if (!_floors.TryGetValue(key, out var floor)) _floors.Add(key, floor = new Floor());
        var at = new Height(replica.View, replica.LastNormalView, replica.Commit);
        var least = floor.Least;
        Require(at.View >= least.View && at.NormalView >= least.NormalView && at.Commit >= least.Commit,
            $"{host.Id} has group {replica.Group} at {at} after {least}");
        var appends = effects.Effects.Count(effect => effect is NodeEffect.Append);
        floor.Reach(at, host.Gate!.AppendedLsn + appends);
        floor.OnDurable(_durable.GetValueOrDefault(host.Place.Index));
    }

    private readonly record struct Height(long View, long NormalView, long Commit);

    /// <summary>The lowest valid values of a replica: everything it reached since its start, and what was on
    /// disk before.</summary>
    private sealed class Floor
    {
        private readonly Queue<(long Lsn, Height At)> _unsynced = new();
        private Height _durable;
        private Height _inLife;
        private long _startedAt;
        private bool _hasStarted;

        public Height Least => new(
            Math.Max(_durable.View, _inLife.View),
            Math.Max(_durable.NormalView, _inLife.NormalView),
            Math.Max(_startedAt, _inLife.Commit));

        public void Reach(Height at, long lsn)
        {
            if (!_hasStarted) _startedAt = at.Commit;
            _hasStarted = true;
            _inLife = at;
            _unsynced.Enqueue((lsn, at));
        }

        public void OnDurable(long lsn)
        {
            while (_unsynced.TryPeek(out var next) && next.Lsn <= lsn) _durable = _unsynced.Dequeue().At;
        }

        public void BeginLife()
        {
            _unsynced.Clear();
            _inLife = default;
            _hasStarted = false;
        }
    }
}

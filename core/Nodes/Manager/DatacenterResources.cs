using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>What a manager knows of the resources in its datacenter: its workers by their heartbeats, other
/// managers' views by gossip. Every manager keeps this, leading or not, and a restart loses it.</summary>
[Fingerprinted]
internal sealed partial class DatacenterResources
{
    private readonly NodeId _self;
    private readonly IReadOnlyList<NodeId> _managers;
    private readonly NodeHealthTracker<WorkerResourceReport> _workers;
    private readonly ManagerClusterResourceView _view = new();
    private readonly ManagerResourceGossip _gossip;
    private StateVersion _version;

    public DatacenterResources(NodeId self, IReadOnlyList<NodeId> managers, int workersMax)
    {
        (_self, _managers) = (self, managers);
        _workers = new NodeHealthTracker<WorkerResourceReport>(
            ManagerClusterResourceView.Staleness, workersMax);
        _gossip = new ManagerResourceGossip([.. managers.Where(manager => manager != self)]);
    }

    public Instant NextDeadline => _gossip.NextDeadline;

    public void Start(NodeInput.Started started, Instant now)
    {
        _version = new StateVersion(started.Boot.Starts, 0);
        _gossip.Start(_self, started.Boot, started.Seed, now);
    }

    /// <summary>All current views with their age, by manager.</summary>
    public IEnumerable<ManagerLocalView> Views(Instant now) => _view.Views(now);

    /// <summary>A worker reported its resource use.</summary>
    public void OnHeartbeat(NodeId worker, Message.WorkerHeartbeat heartbeat, Instant now)
    {
        if (heartbeat.Resources is { } report)
            _workers.Observe(worker, new StateVersion(0, heartbeat.Sequence), report, now);
    }

    /// <summary>Another manager sent its view.</summary>
    public NodeVerdict OnGossiped(NodeId from, Message.ResourcesGossiped gossiped, Instant now)
    {
        if (!_managers.Contains(from)) return NodeVerdict.Unknown;
        var isNews = false;
        foreach (var view in gossiped.Views)
        {
            // After a restart, others may know a newer version of this manager's own view.
            if (view.Manager == _self) _version = _version.Over(view.Version);
            if (view.Manager == _self || !_managers.Contains(view.Manager)) continue;
            isNews |= _view.Merge(view, now) == TrackerVerdict.Accepted;
        }

        return isNews ? NodeVerdict.Accepted : NodeVerdict.Stale;
    }

    /// <summary>Gossips to a few other managers when that is due.</summary>
    public void Tick(WorkerRoster roster, Turn turn)
    {
        var peers = _gossip.TakePeers(turn.Now);
        if (peers.Count == 0) return;
        Refresh(turn.Now);
        var message = new Message.ResourcesGossiped(_gossip.Choose(_self, [.. _view.Views(turn.Now)]))
        {
            WorkersHeard = roster.CountHeard(turn.Now),
        };
        foreach (var peer in peers) turn.Send(peer, message);
    }

    /// <summary>What the gates are told now; null if nothing is known yet.</summary>
    public ClusterResources? Now(Instant now)
    {
        Refresh(now);
        var resources = _view.Resources(now);
        return resources.Workers == 0 ? null : resources;
    }

    public void CheckInvariants()
    {
        _workers.CheckInvariants();
        _view.CheckInvariants();
    }

    private void Refresh(Instant now)
    {
        _workers.Expire(now);
        _view.Expire(now);
        _version = _version with { Number = _version.Number + 1 };
        var workers = _workers.Fresh(now).Take(ManagerLocalView.WorkersMax)
            .Select(worker => WorkerAggregate.Of(worker.Node, worker.Version.Number, worker.State));
        _view.Merge(new ManagerLocalView(_self, _version, [.. workers], Duration.Zero), now);
    }
}

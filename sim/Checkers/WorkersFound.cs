using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A new primary finds its workers before it counts them, and does not look for ever. Jobs are
/// refused by that count.</summary>
public sealed class WorkersFound() : Checker("workers-found", CheckerViews.Received | CheckerViews.Sent)
{
    private static readonly Instant Formed = Instant.Zero + Duration.FromSeconds(10);

    private readonly SortedMap<NodeId, SeenManager> _managers = [];

    private Duration Lease => World.Plan.Options.Manager.LeaseTerm;

    public override void OnEnded(SimHost host, CrashExtent extent) => _managers.Remove(host.Id);

    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is Message.WorkerHeartbeat && host.Node is ManagerNode { Leads: false })
            GetOrAdd(host).HeardAsBackup[from] = host.LocalNow;
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.ManagerHeartbeat { IsPrimary: true } told) return;
        if (host.Node is not ManagerNode { Leads: true } manager || manager.Fence != told.View) return;

        // A primary tells no capacity while it looks for its workers.
        if (told.Capacity is null) CheckSearch(host, told.View);
        else CheckCount(host, told);
    }

    private void CheckSearch(SimHost host, long view)
    {
        var seen = GetOrAdd(host);
        if (seen.Search.View != view) seen.Search = (view, World.Now);
        Require(
            World.Now - seen.Search.Since < Lease * 3 / 2
                || IsHit(Harm.Outages | Harm.Clocks, seen.Search.Since, Scope.Node(host)),
            $"{host.Id} has been looking for its workers since {seen.Search.Since}");
    }

    private void CheckCount(SimHost host, Message.ManagerHeartbeat told)
    {
        var heard = GetOrAdd(host).HeardAsBackup.Values.Count(at => host.LocalNow - at < Lease);
        Require(told.Workers >= heard, $"{host.Id} counts {told.Workers} workers; it has just heard {heard}");
        if (World.Now < Formed || ExcusesNodes(MayMissWorkers(told.Datacenter))) return;

        var workers = World.Plan.Topology.Datacenters[host.Place.Site].WorkerCores.Count;
        Require(told.Workers == workers, $"{host.Id} counts {told.Workers} workers; {workers} run");
    }

    private SeenManager GetOrAdd(SimHost host) =>
        _managers.GetValueOrDefault(host.Id) ?? (_managers[host.Id] = new SeenManager());

    private bool MayMissWorkers(string datacenter) =>
        World.Plan.Options.Manager.GatherTerm < World.Plan.Options.Worker.HeartbeatInterval * 2
        || HasOlderBuild(World.Now - FaultHits.AftermathMax)
        || World.Faults.Hits.Between(Harm.Nodes | Harm.Clocks, World.Now, World.Now, Scope.Inside(datacenter))
            .Any(hit => !IsRestartOfManager(hit));

    private static bool IsRestartOfManager(Hit hit) => hit is
    {
        Fault: PlannedFault.Stop or PlannedFault.Crash { Extent: CrashExtent.Process },
        From: [{ Role: NodeRole.Manager }],
    };

    private sealed class SeenManager
    {
        /// <summary>When it last heard each worker while it did not lead, by its own clock.</summary>
        public SortedMap<NodeId, Instant> HeardAsBackup { get; } = [];

        public (long? View, Instant Since) Search { get; set; }
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A new primary finds its workers before it says that they are missing. Otherwise jobs are refused
/// although the datacenter can run them.</summary>
public sealed class WorkersFound() : Checker("workers-found", CheckerViews.Steps | CheckerViews.Sent)
{
    private static readonly Instant Formed = Instant.Zero + Duration.FromSeconds(10);

    // When each manager last heard a worker while it did not lead, by its own clock.
    private readonly SortedMap<NodeId, Instant> _heardAsBackup = [];

    public override void OnEnded(SimHost host, CrashExtent extent) => _heardAsBackup.Remove(host.Id);

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (host.Node is not ManagerNode manager || input is not NodeInput.Received received) return;

        if (received.Message is Message.WorkerHeartbeat && !manager.Leads)
            _heardAsBackup[host.Id] = host.LocalNow;
        if (received.Message is Message.ReserveSlot reserve && verdict == NodeVerdict.Refused)
            CheckRefusal(host, manager, reserve.Slot);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        // A primary tells no capacity while it looks for its workers.
        if (message is not Message.ManagerHeartbeat { IsPrimary: true, Capacity: not null } told) return;
        if (World.Now < Formed || ExcusesNodes(MayMissWorkers(told.Datacenter))) return;

        var workers = World.Plan.Topology.Datacenters[host.Place.Site].WorkerCores.Count;
        Require(told.Workers == workers, $"{host.Id} tells {to} of {told.Workers} workers; {workers} run");
    }

    private void CheckRefusal(SimHost host, ManagerNode manager, SlotKey slot)
    {
        if (manager.Workers.Any() || manager.Ledger.ClosedBecause(slot) is not null) return;
        if (!_heardAsBackup.TryGetValue(host.Id, out var heardAt) || IsBroken(slot.Job)) return;

        var silence = host.LocalNow - heardAt;
        Require(silence > World.Plan.Options.Manager.LeaseTerm,
            $"{host.Id} refuses {slot} for lack of workers, {silence} after it has heard one");
    }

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
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Finds a ledger that has lost more disks than it survives, and has stopped. Only that excuses a
/// run from the rules about a healed world.</summary>
/// <remarks>A ledger has stopped if it has no quorum beside the nodes that refuse to start or say that their
/// disk is lost. One that goes on without its jobs breaks <c>committed-survives</c>.</remarks>
public sealed class DetectedStop() : Checker("detected-stop", CheckerViews.None)
{
    public override bool IsRule => false;

    public override bool ExcusesLiveness()
    {
        var stopped = World.Hosts.Where(host => host.IsBeyondBudget && HasStopped(host)).ToList();
        if (stopped.Count == 0) return false;
        World.Coverage.Sometimes(
            stopped[0].Refusal is null ? Probe.ExcusedQuorumLost : Probe.ExcusedStartRefused);
        return true;
    }

    private bool HasStopped(SimHost host) =>
        Enumerable.Range(0, host.Place.Role == NodeRole.Gate ? World.Topology.LedgerGroups : 1)
            .Any(group => HasStopped(host.Id, group));

    private bool HasStopped(NodeId member, int group)
    {
        var members = World.Topology.ReplicasOf(member, group);
        var lost = members.Select(id => World.HostOf(id.Name)).Count(host => host.Refusal is not null
            || host.Replicas.Any(replica => replica.Group == group && replica.IsDiskLost));
        return members.Count - lost <= members.Count / 2;
    }
}

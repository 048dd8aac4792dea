using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A ledger that lost more disks than it survives stops, and its nodes know why. It never goes on
/// without a job that it acknowledged.</summary>
/// <remarks>A ledger has stopped if it has no quorum beside the nodes that refuse to start or say that their
/// disk is lost. Only such a stop excuses a run from the rules about a healed world.</remarks>
public sealed class DetectedStop() : Checker("detected-stop", CheckerViews.None)
{
    // The gates' groups, with the first submission that found each one stopped.
    private readonly SortedDictionary<int, Instant> _stoppedSince = [];

    private bool IsBeyondBudget => World.Hosts.Any(host => host.IsBeyondBudget);

    private NodeId AnyGate => World.Topology.Gates[0];

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is not ClientRequest.SubmitJob || !IsBeyondBudget) return;
        for (var group = 0; group < World.Topology.LedgerGroups; group++)
        {
            if (HasStopped(AnyGate, group)) _stoppedSince.TryAdd(group, World.Now);
            else _stoppedSince.Remove(group);
        }
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Accepted { WasDuplicate: false, Job: var job }) return;
        if (!_stoppedSince.TryGetValue(job.Group, out var since) || askedAt < since) return;
        Require(!HasStopped(AnyGate, job.Group),
            $"{job} is accepted, but its group has had no quorum of disks since {since}");
    }

    /// <summary>Checks the acknowledged jobs, and tells whether a ledger has stopped.</summary>
    public override bool ExcusesLiveness()
    {
        if (!IsBeyondBudget) return false;
        foreach (var job in World.Clients.Accepted.Values)
        {
            var isKept = World.Hosts.Any(host => host.Node is GateNode gate
                && gate.Ledger.TryGet(job.Id, out var found) && found.Spec.Name == job.Spec.Name);
            Require(isKept || HasStopped(AnyGate, job.Id.Group),
                $"{job.Id} was acknowledged and no gate has it, but its group has not stopped");
        }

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

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Lasting;

/// <summary><c>status --cluster</c> names a disk that has stored nothing for 10 s, and no other. Meanwhile
/// <c>drain</c> lets no needed node stop, a cancellation still stops the load, and jobs start in another
/// datacenter.</summary>
public sealed class HungDisks() : Checker("hung-disks", CheckerViews.Effects)
{
    // A node's clock may be fast.
    private static readonly Duration HangsAfter = Duration.FromSeconds(9);

    // A manager tells the gates with its next heartbeat.
    private static readonly Duration KnownWithin = Duration.FromSeconds(18);
    private static readonly Duration ActsWithin = Duration.FromSeconds(25);

    private readonly Dictionary<SimHost, Instant> _waitsSince = [];
    private readonly Dictionary<SimHost, Instant> _hungUntil = [];
    private readonly SortedMap<JobId, Instant> _cancelledAt = [];

    private bool OnlyManagerHangs =>
        World.Plan.Faults is [PlannedFault.HalfBroken { Defect: Defect.HungDisk } fault]
        && World.HostOf(fault.Node).Place.Role == NodeRole.Manager;

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Append) _waitsSince.TryAdd(host, World.Now);
    }

    public override void OnDurable(SimHost host, long lsn)
    {
        EndWait(host);
        if (host.Gate?.AppendedLsn > lsn) _waitsSince[host] = World.Now;
    }

    public override void OnEnded(SimHost host, CrashExtent extent) => EndWait(host);

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is ClientRequest.CancelJob cancel && World.Hosts.Any(one => one.Has(Defect.HungDisk)))
            _cancelledAt.TryAdd(cancel.Job, World.Now);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        // In other worlds, a job may have to wait for cores.
        if (World.Plan is not { Profile: HalfBrokenPlans.Name, Topology.Datacenters.Count: > 1 }) return;
        if (OnlyManagerHangs && process.Attempt.Attempt == 1)
        {
            var asked = World.Plan.Operations.OfType<PlannedOperation.Submit>().Max(submit => submit.At);
            Require(World.Now <= Instant.Zero + asked + ActsWithin,
                $"{process.Attempt} starts only now, and a datacenter was idle");
        }
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (!_cancelledAt.TryGetValue(process.Attempt.Slot.Job, out var at)) return;
        if (Excuses(process.Attempt.Slot.Job, IsHitBesides(FaultFamily.HalfBroken, at, Scope.Cluster)))
            return;
        Require(World.Now - at <= ActsWithin,
            $"{process.Attempt} ends now; its job was cancelled at {at}");
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Cluster cluster) return;
        foreach (var report in cluster.Nodes)
        {
            var node = World.HostOf(report.Node.Name);
            var isNamed = report.Trouble == NodeReport.DiskHangs;
            var hasHung = GetWait(node, World.Now) >= HangsAfter
                || (_hungUntil.TryGetValue(node, out var until) && askedAt - until < KnownWithin);
            if (isNamed)
                Require(IsExcused(askedAt) || hasHung, $"{node.Id} is said to hang, and its disk works");
            if (GetWait(node, askedAt) < KnownWithin || IsExcused(askedAt)) continue;

            Require(
                isNamed, $"{node.Id} has stored nothing since {_waitsSince[node]}, and is {report.State}");
            foreach (var ready in cluster.Draining.Where(one => one.Rest == "" && one.Node != node.Id))
                Require(!AreTwoOfThree(node, ready.Node), $"{ready.Node} may stop, and {node.Id} hangs");
        }
    }

    private bool IsExcused(Instant askedAt) =>
        ExcusesNodes(IsHitBesides(FaultFamily.HalfBroken, askedAt - KnownWithin, Scope.Cluster));

    private bool AreTwoOfThree(SimHost hung, NodeId other) => hung.Replicas.Any(replica =>
        World.Topology.ReplicasOf(hung.Id, replica.Group) is { Count: 3 } members && members.Contains(other));

    private Duration GetWait(SimHost host, Instant at) => at - _waitsSince.GetValueOrDefault(host, at);

    private void EndWait(SimHost host)
    {
        if (GetWait(host, World.Now) >= HangsAfter) _hungUntil[host] = World.Now;
        _waitsSince.Remove(host);
    }
}

using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>In a healed world, every accepted job ends in time, every request is answered, and nothing keeps
/// running.</summary>
public sealed class Liveness() : Checker("liveness", CheckerViews.None)
{
    // Time to give up a silent worker, to reserve again, and for other delays that happen once.
    private static readonly Duration Resumption = Duration.FromSeconds(90);

    public override void OnEnd()
    {
        if (World.Clients.IsSettled)
        {
            IsInTime();
            return;
        }

        var open = World.Clients.Accepted.Values
            .Where(job => job.Ended is null)
            .Select(job => job.Id.ToString())
            .ToList();
        throw Broken(
            $"not settled {World.Plan.SettleWithin} after the faults: {open.Count} accepted jobs are open "
            + $"({string.Join(", ", open.Take(5))}), {World.Clients.OpenCount} requests unanswered, "
            + $"{World.Processes.RunningCount} workloads running; {World.Clients.Unsettled}; "
            + $"replicas that do not go on: {string.Join(", ", Stuck().Take(5))}");
    }

    private IEnumerable<string> Stuck() =>
        from host in World.Hosts
        from replica in (host.Node as IReplicaNode)?.Replicas ?? []
        where replica.Status != VsrStatus.Normal || (replica.IsPrimary && !replica.HasCommittedInView)
        select $"group {replica.Group} at {host.Id}: {replica.Status} in view {replica.View}, "
            + $"{replica.Commit} of {replica.Op} committed, next at {replica.NextDeadline}";

    /// <summary>Jobs must end because their work is done, not because they time out. The limit allows all
    /// open jobs to run one after the other.</summary>
    private void IsInTime()
    {
        var work = Duration.Zero;
        foreach (var job in World.Clients.Accepted.Values)
            foreach (var workflow in job.Spec.Workflows)
                work += (workflow.Duration + workflow.Overtime + (workflow.Pause ?? Duration.Zero))
                        * job.Spec.Datacenters.Count;
        var healed = World.Faults.AllUpAt;
        foreach (var job in World.Clients.Accepted.Values)
        {
            // A job that fits nowhere waits until its deadline, because a larger worker may come.
            if (!World.Plan.Topology.Fits(job.Spec))
            {
                World.Coverage.Sometimes(Probe.ExcusedJobFitsNowhere);
                continue;
            }

            var begins = job.AcceptedAt > healed ? job.AcceptedAt : healed;
            Require(job.EndedAt <= begins + work + Resumption,
                $"{job.Id}, accepted at {job.AcceptedAt}, ended at {job.EndedAt}; the world healed at "
                + $"{healed}, "
                + $"and all work together takes {work}: {job.Ended!.State} ({job.Ended.Reason})");
        }
    }
}

/// <summary>Every client request is answered exactly once.</summary>
/// <remarks>Most of this is checked when answers arrive. At the end, no request may be open.</remarks>
public sealed class OneAnswer() : Checker("one-answer", CheckerViews.None)
{
    private readonly SortedMap<long, int> _asked = [];

    // An operator may still ask after the jobs have settled.
    public override bool IsAtRest => World.Clients.OpenCount == 0;

    public override void OnAsked(SimHost host, long requestId, ClientRequest request) =>
        Require(_asked.TryAdd(requestId, host.Life), $"request {requestId} is asked twice");

    public override void OnEnd() => Require(!World.Clients.IsSettled || World.Clients.OpenCount == 0,
        $"{World.Clients.OpenCount} requests were never answered");
}

/// <summary>Every node's own invariants hold at the end. During the run they are checked every few
/// steps.</summary>
public sealed class NodeInvariants() : Checker("invariants", CheckerViews.None)
{
    public override void OnDetectedStop() => OnEnd();

    public override void OnEnd()
    {
        Judged++;
        foreach (var host in World.Hosts) host.Node?.CheckInvariants();
    }
}

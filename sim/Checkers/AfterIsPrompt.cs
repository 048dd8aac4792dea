using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A job's <c>after</c> steps wait for no other job's load. If they find no worker, a cancel ends
/// the job.</summary>
public sealed class AfterIsPrompt() : BeforeAfterChecker("after-is-prompt")
{
    // Also for the after steps of a few other jobs.
    private static readonly Duration StartWithin = Duration.FromSeconds(8);

    private static readonly Duration EndWithin = Duration.FromSeconds(3);

    private readonly SortedMap<JobId, Instant> _askedAt = [];
    private readonly SortedMap<JobId, Instant> _cancelledAt = [];

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        base.OnSent(host, to, message);
        if (message is Message.ReserveSlot { Spec.Workflows: [{ IsAfter: true }] } reserve
            && JobOf(reserve.Slot.Job) is { } job)
            _askedAt.TryAdd(job.Id, World.Now);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (World.Faults.Hits.FindLone(Harm.Any, Scope.Cluster) is not PlannedFault.StopLoad stop) return;
        if (response is ClientResponse.CancelAccepted { Job.Id: var cancelled }
            && askedAt - _askedAt.GetValueOrDefault(cancelled, askedAt) > EndWithin)
            _cancelledAt.TryAdd(cancelled, World.Now);
        if (response is ClientResponse.Status { Job: { IsTerminal: false } job }
            && _cancelledAt.TryGetValue(job.Id, out var at))
            Require(World.Now - at <= EndWithin,
                $"{job.Id} was cancelled at {at}; its after steps still wait for {stop.Node}");
    }

    protected override void OnStarted(SimProcess process, BeforeAfterJob job)
    {
        if (!process.Workflow.IsAfter) return;
        var asked = _askedAt[job.Id];
        var calm = FindCalmStart(Harm.Failures | Harm.Settings, asked, Scope.Cluster);
        Excuses(job.Id, calm > asked);
        Require(World.Now <= calm + StartWithin || HasOlderBuild(asked),
            $"the after steps of {job.Id} begin only now; its load has ended at {asked}");
    }
}

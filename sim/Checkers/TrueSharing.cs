using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A result names other jobs exactly if they have loaded its target at the same time.</summary>
public sealed class TrueSharing() : Checker("true-sharing", CheckerViews.Steps)
{
    private static readonly Duration MustTell = Duration.FromSeconds(2);

    private readonly SortedMap<JobId, List<SimProcess>> _loads = [];

    // Jobs whose load seems to last longer, because a manager's log had no room for its end.
    private readonly SortedKeys<JobId> _endedLate = [];
    private Instant _gateStartedAt;

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (host.Place.Role == NodeRole.Gate) _gateStartedAt = World.Now;
    }

    public override void OnProcessStarted(SimProcess process)
    {
        if (process.Workflow is not { MakesLoad: true, IsOnce: false }) return;
        _loads.TryAdd(process.Attempt.Slot.Job, []);
        _loads[process.Attempt.Slot.Job].Add(process);
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        // With the usual limits, these few jobs fill no log.
        var mayBeFull = World.Plan.Options.Manager.ReplicaLimits != ReplicaLimits.Default;
        if (verdict != NodeVerdict.Overloaded || !mayBeFull) return;
        if (input is NodeInput.Received { Message: Message.AttemptFinished finished })
            _endedLate.Add(finished.Attempt.Slot.Job);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: { State: JobState.Completed } job }) return;
        var asked = FirstAsked(job.Id);
        if (Excuses(job.Id, HasOlderBuild(asked))) return;
        // While nodes are out of order, a gate can miss load, or take it for running after its end.
        var calm = FindCalmStart(Harm.Nodes | Harm.Settings, asked, Scope.Cluster);
        foreach (var other in job.SharedWith)
            Require(
                Excuses(job.Id, calm > asked)
                || ((_endedLate.Contains(job.Id) || _endedLate.Contains(other.Id))
                    && MeasureOverlap(job.Id, other.Id, Instant.Zero) is not null)
                || MeasureOverlap(job.Id, other.Id, Instant.Zero) > Duration.Zero,
                $"{job.Id} has never met {other.Id}");
        if (job.SharedWith.Count == OtherJob.CountMax || job.Slots.Any(job.IsUnreported)) return;
        if (!NamesItsTargets(job.Id)) return;
        var others = _loads.Keys.Where(id => id != job.Id && NamesItsTargets(id));
        // Until a result stores it, a gate has an overlap only in its memory.
        foreach (var other in others.Except(job.SharedWith.Select(told => told.Id)))
            Require(!(MeasureOverlap(job.Id, other, Instant.Later(calm, _gateStartedAt)) >= MustTell),
                $"{job.Id} does not tell of {other}");
    }

    // The first target stands in for unknown hosts, and no node can know that.
    private bool NamesItsTargets(JobId job) => _loads.GetValueOrDefault(job, [])
        .TrueForAll(load => load.Target == World.Targets.FindNamed(load.Workflow));

    /// <summary>Negative for the time between their loads; null if they have no target in common.</summary>
    private Duration? MeasureOverlap(JobId job, JobId other, Instant since) =>
        (from own in _loads.GetValueOrDefault(job, [])
         from theirs in _loads.GetValueOrDefault(other, [])
         where own.Target is not null && own.Target == theirs.Target
         let start = Instant.Later(since, Instant.Later(own.StartedAt, theirs.StartedAt))
         select (Duration?)(Instant.Sooner(World.Now, Instant.Sooner(own.EndedAt, theirs.EndedAt)) - start))
        .Max();
}

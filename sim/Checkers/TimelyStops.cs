using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A workload is stopped soon after a cancel, after its job's end and at its timeout.
/// A job gives up its wait for cores at its limit, and not before.</summary>
public sealed class TimelyStops() : Checker("timely-stops", CheckerViews.Sent | CheckerViews.Effects)
{
    private static readonly Duration Within = Duration.FromSeconds(3);

    // For a new manager to stop what runs.
    private static readonly Duration EndsWithin = Duration.FromSeconds(20);

    // Stamps are in whole milliseconds.
    private static readonly Duration Rounding = Duration.FromMilliseconds(2);

    private readonly SortedMap<JobId, Instant> _cancelledAt = [];
    private readonly SortedMap<AttemptKey, Instant> _stoppedAt = [];
    private readonly SortedMap<JobId, Instant> _endedAt = [];
    private readonly SortedKeys<JobId> _started = [];

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is ClientResponse.CancelAccepted cancel
            && cancel.Job.State is JobState.Cancelling or JobState.Cancelled)
            _cancelledAt.TryAdd(cancel.Job.Id, World.Now);
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.StopWorkload stop) _stoppedAt.TryAdd(stop.Attempt, World.Now);
        if (effect is not NodeEffect.Emit { Event: TelemetryEvent.JobEnded ended }) return;
        _endedAt.TryAdd(ended.Job, World.Now);
        if (!_started.Contains(ended.Job)) JudgeWait(host, ended);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.StartSlot start) _started.Add(start.Slot.Job);
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (_endedAt.TryGetValue(process.Attempt.Slot.Job, out var ended))
            Require(World.Now <= FindCalmStart(Harm.Any, ended, Scope.Cluster) + EndsWithin,
                $"{process.Attempt} has run until now; its job ended at {ended}");
        if (process.IsDone) return;

        var stopped = _stoppedAt.GetValueOrDefault(process.Attempt, World.Now);
        var datacenter = process.Host.Place.Datacenter;
        var timeout = TimeoutOf(process);
        Require(
            stopped <= FindCalmStart(Harm.Nodes | Harm.Clocks, timeout, Scope.WayTo(datacenter)) + Within,
            $"{process.Attempt} is stopped at {stopped}; its time was over at {timeout}");
        if (!_cancelledAt.TryGetValue(process.Attempt.Slot.Job, out var cancelled)) return;

        var from = Instant.Later(cancelled, process.StartedAt);
        Require(stopped <= FindCalmStart(Harm.Nodes | Harm.Settings, from, Scope.WayTo(datacenter)) + Within,
            $"{process.Attempt} is stopped at {stopped}; its job was cancelled at {cancelled}");
    }

    private static Instant TimeoutOf(SimProcess process) =>
        process.StartedAt + process.Workflow.Duration + process.Workflow.Overtime;

    private void JudgeWait(SimHost host, TelemetryEvent.JobEnded ended)
    {
        if (host.Node is not GateNode gate || !gate.Ledger.TryGet(ended.Job, out var job)) return;
        if (!ended.Reason.Contains("the longest that the job may wait", StringComparison.Ordinal)) return;
        if (job.Once is not null) return;
        if (Excuses(job.Id, IsHit(Harm.Clocks | Harm.Settings, World.Now, Scope.Gates))) return;

        var limit = job.Spec.MaxWait ?? World.Plan.Options.Gate.Capacity.JobMaxWait;
        var (waited, asked) = (job.Ended!.Value - job.Submitted, FirstAsked(job.Spec.Name));
        var isInTime = waited <= limit + Within
            || World.Now <= FindCalmStart(Harm.Nodes, asked, Scope.Cluster) + limit + Within;
        Require((waited + Rounding >= limit && isInTime) || HasOlderBuild(asked),
            $"{job.Id} gives up after {waited}; it may wait for {limit}");
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A status tells what really happens: the times of the job, which attempt runs where, and its
/// requests. A client that watches learns of the end at once.</summary>
public sealed class TrueStatus() : Checker("true-status", CheckerViews.Sent | CheckerViews.Effects)
{
    private static readonly Duration ClockSlack = Duration.FromSeconds(1);

    // A worker and its manager each report every 2 s at most.
    private static readonly Duration ShownWithin = Duration.FromSeconds(6);

    private readonly SortedMap<AttemptKey, List<(Instant At, long Requests)>> _reports = [];
    private readonly SortedMap<JobId, Instant> _endedAt = [];
    private readonly SortedMap<int, Instant> _ledAt = [];

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.AttemptProgressed progressed) return;

        _reports.TryAdd(progressed.Attempt, []);
        _reports[progressed.Attempt].Add((World.Now, progressed.Stats.Requests));
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobEnded ended })
            _endedAt.TryAdd(ended.Job, World.Now);
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.GroupLed { IsLed: true } led }
            && host.Place.Role == NodeRole.Gate)
            _ledAt[led.Group] = World.Now;
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: var job }) return;

        JudgeTimes(job);
        if (job.IsTerminal) return;

        foreach (var slot in job.Slots.Where(slot => slot is { Outcome: null, Datacenter: not "" }))
        {
            var processes = World.Processes.Of(job.Id, slot.Datacenter)
                .Where(one => one.Attempt.Slot.Slot == slot.Slot).ToList();
            foreach (var shown in slot.Workflows) IsNotMore(job, shown, processes);
            BlamesNoHealthyPath(job, slot);
            foreach (var process in processes)
                if (process is { IsRunning: true, IsStopped: false, IsDone: false })
                    IsShown(job, slot, process, askedAt);
        }
    }

    public override void OnEnd()
    {
        foreach (var job in World.Clients.Accepted.Values.Where(job => job.IsWatched))
        {
            if (job.Ended is null || !_endedAt.TryGetValue(job.Id, out var ended)) continue;

            var from = Instant.Later(ended, job.AcceptedAt);
            var isHit = IsHit(Harm.Any & ~Harm.Workloads, job.AcceptedAt, Scope.GatesAndClients, job.EndedAt);
            if (Excuses(job.Id, isHit)) continue;
            Require(job.EndedAt <= from + ShownWithin,
                $"{job.Id} ended at {ended}; the client that watches it learned that at {job.EndedAt}");
        }
    }

    private void JudgeTimes(JobStatus job)
    {
        var (first, last) = (TrueClock.WallAt(FirstAsked(job.Spec.Name)), TrueClock.WallAt(World.Now));
        var end = job.Ended ?? job.Submitted;
        // One wrong clock is outvoted.
        if (Excuses(job.Id, World.Faults.Hits.FindLone(Harm.Any, Scope.Gates) is null
            && IsHit(Harm.Clocks, World.Now, Scope.Gates)))
            return;
        Require(job.Submitted + ClockSlack >= first && end <= last + ClockSlack,
            $"{job.Id} says that it lasted from {job.Submitted} to {end}; it lies within {first} and {last}");
    }

    private void BlamesNoHealthyPath(JobStatus job, SlotStatus slot)
    {
        var isBlamed = slot.Reason.Contains("does not answer", StringComparison.Ordinal)
            || slot.Reason.Contains("waits for a gate", StringComparison.Ordinal);
        if (!isBlamed) return;
        var isHit = IsHit(Harm.Nodes | Harm.Settings, FirstAsked(job.Id), Scope.WayTo(slot.Datacenter));
        Require(isHit, $"{slot.Datacenter} reaches the gates, and {job.Id} says: {slot.Reason}");
    }

    private void IsNotMore(JobStatus job, WorkflowProgress shown, List<SimProcess> processes)
    {
        var made = processes.Where(one => one.Attempt.Workflow == shown.Workflow)
            .Sum(one => one.Load.Requests);
        Require(shown.Stats.Requests <= made,
            $"w{shown.Workflow} of {job.Id} shows {shown.Stats.Requests} requests; it has made {made}");
    }

    private void IsShown(JobStatus job, SlotStatus slot, SimProcess process, Instant askedAt)
    {
        if (askedAt < process.StartedAt + ShownWithin || job.State == JobState.Cancelling) return;
        // A new leader says that it has not heard yet. The loss of any datacenter can move the lead.
        if (slot.IsUnheard && askedAt < _ledAt.GetValueOrDefault(job.Id.Group) + ShownWithin) return;

        var reported = _reports.GetValueOrDefault(process.Attempt)
            ?.FindLast(one => one.At + ShownWithin <= askedAt);
        var shown = slot.Workflows.FirstOrDefault(one => one.Workflow == process.Attempt.Workflow);
        var isTrue = shown is { Phase: WorkflowPhase.Running } && shown.Attempt == process.Attempt.Attempt
            && shown.Worker == process.Host.Id.Name && shown.Stats.Requests >= (reported?.Requests ?? 0);
        var hasExcuse = IsHit(Harm.Nodes | Harm.Settings, process.StartedAt, Scope.WayTo(slot.Datacenter))
            || HasOlderBuild(process.StartedAt);
        Require(Excuses(job.Id, hasExcuse) || isTrue,
            $"{process.Attempt} runs on {process.Host.Id} and has reported {reported?.Requests} requests; "
            + $"the status has attempt {shown?.Attempt}, {shown?.Phase} on {shown?.Worker}, "
            + $"with {shown?.Stats.Requests}");
    }
}

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>The part of a lost datacenter goes on elsewhere, and skips none of its load. If that loss is the
/// only fault, the part goes on within 30 s, from where it was.</summary>
public sealed class WholeAgain() : Checker("whole-again", CheckerViews.Sent)
{
    private static readonly Duration Within = Duration.FromSeconds(30);

    // A workload, its worker and its manager each report at intervals.
    private static readonly Duration ReportsWithin = Duration.FromSeconds(3);

    private readonly List<SimProcess> _processes = [];
    private readonly SortedMap<SlotKey, Instant> _unanswered = [];

    // A world would end with its jobs, before a datacenter has repeated its late numbers.
    public override bool IsAtRest => _unanswered.Values.All(sentAt => sentAt + Within < World.Now);

    public override void OnProcessStarted(SimProcess process) => _processes.Add(process);

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.SlotResultCommitted committed) _unanswered.Remove(committed.Slot);
        if (message is not Message.SlotFinished(var slot, _)) return;
        if (World.Clients.Accepted.TryGetValue(slot.Job, out var job) && job.Spec.Datacenters.MovesOnLoss)
            _unanswered[slot] = World.Now;
    }

    public override void OnEnd()
    {
        foreach (var job in World.Clients.Accepted.Values.Where(job => job.Spec.Datacenters.MovesOnLoss))
        {
            var own = _processes.FindAll(process => process.Attempt.Slot.Job == job.Id);
            foreach (var same in own.GroupBy(one => (one.Workflow.LoadPart?.Index, one.Attempt.Workflow)))
                GoesOn(job.Spec.Workflows[same.Key.Workflow], [.. same]);
            // With more faults, load-goes-on judges the time.
            if (Excuses(job.Id, !TotalPlans.HasOneLoss(World.Plan) && Excuse(Probe.ExcusedByFault))) continue;

            // A shrunk plan can lack the loss.
            if (World.Plan.Faults.Count == 0) continue;
            var loss = Instant.Zero + World.Plan.Faults[0].At;
            if (job.Ended is not { State: not JobState.Cancelled } ended) continue;
            // A short outage costs the retries of workers, and they can use up a budget.
            Require(ended.State == JobState.Completed || ended.Slots.Any(HasFailed),
                $"{job.Id} lost one datacenter, and has {ended.State}: {ended.Reason}");
            if (ended.Slots.Any(HasFailed)) continue;
            foreach (var cut in own.Where(one => one.StartedAt < loss && !one.IsDone))
                Require(own.Exists(next => Follows(next, cut) && next.StartedAt <= loss + Within)
                    || own.Exists(next => next.Attempt == cut.Attempt with { Attempt = 2 }),
                    $"{cut.Attempt} was lost at {loss}, and did not go on within {Within}");
        }
    }

    private static bool HasFailed(SlotStatus slot) => slot.Outcome?.State == SlotState.Failed;

    private static bool Follows(SimProcess next, SimProcess cut) => next.StartedAt > cut.StartedAt
        && (next.Workflow.LoadPart?.Index, next.Attempt.Workflow)
            == (cut.Workflow.LoadPart?.Index, cut.Attempt.Workflow);

    /// <param name="all">Of one worker's share of one part, as they started.</param>
    private void GoesOn(WorkflowSpec workflow, List<SimProcess> all)
    {
        var reached = Duration.Zero;
        foreach (var (last, next) in all.Zip(all.Skip(1)))
        {
            reached = Duration.Longer(reached, PlaceOf(last) + (last.EndedAt - last.StartedAt));
            if (last.Attempt.Slot == next.Attempt.Slot || next.Workflow.LoadPart is null) continue;
            World.Coverage.Sometimes(Probe.PartMoved);
            // A worker's clock can be a little fast.
            Require(PlaceOf(next) <= (workflow.Resumes ? reached + (reached / 1000) : Duration.Zero),
                $"{next.Attempt} goes on at {PlaceOf(next)}; its part had only reached {reached}");
            if (!workflow.Resumes || workflow.WarmUp is not null) continue;

            // The ledger has the place where the lost slot began.
            var first = all.Find(one => one.Attempt.Slot == last.Attempt.Slot)!;
            var reported = (first.Attempt.Attempt == 1 ? PlaceOf(first) : Duration.Zero) + ReportedOf(first);
            Require(PlaceOf(next) >= reported,
                $"{next.Attempt} goes on at {PlaceOf(next)}; its part had reported {reported}");
        }

        Duration PlaceOf(SimProcess process) => workflow.Duration - process.Workflow.Duration;
    }

    /// <summary>How much of a workload the gates surely know: what it made before the first fault hit it. A
    /// gate that is hit may forget its reports.</summary>
    private Duration ReportedOf(SimProcess process)
    {
        if (IsHit(Harm.Outages, process.StartedAt, Scope.Gates)) return Duration.Zero;

        var hits = World.Faults.Hits
            .Between(Harm.Any, process.StartedAt, World.Now, Scope.WayTo(process.Host.Place.Datacenter))
            .ToList();
        // A gate keeps one report for all workers of a workflow. A new manager's lacks a worker lost before.
        var outages = hits.FindAll(one => one.Harm.HasFlag(Harm.Outages));
        var ofWorker = outages.Find(Scope.Node(process.Host).WithOuterPaths().IsHitBy);
        var ofManager = outages.FindLast(one => one.From.Exists(place => place.Role == NodeRole.Manager));
        if (process.Workflow.Part.Count > 1 && ofWorker?.At < ofManager?.At) return Duration.Zero;

        var hit = hits.Select(one => one.At).Append(process.EndedAt).Min();
        return Duration.Longer(hit - process.StartedAt - ReportsWithin, Duration.Zero);
    }
}

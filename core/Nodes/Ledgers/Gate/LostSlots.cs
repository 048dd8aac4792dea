using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Losses;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>What any leader needs to move a slot's part.</summary>
/// <param name="Bounds">A workflow without one has never run.</param>
/// <param name="Numbers">Its outcome if it had been lost at <paramref name="At"/>.</param>
[Encoded]
public sealed partial record SavedSlot(
    [Field(1, CountMax = JobLimits.WorkflowsMax)] IReadOnlyList<IterationBound> Bounds,
    [Field(2)] SlotOutcome? Numbers,
    [Field(3, Min = long.MinValue)] WallTime At);

/// <summary>Gives the part of a lost datacenter to a new slot. The lost slot stays with its numbers, so they
/// count under the datacenter that sent them.</summary>
internal static class LostSlots
{
    public static JobVerdict OnSlotSaved(JobCommand.SlotSaved saved, GroupEntry entry)
    {
        if (!RunningSlots.TryLocate(saved.Slot, entry, out var job, out var slot, out var fault))
            return fault;

        var known = slot.Saved ?? new SavedSlot([], null, entry.Stamp);
        known = known with { Bounds = IterationBound.Highest(known.Bounds.Concat(saved.Bounds)) };
        if (saved.Numbers is { } numbers) known = known with { Numbers = numbers, At = entry.Stamp };
        entry.Group.Put(job.With(slot with { Saved = known }, entry.Op));
        return JobVerdict.Applied;
    }

    public static JobVerdict OnSlotLost(JobCommand.SlotLost lost, GroupEntry entry)
    {
        if (!RunningSlots.TryLocate(lost.Slot, entry, out var job, out var slot, out var fault))
            return fault;
        if (FindObstacle(job, lost.Outcome, lost.IsForgotten) != MoveObstacle.None)
            return JobVerdict.Conflict;

        var rests = job.WorkflowsOf(slot).Select((order, index) => RestOf(slot, order, index, lost.Outcome));
        var next = LedgerSlot.Fresh(job.Slots.Count, entry.Stamp) with
        {
            Moved = new MovedPart(slot.Moved?.Part ?? slot.Slot, slot.Slot, [.. rests]),
            Refusals = lost.IsForgotten
                ? []
                : [new SlotRefusal(slot.Datacenter, "the datacenter was lost with this part")],
        };
        var left = slot.Ended(SlotStage.Lost, lost.Outcome, job, entry.Stamp);
        var retries = job.Retries.Take(slot.Slot, lost.IsHandedOver ? 0 : 1);
        job = job.With(left, entry.Op) with { Retries = retries };
        entry.Group.Put(job with { Slots = [.. job.Slots, next], ResumedAt = entry.Stamp });
        return JobVerdict.Applied;
    }

    /// <summary>The datacenter's own numbers replace its last report, unless they are fewer.</summary>
    public static JobVerdict OnReported(LedgerJob job, LedgerSlot slot, SlotOutcome late, GroupEntry entry)
    {
        var known = slot.Outcome;
        Invariant.Holds(known is not null);
        var workflows = job.Spec.Workflows;
        if (late.Workflows.Any(result => result.Workflow >= workflows.Count)) return JobVerdict.Conflict;
        // The first worker of a workflow carries the steps of all, so they stay together.
        var results =
            from first in workflows.Where(one => one.Part.Index == 0)
            let both = (Known: FindParts(known, first), Late: FindParts(late, first))
            from result in LostNumbers.KeepsKnownOverLate(both.Known, both.Late) ? both.Known : both.Late
            select result;
        var whole = known with { Workflows = [.. results], RetriesGranted = late.RetriesGranted };
        entry.Group.Put(job.With(slot.Ended(SlotStage.Reported, whole, job, entry.Stamp), entry.Op));
        return job.IsEnded ? JobVerdict.Late : JobVerdict.Applied;

        List<WorkflowResult> FindParts(SlotOutcome outcome, WorkflowSpec first) =>
            [.. outcome.Workflows.Where(result => workflows[result.Workflow].Name == first.Name)];
    }

    /// <summary>What keeps the part of a slot with these numbers from moving.</summary>
    public static MoveObstacle FindObstacle(LedgerJob job, SlotOutcome numbers, bool isForgotten = false) =>
        RetryOrMove.FindObstacle(
            job.Spec.Datacenters.MovesOnLoss || isForgotten,
            job.Retries.Left,
            slotsLeft: JobLimits.DatacentersMax - job.Slots.Count,
            numbers.Workflows.Select(result => result.Outcome.End));

    /// <param name="order">What the lost slot was to run.</param>
    private static MovedWorkflow RestOf(LedgerSlot lost, WorkflowSpec order, int index, SlotOutcome outcome)
    {
        var began = lost.Moved?.Workflows[index].Start ?? ResumePoint.Start;
        var result = outcome.Workflows.FirstOrDefault(one => one.Workflow == index);
        var stats = result?.Stats ?? AttemptStats.None;
        var reported = stats.Runs ?? 0;
        // A load that ended in order has told all that it used.
        var bound = result is { Earlier: [], Outcome.Stats.IsLast: true }
            ? null
            : lost.Saved?.Bounds.FirstOrDefault(one => one.Workflow == index);
        var runs = order.Kind == WorkflowKind.Http ? Math.Max(reported, bound?.Runs ?? 0) : 0;
        var done = order.Iterations is null ? 0 : Math.Max(reported, bound?.Iterations ?? 0);
        var reached = Duration.Shorter(ResumePoint.Reached(order, stats), order.Duration);
        var start = new ResumePoint(
            order.Resumes ? (began.Place ?? default) + Duration.FromMilliseconds(reached.Milliseconds) : null,
            Counted(began.FirstRun + runs), Counted(Math.Max(runs, done) - reported),
            Counted(began.Done + done));
        var isDone = order.IsDone || result?.Outcome.State == AttemptState.Completed;
        return new MovedWorkflow(start, isDone, Counted(stats.Requests));
    }

    private static long Counted(long count) => Math.Clamp(count, 0, JobLimits.CountMax);
}

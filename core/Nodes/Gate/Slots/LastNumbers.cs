using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Losses;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>The numbers that a lost slot keeps. For each workflow they come from the source that has most
/// requests, or else most time: the ledger, a report, or the datacenter's outcome. So none that a client has
/// seen is dropped.</summary>
internal static class LastNumbers
{
    public const string Reason = "the datacenter could no longer run its part";

    /// <summary>The newest report as an outcome, or else what the ledger has.</summary>
    public static SlotOutcome GetNewest(LedSlot slot) =>
        slot.Life.Workflows.Count == 0 && slot.Stored.Saved?.Numbers is { } saved
            ? saved
            : ToOutcome(slot, slot.Life.Workflows);

    /// <summary>Whether each workflow of a report has begun all its load.</summary>
    public static bool HasEndedLoad(LedgerJob job, LedgerSlot slot, IReadOnlyList<WorkflowProgress> report)
    {
        var orders = job.WorkflowsOf(slot);
        return report.All(told =>
        {
            var order = orders[told.Workflow];
            return told.Phase == WorkflowPhase.Ended
                || ResumePoint.Reached(order, told.Stats) >= order.Duration
                || (order.Iterations is { } all && told.Stats.Runs >= order.OwnOf(all));
        });
    }

    /// <summary>The outcome of a slot that is lost now.</summary>
    /// <param name="sinceSaved">The age of the ledger's numbers.</param>
    public static SlotOutcome EstimateAtLoss(LedSlot slot, Instant now, Duration sinceSaved)
    {
        var numbers = slot.Stored.Saved?.Numbers ?? ToOutcome(slot, []);
        if (slot.Stored.Saved is not null || slot.Life.Workflows.Count == 0)
            numbers = AddUnknown(slot, numbers, sinceSaved);
        if (slot.Life.Phase is not LifePhase.Running running) return numbers;
        foreach (var report in new[] { running.Fuller, running.Newest })
        {
            if (report is null || report.Workflows.Count == 0) continue;
            var reported = AddUnknown(slot, ToOutcome(slot, report.Workflows), now - report.At);
            numbers = Merge(slot.Job, numbers, reported);
        }

        return numbers;
    }

    /// <summary>The outcome of a slot that its datacenter has stopped.</summary>
    public static SlotOutcome MergeAtStop(LedgerJob job, SlotOutcome known, SlotOutcome told)
    {
        var results = told.Workflows.Select(result =>
            result.Outcome.Describe(job.Spec.Workflows[result.Workflow]).CountsAsLost
                ? result with { Outcome = result.Outcome with { State = AttemptState.Lost } }
                : result);
        var stopped = new SlotOutcome(SlotState.Cancelled, Reason, [.. results]);
        return Merge(job, known, stopped with { RetriesGranted = told.RetriesGranted });
    }

    // The first worker of a workflow carries the steps of all, so they stay together.
    private static SlotOutcome Merge(LedgerJob job, SlotOutcome older, SlotOutcome newer)
    {
        var workflows = job.Spec.Workflows;
        var results =
            from first in workflows.Where(one => one.Part.Index == 0)
            let both = (Older: FindParts(older, first.Name), Newer: FindParts(newer, first.Name))
            from result in LostNumbers.KeepsOlderAtLoss(both.Older, both.Newer) ? both.Older : both.Newer
            select result;
        return newer with { Workflows = [.. results] };

        List<WorkflowResult> FindParts(SlotOutcome outcome, string name) =>
            [.. outcome.Workflows.Where(result => workflows[result.Workflow].Name == name)];
    }

    /// <summary>All time since the numbers is unknown load, for each workflow that may have run.</summary>
    private static SlotOutcome AddUnknown(LedSlot slot, SlotOutcome numbers, Duration silence)
    {
        if (slot.Stored.Saved is null && slot.Job.Spec.Datacenters.MovesOnLoss) return numbers;

        var orders = slot.Job.WorkflowsOf(slot.Stored);
        var results = new List<WorkflowResult>();
        foreach (var (index, order) in orders.Index())
        {
            // Only a part that may move asks before each of its workflows starts.
            var mayHaveRun = slot.Stored.Saved?.Bounds.Any(bound => bound.Workflow == index)
                ?? order.DependsOn.All(earlier => GetRest(earlier) <= silence);
            if (order.IsDone || !mayHaveRun) continue;

            var result = numbers.Workflows.FirstOrDefault(one => one.Workflow == index)
                ?? ToResult(new WorkflowProgress(index, WorkflowPhase.Running, "", AttemptStats.None));
            var left = order.Duration - (order.Resumes ? ResumePoint.Reached(order, result.Stats) : default);
            var more = result.Outcome.State == AttemptState.Lost && order.MakesLoad
                ? Duration.Longer(Duration.Shorter(silence, left), Duration.Zero)
                : Duration.Zero;
            results.Add(
                result with { Outcome = result.Outcome with { Unknown = result.Outcome.Unknown + more } });
        }

        return numbers with { Workflows = results };

        Duration GetRest(int index) => numbers.Workflows.FirstOrDefault(one => one.Workflow == index) switch
        {
            null => orders[index].IsDone ? Duration.Zero : orders[index].Duration,
            { Outcome.State: AttemptState.Completed } => Duration.Zero,
            var told => orders[index].Duration - ResumePoint.Reached(orders[index], told.Stats),
        };
    }

    private static SlotOutcome ToOutcome(LedSlot slot, IReadOnlyList<WorkflowProgress> report)
    {
        var share = slot.Job.Retries.ShareOf(slot.Stored.Slot);
        var tried = report.Where(one => one.Attempt > 0).DistinctBy(one => one.Workflow);
        return new(SlotState.Cancelled, Reason, [.. tried.OrderBy(one => one.Workflow).Select(ToResult)])
        {
            RetriesGranted = Math.Min(share, report.Sum(one => one.RetriesGranted)),
        };
    }

    // A report has the sum of all attempts.
    private static WorkflowResult ToResult(WorkflowProgress told)
    {
        var isLost = told.Phase != WorkflowPhase.Ended || told.IsLost;
        var ownEnd = told.HasCompleted ? AttemptState.Completed : AttemptState.Failed;
        var state = isLost ? AttemptState.Lost : ownEnd;
        var reason = isLost ? Reason : told.Reason;
        var stats = told.Stats with { IsLast = false, Users = null };
        var outcome = new AttemptOutcome(state, reason, null, stats, default) { Unknown = told.Unknown };
        return new WorkflowResult(told.Workflow, Attempts: 1, told.Worker, outcome);
    }
}

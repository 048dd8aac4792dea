using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;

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

    /// <summary>The earlier report to keep. The last one is kept if the next knows less of a workflow.
    /// </summary>
    public static SlotReport? ChooseFuller(LifePhase.Running known, IReadOnlyList<WorkflowProgress> next)
    {
        var last = known.Newest?.Workflows ?? [];
        var kept = known.Fuller?.Workflows ?? [];
        var falls = last.Zip(next).Any(pair => Exceeds([pair.First.Stats], [pair.Second.Stats]));
        return falls && !Exceeds(kept.Select(one => one.Stats), last.Select(one => one.Stats))
            ? known.Newest
            : known.Fuller;
    }

    /// <summary>The outcome of a slot that is lost now.</summary>
    /// <param name="sinceSaved">The age of the ledger's numbers.</param>
    public static SlotOutcome EstimateAtLoss(LedSlot slot, Instant now, Duration sinceSaved)
    {
        var numbers = AddUnknown(slot, slot.Stored.Saved?.Numbers ?? ToOutcome(slot, []), sinceSaved);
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

    /// <summary>The outcome that comes after a part has moved. A datacenter that stood still has dropped the
    /// load of that time, but the next slot has made it. So that time and its drops do not count.</summary>
    public static SlotOutcome TrimLate(SlotOutcome known, SlotOutcome late)
    {
        return late with { Workflows = [.. late.Workflows.Select(WithoutDrops)] };

        WorkflowResult WithoutDrops(WorkflowResult result)
        {
            var before = known.Workflows.FirstOrDefault(one => one.Workflow == result.Workflow)?.Stats;
            var all = result.Stats;
            var last = result.Outcome.Stats;
            var drops = Math.Min(all.Dropped - (before?.Dropped ?? 0), last.Dropped);
            if (drops <= 0) return result;

            var time = Duration.Longer(
                Duration.Shorter(all.Ran - (before?.Ran ?? default), last.Ran), default);
            // A datacenter that was only cut off has sent most of its load, and keeps the time of that.
            var sent = Math.Clamp(CountSent(all) - CountSent(before), 0, CountSent(last));
            var idle = new Duration((long)((Int128)time.Nanoseconds * drops / (drops + sent)));
            last = last with { Dropped = last.Dropped - drops, Ran = last.Ran - idle };
            return result with { Outcome = result.Outcome with { Stats = last } };
        }

        // A drop is a whole iteration.
        static long CountSent(AttemptStats? stats) => stats?.Iterations?.Begun ?? stats?.Requests ?? 0;
    }

    // The first worker of a workflow carries the steps of all, so they stay together.
    private static SlotOutcome Merge(LedgerJob job, SlotOutcome older, SlotOutcome newer)
    {
        var workflows = job.Spec.Workflows;
        var results =
            from first in workflows.Where(one => one.Part.Index == 0)
            let both = (Older: FindParts(older, first.Name), Newer: FindParts(newer, first.Name))
            from result in IsFuller(both.Older, both.Newer) ? both.Older : both.Newer
            select result;
        return newer with { Workflows = [.. results] };

        List<WorkflowResult> FindParts(SlotOutcome outcome, string name) =>
            [.. outcome.Workflows.Where(result => workflows[result.Workflow].Name == name)];
    }

    // A load that has ended knows its own time.
    private static bool IsFuller(List<WorkflowResult> older, List<WorkflowResult> newer) =>
        newer.TrueForAll(part => part.Outcome.State == AttemptState.Lost)
            ? Exceeds(older.Select(part => part.Stats), newer.Select(part => part.Stats))
            : older.Sum(part => part.Stats.Requests) > newer.Sum(part => part.Stats.Requests);

    // A slow load can run for long without a request.
    private static bool Exceeds(IEnumerable<AttemptStats> some, IEnumerable<AttemptStats> others)
    {
        return Measure(some).CompareTo(Measure(others)) > 0;

        static (long Requests, long Milliseconds) Measure(IEnumerable<AttemptStats> parts) =>
            (parts.Sum(one => one.Requests), parts.Sum(one => one.Ran.Milliseconds));
    }

    /// <summary>All time since the numbers is unknown load, for each workflow that may have run.</summary>
    private static SlotOutcome AddUnknown(LedSlot slot, SlotOutcome numbers, Duration silence)
    {
        if (slot.Stored.Saved is not { } saved) return numbers;

        var results = new List<WorkflowResult>();
        foreach (var (index, order) in slot.Job.WorkflowsOf(slot.Stored).Index())
        {
            if (order.IsDone || saved.Bounds.All(bound => bound.Workflow != index)) continue;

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
        var ownEnd = CauseTexts.HasCompleted(told) ? AttemptState.Completed : AttemptState.Failed;
        var state = isLost ? AttemptState.Lost : ownEnd;
        var reason = isLost ? Reason : told.Reason;
        var stats = told.Stats with { IsLast = false, Users = null };
        var outcome = new AttemptOutcome(state, reason, null, stats, default) { Unknown = told.Unknown };
        return new WorkflowResult(told.Workflow, Attempts: 1, told.Worker, outcome);
    }
}

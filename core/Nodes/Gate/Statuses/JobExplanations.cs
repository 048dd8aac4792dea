using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Gate.Slots;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Statuses;

/// <summary>Explains what a job waits for, and why it went where it is.</summary>
internal sealed class JobExplanations(
    JobDeadlines deadlines,
    LiveStatuses statuses,
    DatacenterBoard board,
    DatacenterRouting routing)
{
    public JobExplanation Explain(LedgerJob job, Instant now)
    {
        var live = statuses.Collect(job, now);
        return new JobExplanation(
            statuses.GetStatus(job, live, now),
            job.Terms,
            job.Completion,
            job.IsEnded ? "" : DescribeCompletion(job, now),
            deadlines.GetWallEnd(job, now),
            [.. job.Slots.Select(slot => Explain(job, slot, live))])
        {
            // It is about the submission, so it stays true. Only this gate has it, and only for recent jobs.
            Routing = routing.Decisions.Find(job.Id) is { } decision ? DescribeRouting(decision, job) : [],
        };
    }

    private static IReadOnlyList<string> DescribeRouting(RoutingDecision decision, LedgerJob job) =>
    [
        .. RoutingExplanation.Lines(decision),
        .. new RoutingNotes(decision, [.. decision.Primaries]).DescribeLearning(withUnused: true)
            .Where(note => !job.Notes.Contains(note)).Select(note => note.ToLine()),
    ];

    private static SlotExplanation Explain(LedgerJob job, LedgerSlot slot, LiveFacts? live)
    {
        var known = live?.Slots[slot.Slot] ?? LiveSlot.Unknown;
        var told = known.Workflows;
        return new SlotExplanation(
            slot.Slot,
            slot.Epoch,
            job.Retries.ShareOf(slot.Slot),
            JobStatuses.CountRetries(job, slot, live),
            slot.Stage != SlotStage.Starting || (told.Count > 0 && known.LostContact is null),
            slot.Outcome is { } outcome
                ? [.. outcome.Workflows.SelectMany(ListGrants)]
                : [.. told.SelectMany(ListGrants)],
            slot.Refusals);
    }

    private static IEnumerable<RetryGrant> ListGrants(WorkflowResult result) => result.Earlier
        .Where(earlier => !earlier.IsHandedOver)
        .Select(earlier => new RetryGrant(result.Workflow, earlier.Attempt + 1, earlier.Reason));

    private static IEnumerable<RetryGrant> ListGrants(WorkflowProgress progress) => progress.RetryCauses
        .Select((cause, i) => new RetryGrant(
            progress.Workflow, Math.Max(i + 2, progress.RetryAttempts.ElementAtOrDefault(i)), cause));

    private string DescribeCompletion(LedgerJob job, Instant now)
    {
        var open = job.Slots.Where(slot => slot.Outcome is null)
            .Select(slot => slot.Datacenter.Length == 0 ? $"slot {slot.Slot}"
                : board.View(slot.Datacenter, now).IsFresh ? slot.Datacenter
                : $"{slot.Datacenter} (does not answer)");
        var waited = $"waiting for {string.Join(", ", open.Distinct())}";
        if (job.AwaitsAfter) return $"ends when its after steps are over; {job.Reason}";
        if (job is { AwaitsBefore: true, IsHeld: false })
            return job.IsCancelling
                ? $"being cancelled; {job.Reason}"
                : "its load starts when its before steps have succeeded; it fails if they fail";
        if (job.IsCancelling) return $"being cancelled; {waited}";
        if (job.IsHeld) return "held after a restore, until an operator resumes it or somebody cancels it";
        var (state, slots) = (job.BestEffort, job.Parts.Count());
        var all = slots == 1 ? "its datacenter has reported" : $"all {slots} datacenters have reported";
        var when = state switch
        {
            { Enabled: false } => $"ends when {all}, or at the deadline; it succeeds if all complete",
            { IsRejected: true } =>
                "will fail, because best effort does not forgive a load that ran and failed",
            _ when job.HasEnoughResults => "has enough results, and waits a moment for the other datacenters",
            _ when job.Spec.BestEffort is { WaitForAll: false } =>
                $"ends when {state.MinDcs} of {slots} datacenters have completed or no longer can, or at the "
                + "deadline",
            _ => $"ends when {all}, when fewer than {state.MinDcs} can complete, or at the deadline; it "
                + $"succeeds with {state.MinDcs} of {slots}",
        };
        if (job.Once?.After is not null) when += "; its after steps run before the end";
        return JobLimits.Clip(
            $"{when}; so far {state.Completed} completed and {state.Failed} failed; {waited}");
    }
}

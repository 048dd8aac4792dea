using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A retry of an http workflow makes only the load that the result does not have yet. A command
/// gets its whole duration again. The result tells the true time without load.</summary>
public sealed class LoadResumes() : Checker("load-resumes", CheckerViews.None)
{
    private static readonly Duration Rounding = Duration.FromMilliseconds(1);

    // A start takes a moment from the ledger to the workload.
    private static readonly Duration StartsWithin = Duration.FromSeconds(2);

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: { IsTerminal: true } job }) return;
        // Older managers start every load again.
        if (HasOlderBuild(FirstAsked(job.Spec.Name))) return;

        foreach (var slot in job.Slots)
            foreach (var result in slot.Outcome?.Workflows ?? [])
                if (result.Attempts > 1) Judge(job, slot, result);
    }

    private void JudgeGaps(SimProcess last, WorkflowResult result, IReadOnlyList<Duration> gaps)
    {
        var job = last.Attempt.Slot.Job;
        foreach (var (earlier, told) in result.Earlier.Zip(gaps))
        {
            if (!earlier.IsResumed || last.Workflow.WarmUp is not null) continue;
            // The first entry stands for all attempts up to its number.
            var from = earlier.Attempt == result.Earlier[0].Attempt ? 1 : earlier.Attempt;
            if (FindProcess(from) is not { } cut || FindProcess(earlier.Attempt + 1) is not { } next)
                continue;
            // The workers' times count only if they fit into the job's, which the gates stamp.
            var mayHideWait = (earlier.Stats.Began is null || HasGateClockJumped)
                && IsHit(Harm.Outages, cut.StartedAt, Scope.WayTo(cut.Host), next.StartedAt);
            if (Excuses(job, mayHideWait || MayStartLate(cut) || MayStartLate(next))) continue;

            // The numbers begin after the warm-up. A workload that hangs after its duration makes no load.
            var ran = earlier.Stats.Ran;
            if (ran > Duration.Zero) ran += cut.Workflow.WarmUp ?? Duration.Zero;
            var gap = next.StartedAt - cut.StartedAt - Duration.Shorter(ran, cut.Workflow.Duration);
            Require(told > gap - StartsWithin && told < gap + StartsWithin,
                $"{last.Attempt} tells a gap of {told} after attempt {earlier.Attempt}; it was {gap}");
        }

        SimProcess? FindProcess(int attempt) =>
            World.Processes.Of(last.Attempt with { Attempt = attempt }) is [var first, ..] ? first : null;
    }

    // Without numbers of the workers, the gap is measured between the managers' stamps of the two starts.
    private bool MayStartLate(SimProcess process) =>
        IsHitBesidesStop(Harm.Outages | Harm.WallClocks, process.StartedAt, process.Host, process.StartedAt);

    private void Judge(JobStatus job, SlotStatus slot, WorkflowResult result)
    {
        var last = World.Processes.Of(job.Id, slot.Datacenter).LastOrDefault(process =>
            process.Attempt is var key
            && (key.Slot.Slot, key.Workflow, key.Attempt) == (slot.Slot, result.Workflow, result.Attempts));
        if (last is null) return;
        var spec = job.WorkflowsOf(slot)[result.Workflow];
        JudgeGaps(last, result, RetryGaps.Measure(job, spec, result));
        var made = spec.Kind == WorkflowKind.Http && !spec.RestartsOnRetry
            ? result.Earlier.Aggregate(Duration.Zero, (sum, earlier) => sum + earlier.Stats.Ran)
            : Duration.Zero;
        // A warm-up is not repeated once a report came after it.
        if (made > Duration.Zero) made += spec.WarmUp ?? Duration.Zero;
        var left = Duration.Longer(spec.Duration - made, Duration.Zero);
        var surplus = last.Workflow.Duration - left;
        Require(surplus >= Duration.Zero && surplus <= Rounding * result.Attempts,
            $"{last.Attempt} is to run for {last.Workflow.Duration}; {left} of {spec.Duration} were left");
        if (spec is not { Iterations: { } all, RestartsOnRetry: false } || last.Machine is null) return;
        var (share, done) = (spec.OwnOf(all), result.Earlier.Sum(earlier => earlier.Stats.Runs ?? 0));
        var rest = spec.OwnOf(last.Workflow.Iterations!.Value);
        Require(rest == Math.Max(0, share - done),
            $"{last.Attempt} is to make {rest} runs; the result has {done} of {share} already");
    }
}

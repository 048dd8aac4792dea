using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Judges the numbers of a job, for its report and for lists of jobs alike.</summary>
/// <param name="Thresholds">In the job's order, then <see cref="ThresholdVerdict.NoSuccess"/> if the job
/// completed and no request succeeded.</param>
/// <param name="Missing">Empty unless the job completed.</param>
internal sealed record JobJudgement(
    IReadOnlyList<ThresholdVerdict> Thresholds, IReadOnlyList<MissingLoad> Missing, JobConclusion? Conclusion)
{
    /// <remarks>A job that was stored before its load counted keeps the conclusion that it had.</remarks>
    public static JobJudgement Of(JobStatus job, List<SlotWorkflow> runs)
    {
        var (spec, state) = (job.Spec, job.State);
        List<ThresholdVerdict> verdicts =
            [.. spec.Thresholds.Select(threshold => ThresholdVerdict.Of(threshold, job, runs))];
        var isCompleted = state == JobState.Completed;
        // Data format 1 does not say which latencies were timeouts, so all count as successes.
        if (isCompleted && spec.Workflows.Any(workflow => workflow.MakesLoad) && !NeedsNoRequests(spec, runs)
            && !runs.Any(run => run.Counts && (run.Stats.Succeeded.Count > 0 || run.Stats.Digest.Count > 0)))
            verdicts.Add(ThresholdVerdict.NoSuccess);
        var missing =
            isCompleted ? MissingLoad.In(job, runs.Where(run => run.IsInCompletedSlot), verdicts) : [];
        var findings = new JobFindings(
            state,
            job.IsAborted,
            IsJudged: spec.Thresholds.Count > 0 && job.MaxMissingLoad is not null,
            IsCrossed: verdicts.Exists(verdict => verdict.IsCrossed),
            LacksLoad: missing.Exists(one => !one.IsTolerated));
        if (findings is { Conclusion: JobConclusion.Passed, IsJudged: true })
        {
            Invariant.Holds(verdicts.Count == spec.Thresholds.Count);
            Invariant.Holds(verdicts.TrueForAll(verdict => verdict.MeasuredMillionths is not null));
            // All that the gates know was judged.
            Invariant.Holds(job.Rules < VerdictRules.Counts || runs.TrueForAll(run => run.Counts));
        }
        return new JobJudgement(verdicts, missing, findings.Conclusion);
    }

    // One script without requests must not excuse a workflow whose requests all failed.
    private static bool NeedsNoRequests(JobSpec spec, List<SlotWorkflow> runs) =>
        !runs.Exists(run => run.Counts && run.Stats.Requests > 0)
        && spec.Workflows.Where(workflow => workflow.MakesLoad).All(workflow => runs.Exists(run =>
            run.Counts && run.Workflow == workflow.Name && run.Stats.WorksWithoutRequests));
}

using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Judges the errors of one datacenter, as if the job had run nowhere else.</summary>
public static class PartErrors
{
    /// <summary>Whether they cross one of the job's limits on errors, its own or a default one.</summary>
    public static bool CrossLimit(JobSpec spec, string datacenter, SlotOutcome outcome)
    {
        var job = new JobStatus(default, spec, JobState.Running, "", 0, default, null, []);
        List<SlotWorkflow> runs =
        [
            .. outcome.Workflows.Select(
                result =>
                    SlotWorkflow.Of(datacenter, outcome.State, spec.Workflows[result.Workflow], result)),
        ];
        List<ThresholdVerdict> own =
        [
            .. from threshold in spec.Thresholds
               where threshold.WantsLess
               where threshold.LimitsErrors || threshold.Metric == ThresholdMetric.IterationErrorRate
               let verdict = ThresholdVerdict.Of(threshold, job, runs)
               where verdict.MeasuredMillionths is not null
               select verdict,
        ];
        return own.Concat(DefaultThresholds.Judge(job, runs, own)).Any(verdict => verdict.IsCrossed);
    }
}

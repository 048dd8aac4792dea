namespace Hyperscale.Det.Jobs;

/// <summary>The threshold that a job gets in a test. A job can pass with errors, and with load missing if it
/// has no threshold at all. Its result says so, but nobody reads the output of a green test.</summary>
public static class DefaultErrorLimit
{
    public const string Condition = "errorRate < 0.01";

    /// <summary>A threshold on one step or workflow does not replace it, because the others would then have
    /// no limit.</summary>
    public static bool AppliesTo(JobSpec job) =>
        job.Workflows.Any(one => one is { IsOnce: false, MakesLoad: true })
        && !job.Thresholds.Any(one =>
            one is { Metric: ThresholdMetric.ErrorRate, Workflow: null, Step: null });
}

namespace Hyperscale.Det.Jobs;

/// <summary>The limits that every job gets. CI reads only the exit code, so a broken run must not pass for
/// lack of a threshold.</summary>
public static class DefaultLimits
{
    public const int ErrorRateMillionths = 10_000;

    private const string ErrorRateText = "errorRate < 0.01";

    /// <summary>The job's thresholds, and the default one unless they replace it for the whole job.</summary>
    public static IEnumerable<string> DescribeThresholds(JobSpec job)
    {
        var own = job.Thresholds.Select(threshold => threshold.Described);
        var isReplaced = job.Thresholds.Any(threshold =>
            threshold is { LimitsErrors: true, Workflow: null, Step: null, Stage: null });
        return isReplaced ? own : own.Append(ErrorRateText);
    }

    /// <summary>The job as a gate stores it.</summary>
    public static JobSpec AddTo(JobSpec job) => job with { DefaultErrorRate = ErrorRateMillionths };
}

namespace Hyperscale.Det.Jobs;

/// <summary>The limits that every job gets. CI reads only the exit code, so a broken run must not pass for
/// lack of a threshold.</summary>
public static class DefaultLimits
{
    public const int ErrorRateMillionths = 10_000;

    /// <summary>The job as a gate stores it.</summary>
    public static JobSpec AddTo(JobSpec job) => job with { DefaultErrorRate = ErrorRateMillionths };
}

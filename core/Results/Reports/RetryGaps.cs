using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports;

/// <summary>Measures how long the load paused between the attempts of a workflow.</summary>
/// <remarks>The manager's <see cref="EarlierAttempt.Gap"/> lacks the time that a worker waits for files or
/// for a gate. So the workers' clocks count, unless they tell nothing or something impossible.</remarks>
public static class RetryGaps
{
    /// <summary>One gap for each earlier attempt.</summary>
    public static IReadOnlyList<Duration> Measure(JobStatus job, WorkflowResult result)
    {
        if (result.Earlier.Count == 0) return [];
        var idleMax = job.Ended - job.Submitted - result.Stats.Ran;
        var later = result.Earlier.Skip(1).Select(one => one.Stats).Append(result.Outcome.Stats);
        return [.. result.Earlier.Zip(later, Between)];

        Duration Between(EarlierAttempt earlier, AttemptStats next)
        {
            var gap = next.Began - earlier.Stats.Began - earlier.Stats.Ran;
            return earlier.IsResumed && gap >= Duration.Zero && gap <= idleMax ? gap.Value : earlier.Gap;
        }
    }
}

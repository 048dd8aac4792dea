using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs;

/// <summary>How long a job may run. Waiting for cores does not count.</summary>
public static class JobDeadline
{
    private const long DurationMax = JobLimits.DurationSecondsMax * 1_000_000_000;

    // So the largest job fits 64 bits: 256 workflows of a year, each after a pause of 30 days.
    private const long AllAttemptsMax = DurationMax * 12;

    /// <summary>The best-effort deadline, or else the critical path with all retries plus
    /// <paramref name="allowance"/>.</summary>
    public static Duration Of(JobSpec spec, JobTerms terms, Duration allowance) =>
        terms.Deadline ?? CriticalPath(spec.Workflows, terms.RetryBudgetPerWorkflow) + allowance;

    /// <summary>The default best-effort deadline: 1.5 times the critical path, plus a minute.</summary>
    public static Duration OfBestEffort(IReadOnlyList<WorkflowSpec> workflows) =>
        (CriticalPath(workflows) / 2 * 3) + Duration.FromMinutes(1);

    /// <summary>A warning for a deadline that is too short for all workflows; null if it is long
    /// enough.</summary>
    public static string? Warning(IReadOnlyList<WorkflowSpec> workflows, Duration deadline)
    {
        var path = CriticalPath(workflows);
        return deadline >= path ? null
            : $"is {deadline}; the workflows may take {path} with their timeouts, so some may be cut off";
    }

    /// <summary>The longest chain of dependent workflows, with timeouts and <paramref name="retries"/>
    /// retries of each.</summary>
    public static Duration CriticalPath(IReadOnlyList<WorkflowSpec> workflows, int retries = 0)
    {
        var backoff = RetryBackoff.Sum(retries);
        return JobShape.EndsOf(workflows, LengthOf).Aggregate(Duration.Zero, Duration.Longer);

        Duration LengthOf(WorkflowSpec workflow)
        {
            var allAttempts = (Clamped(workflow.Duration) + Clamped(workflow.Overtime)) * (1 + retries);
            return Duration.Shorter(allAttempts, new Duration(AllAttemptsMax)) + backoff;
        }
    }

    private static Duration Clamped(Duration duration) =>
        new(Math.Clamp(duration.Nanoseconds, 0, DurationMax));
}

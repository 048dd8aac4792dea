using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results;

public sealed partial record AttemptStats
{
    /// <summary>Whether <see cref="Succeeded"/> has only successes. Data format 1 kept the latencies of
    /// successes and timeouts together.</summary>
    internal bool HasLatenciesApart => Succeeded.Count <= Requests - Errors;

    // Data format 1 has a digest instead of the histograms. It is read, and never written.
    [Field(7, Name = "latency")]
    internal LatencyDigest Digest
    {
        get => LatencyDigest.Empty;
        init
        {
            if (value.Count > 0) Succeeded = LatencyHistogram.Of(value);
        }
    }
}

public sealed partial record JobStatus
{
    /// <summary>Whether missing load can make it inconclusive. Before data format 21, that needed a
    /// threshold, and before format 9 it never could.</summary>
    internal bool JudgesMissingLoad =>
        MaxMissingLoad is not null && (Spec.DefaultErrorRate is not null || Spec.Thresholds.Count > 0);
}

public sealed partial record ResumePoint
{
    /// <summary>The point after attempts that were stored without one: each may have used all its numbers.
    /// </summary>
    public static ResumePoint AfterUnknown(WorkflowSpec workflow, int attempts)
    {
        // Those releases retried a workflow with unique rows only if it never ran.
        if (!workflow.HasUniqueValues || workflow.UniqueRows is not null) return Start;
        var all = (Int128)IterationCeiling.After(workflow, workflow.Duration) * attempts;
        return new ResumePoint(null, (long)Int128.Min(all, JobLimits.CountMax));
    }
}

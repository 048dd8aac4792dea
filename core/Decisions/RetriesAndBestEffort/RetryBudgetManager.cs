using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>What to do after an attempt failed or was lost.</summary>
public enum RetryDecision : byte
{
    Granted,

    /// <summary>The job has no retries.</summary>
    NoRetries,

    /// <summary>The job's budget is used up.</summary>
    JobExhausted,

    /// <summary>The workflow's retries are used up.</summary>
    WorkflowExhausted,

    /// <summary>Only the gates know how many retries the other datacenters have used.</summary>
    UpToGates,
}

/// <summary>What a datacenter decides about retries by itself. The gates decide the rest:
/// <c>LedgerJob.DecideRetry</c>.</summary>
/// <remarks>The first attempt is free, and so is one after a handover. Every other one needs a grant. Waiting
/// for a core is not an attempt.</remarks>
public static class RetryBudgetManager
{
    public static readonly Duration BackoffMin = Duration.FromSeconds(1);
    public static readonly Duration BackoffMax = new(BackoffNanosecondsMax);

    public const long BackoffNanosecondsMax = 60_000_000_000;

    /// <summary>The datacenter's own decision about a workflow's next retry.</summary>
    public static RetryDecision Decide(RetryBudgetState state, int workflow)
    {
        if (state.Share == RetryShare.None) return RetryDecision.NoRetries;
        if (state.Consumed >= state.Share.Total) return RetryDecision.JobExhausted;
        if (state.ConsumedByWorkflow[workflow] >= state.Share.PerWorkflow)
            return RetryDecision.WorkflowExhausted;
        Invariant.Holds(state.Left >= 0);
        return state.Left == 0 ? RetryDecision.UpToGates : RetryDecision.Granted;
    }

    /// <summary>The reason's name in metrics; empty if the retry is not denied.</summary>
    public static string NameOf(RetryDecision decision) => decision switch
    {
        RetryDecision.JobExhausted => "job_budget_exhausted",
        RetryDecision.WorkflowExhausted => "workflow_budget_exhausted",
        RetryDecision.Granted or RetryDecision.UpToGates or RetryDecision.NoRetries => "",
        _ => throw new UnreachableException($"unhandled {decision}"),
    };

    /// <summary>The wait after <paramref name="attempts"/> attempts: a random time up to a limit, which
    /// starts at 1 s and doubles up to 60 s.</summary>
    public static Duration Backoff(int attempts, Rng rng) =>
        new(rng.Between(0, BackoffCeiling(attempts).Nanoseconds));

    public static Duration BackoffCeiling(int attempts)
    {
        var ceiling = BackoffMin * (1L << Math.Clamp(attempts - 1, 0, 6));
        return ceiling < BackoffMax ? ceiling : BackoffMax;
    }

    /// <summary>The longest total wait for this many retries.</summary>
    public static Duration BackoffSum(int retries) => Enumerable.Range(1, retries)
        .Aggregate(Duration.Zero, (sum, attempts) => sum + BackoffCeiling(attempts));
}

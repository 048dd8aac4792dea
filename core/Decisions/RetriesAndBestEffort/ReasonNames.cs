using System.Diagnostics;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>The names of reasons in metrics, answers and entries.</summary>
public static class ReasonNames
{
    /// <summary>Empty unless a budget is used up.</summary>
    public static string Of(RetryDecision decision) => decision switch
    {
        RetryDecision.JobExhausted => "job_budget_exhausted",
        RetryDecision.WorkflowExhausted => "workflow_budget_exhausted",
        RetryDecision.Granted or RetryDecision.UpToGates or RetryDecision.NoRetries => "",
        _ => throw new UnreachableException($"unhandled {decision}"),
    };

    public static string Of(CompletionReason reason) => reason switch
    {
        CompletionReason.Waiting => "waiting",
        CompletionReason.AllDcsReported => "all_dcs_reported",
        CompletionReason.MinDcsReached => "min_dcs_reached",
        CompletionReason.MinDcsUnreachable => "min_dcs_unreachable",
        CompletionReason.DeadlineExpired => "deadline_expired",
        _ => throw new UnreachableException($"unhandled {reason}"),
    };
}

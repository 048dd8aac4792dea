using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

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

/// <summary>The retry budget that a datacenter gets with a slot.</summary>
/// <param name="Total">The most retries of the job, over all its datacenters.</param>
/// <param name="PerWorkflow">The most retries of one workflow, over all its datacenters.</param>
/// <param name="Share">Retries that the gates gave the slot, including used ones.</param>
[Encoded]
public sealed partial record RetryShare(
    [Field(1, Name = "retryBudget", Max = RetryBudgetConfig.CeilingMax)] int Total,
    [Field(2, Name = "retryBudgetPerWorkflow", Max = RetryBudgetConfig.CeilingMax)] int PerWorkflow,
    [Field(3, Max = RetryBudgetConfig.CeilingMax)] int Share)
{
    /// <summary>No retries.</summary>
    public static readonly RetryShare None = new(0, 0, 0);

    private void AfterRead(ref FieldReader reader)
    {
        if (Share > Total) reader.Fail($"share is {Share}; at most {Total}, the whole budget, is allowed");
    }
}

/// <summary>How many retries a slot has used. It is part of the datacenter's ledger, so only committed
/// entries change it.</summary>
/// <remarks>The first attempt is free, and so is one after a handover. Every other one needs a grant. Waiting
/// for a core is not an attempt.</remarks>
/// <param name="ConsumedByWorkflow">Granted retries of each workflow, in the job's order.</param>
public sealed record RetryBudgetState(JobId Job, RetryShare Share, IReadOnlyList<int> ConsumedByWorkflow)
{
    public int Consumed => ConsumedByWorkflow.Sum();

    /// <summary>Retries that need no question to the gates.</summary>
    public int Left => Share.Share - Consumed;

    public static RetryBudgetState Of(JobId job, RetryShare share, int workflows) =>
        new(job, share, new int[workflows]);

    /// <summary>What the datacenter can decide by itself about a workflow's next retry.</summary>
    public RetryDecision Decide(int workflow)
    {
        if (Share == RetryShare.None) return RetryDecision.NoRetries;
        if (Consumed >= Share.Total) return RetryDecision.JobExhausted;
        if (ConsumedByWorkflow[workflow] >= Share.PerWorkflow) return RetryDecision.WorkflowExhausted;
        Invariant.Holds(Left >= 0);
        return Left == 0 ? RetryDecision.UpToGates : RetryDecision.Granted;
    }

    /// <summary>Whether a failed workflow waits for a retry. Otherwise it ends at once.</summary>
    public bool MayRetry(int workflow) => MayGrant(workflow, isCounted: true);

    /// <param name="isCounted">Whether the gates have counted the retry.</param>
    public bool MayGrant(int workflow, bool isCounted) => Decide(workflow) is var decision
        && (decision == RetryDecision.Granted || (decision == RetryDecision.UpToGates && isCounted));

    /// <summary>Takes a larger share, as the gates of data formats 1 and 2 gave it.</summary>
    /// <param name="isFinal">Whether the slot gets no more.</param>
    public RetryBudgetState Raise(int share, bool isFinal)
    {
        share = Math.Clamp(share, Share.Share, Share.Total);
        return this with { Share = Share with { Share = share, Total = isFinal ? share : Share.Total } };
    }

    /// <summary>Uses one more retry: one that is left, or a new one from the gates.</summary>
    public RetryBudgetState Grant(int workflow) => this with
    {
        Share = Share with { Share = Math.Max(Share.Share, Consumed + 1) },
        ConsumedByWorkflow = [.. ConsumedByWorkflow.Select((used, i) => i == workflow ? used + 1 : used)],
    };

    public void CheckInvariants()
    {
        Invariant.Holds(Consumed <= Share.Share);
        Invariant.Holds(Share.Share <= Share.Total);
        Invariant.Holds(ConsumedByWorkflow.All(used => used >= 0 && used <= Share.PerWorkflow));
    }
}

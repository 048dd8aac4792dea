using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

/// <summary>The retry budget that a datacenter gets with a slot.</summary>
/// <param name="Total">The most retries of the job, over all its datacenters.</param>
/// <param name="PerWorkflow">The most retries of one workflow, over all its datacenters.</param>
/// <param name="Share">Retries that the gates gave the slot, including used ones.</param>
[Encoded]
public sealed partial record RetryShare(
    [Field(1, Name = "retryBudget", Max = RetryBudgetConfig.CeilingMax)] int Total,
    [Field(2, Name = "retryBudgetPerWorkflow", Max = RetryBudgetConfig.PerWorkflowCeilingMax)]
    int PerWorkflow,
    [Field(3, Max = RetryBudgetConfig.CeilingMax)] int Share)
{
    /// <summary>No retries.</summary>
    public static readonly RetryShare None = new(0, 0, 0);

    private void AfterRead(ref FieldReader reader)
    {
        if (Share > Total) reader.Fail($"share is {Share}; at most {Total}, the whole budget, is allowed");
    }
}

/// <summary>How many retries a slot has used.</summary>
/// <remarks>Only committed entries change it.</remarks>
/// <param name="ConsumedByWorkflow">Granted retries of each workflow, in the job's order.</param>
public sealed record RetryBudgetState(JobId Job, RetryShare Share, IReadOnlyList<int> ConsumedByWorkflow)
{
    public int Consumed => ConsumedByWorkflow.Sum();

    /// <summary>Retries that need no question to the gates.</summary>
    public int Left => Share.Share - Consumed;

    public static RetryBudgetState Of(JobId job, RetryShare share, int workflows) =>
        new(job, share, new int[workflows]);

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

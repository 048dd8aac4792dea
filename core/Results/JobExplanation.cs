using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>Explains a job: what its slots wait for, when it completes, and how it used its retry
/// budget.</summary>
/// <param name="Completion">Why it completed; <see cref="CompletionReason.Waiting"/> if it has not, or ended
/// in another way.</param>
/// <param name="CompletesWhen">What it waits for, as text; empty after its end.</param>
/// <param name="Deadline">When it ends at the latest.</param>
/// <param name="Slots">Details of each slot.</param>
public sealed record JobExplanation(
    [Field(1)] JobStatus Status,
    [Field(2)] JobTerms Terms,
    [Field(3)] CompletionReason Completion,
    [Field(4, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string CompletesWhen,
    [Field(5, Max = JobLimits.WallTimeMax)] WallTime Deadline,
    [Field(6, CountMax = JobLimits.DatacentersMax)] IReadOnlyList<SlotExplanation> Slots)
{
    /// <summary>How its datacenters were chosen, as text; empty if this gate does not know.</summary>
    [Field(7, CountMax = JobLimits.RoutingLinesMax, Max = JobLimits.ReasonLengthMax, IsClipped = true)]
    public IReadOnlyList<string> Routing { get; init; } = [];

    /// <summary>Retries that no slot has used.</summary>
    public int RetryReserve => Terms.RetryBudget - Slots.Sum(slot => slot.RetryShare);

    /// <summary>Retries granted in all slots, as far as known.</summary>
    public int RetriesGranted => Slots.Sum(slot => slot.RetriesGranted);

    /// <summary>Retries that silent datacenters may have granted in addition.</summary>
    public int RetriesUnheard =>
        Slots.Where(slot => !slot.IsHeard).Sum(slot => slot.RetryShare - slot.RetriesGranted);
}

/// <param name="Epoch">How often the slot was assigned to a datacenter.</param>
/// <param name="RetryShare">Retries counted for the slot, including used ones.</param>
/// <param name="RetriesGranted">Retries of the committed result, or else those that the gates have
/// granted.</param>
/// <param name="IsHeard">Whether these numbers are complete: the slot has ended or not started, or its
/// datacenter answers.</param>
/// <param name="Grants">Retries with a known cause, by workflow and attempt.</param>
/// <param name="Refusals">Datacenters that refused the slot, newest last; at most
/// <see cref="JobLimits.RefusalsToldMax"/> are sent.</param>
[Encoded]
public sealed partial record SlotExplanation(
    [Field(1, Max = JobLimits.DatacentersMax - 1)] int Slot,
    [Field(2, Max = JobLimits.EpochMax)] int Epoch,
    [Field(3, Max = JobLimits.RetryBudgetMax)] int RetryShare,
    [Field(6, Max = JobLimits.RetryBudgetMax)] int RetriesGranted,
    [Field(7)] bool IsHeard,
    [Field(4, CountMax = JobLimits.RetryBudgetMax, After = 7)] IReadOnlyList<RetryGrant> Grants,
    [Field(5, CountMax = JobLimits.RefusalsToldMax, After = 7)] IReadOnlyList<SlotRefusal> Refusals)
{
    private void AfterRead(ref FieldReader reader)
    {
        if (RetriesGranted > RetryShare)
            reader.Fail($"granted is {RetriesGranted}; at most {RetryShare}, the share, is allowed");
    }
}

/// <param name="Attempt">The granted attempt; 2 or more.</param>
/// <param name="Cause">How the last attempt ended.</param>
[Encoded]
public sealed partial record RetryGrant(
    [Field(1, Max = JobLimits.WorkflowsMax - 1)] int Workflow,
    [Field(2, Min = 2, Max = JobLimits.AttemptMax)] int Attempt,
    [Field(3, Max = EarlierAttempt.ReasonLengthMax, IsClipped = true)] string Cause);

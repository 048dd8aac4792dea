using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Reliability;

namespace Hyperscale.Det.Results;

/// <summary>Explains a job: what its slots wait for, when it completes, and how it used its retry
/// budget.</summary>
/// <param name="Completion">Why it completed; <see cref="CompletionReason.Waiting"/> if it has not, or ended
/// in another way.</param>
/// <param name="CompletesWhen">What it waits for, as text; empty after its end.</param>
/// <param name="Deadline">When it ends at the latest.</param>
/// <param name="Slots">Details of each slot.</param>
public sealed record JobExplanation(
    JobStatus Status,
    JobTerms Terms,
    CompletionReason Completion,
    string CompletesWhen,
    WallTime Deadline,
    IReadOnlyList<SlotExplanation> Slots)
{
    /// <summary>How its datacenters were chosen, as text; empty if this gate does not know.</summary>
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
/// <param name="RetriesGranted">Used retries, from the committed result or the datacenter's last
/// report.</param>
/// <param name="IsHeard">Whether these numbers are complete: the slot has ended or not started, or its
/// datacenter answers.</param>
/// <param name="Grants">Retries with a known cause, by workflow and attempt.</param>
/// <param name="Refusals">Datacenters that refused the slot, newest last; at most
/// <see cref="JobLimits.RefusalsToldMax"/> are sent.</param>
public sealed record SlotExplanation(
    int Slot,
    int Epoch,
    int RetryShare,
    int RetriesGranted,
    bool IsHeard,
    IReadOnlyList<RetryGrant> Grants,
    IReadOnlyList<SlotRefusal> Refusals);

/// <param name="Attempt">The granted attempt; 2 or more.</param>
/// <param name="Cause">How the last attempt ended.</param>
public sealed record RetryGrant(int Workflow, int Attempt, string Cause);

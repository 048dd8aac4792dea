using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>A gate's work on a job. It can be lost and rebuilt from the ledger.</summary>
[Fingerprinted]
internal sealed partial class JobWork
{
    [NotInFingerprint("follows from the job's workflows")]
    private JobShape? _shape;
    [NotInFingerprint("follows from the job's workflows")]
    private JobNeeds? _needs;

    public IReadOnlyList<SlotWork> Slots { get; private set; } = [];

    /// <summary>What it needs of a datacenter; null unless a slot of it has waited for cores.</summary>
    [field: NotInFingerprint("follows from the job")]
    public WaitingJob? Waiting { get; set; }

    /// <summary>How long it may run; null until it is computed.</summary>
    [field: NotInFingerprint("follows from the job")]
    public Duration? Term { get; set; }

    /// <summary>Until when to tell datacenters that the job has ended.</summary>
    public Instant? WithdrawUntil { get; set; }

    /// <summary>A cancellation is proposed and not committed.</summary>
    public bool IsCancelProposed { get; set; }

    /// <summary>The job that was asked to be cancelled: this one, or the one whose steps it runs.</summary>
    public JobId CancelledJob { get; set; }

    /// <summary>When to look again whether its thresholds can still hold.</summary>
    public Instant JudgeAfter { get; set; }

    /// <summary>An entry that ends the job without a datacenter is proposed and not committed.</summary>
    public bool IsUnplaceableProposed { get; set; }

    /// <summary>The end of its hold is proposed and not committed.</summary>
    public bool IsResumeProposed { get; set; }

    /// <summary>Counts visible changes that are not in the ledger.</summary>
    public long Changes { get; set; }

    /// <summary>Callers that wait for the cancellation to be committed.</summary>
    public List<Caller> CancelCallers { get; } = [];

    /// <summary>How many of these entries are proposed and not committed.</summary>
    public int Proposed => Slots.Count(slot => slot.Proposed != SlotProposal.None)
        + (IsCancelProposed ? 1 : 0) + (IsUnplaceableProposed ? 1 : 0) + (IsResumeProposed ? 1 : 0);

    /// <summary>Takes the slots and their phases from the ledger.</summary>
    public void Follow(LedgerJob job)
    {
        if (Slots.Count < job.Slots.Count)
            Slots = job.Slots.Select(slot => Slots.ElementAtOrDefault(slot.Slot) ?? new SlotWork()).ToArray();
        foreach (var slot in job.Slots) Slots[slot.Slot].Follow(slot);
    }

    /// <inheritdoc cref="ShapeOf"/>
    public JobNeeds NeedsOf(JobSpec spec) => _needs ??= new JobNeeds(spec.Workflows);

    /// <summary>Computed once, because a job's workflows never change.</summary>
    public JobShape ShapeOf(JobSpec spec) => _shape ??= JobShape.Of(spec.Workflows);

    /// <summary>Datacenters that the job's other slots have or are about to have.</summary>
    public SortedKeys<string> UsedByOthers(LedgerJob job, int slot)
    {
        var used = new SortedKeys<string>();
        foreach (var other in job.RivalsOf(job.Slots[slot]))
        {
            if (other.Slot == slot) continue;
            used.Add(SlotPlacement.HomeOf(job, other) ?? other.Datacenter);
            used.Add(Slots[other.Slot].ProposedDatacenter);
        }

        return used;
    }
}

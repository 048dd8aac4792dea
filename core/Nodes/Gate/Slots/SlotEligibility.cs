using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Makes the list of <see cref="EligibleDatacenters"/> for a new job or for a slot.</summary>
internal sealed class SlotEligibility(
    JobLedger jobs, JobWorks works, DatacenterBoard board, DatacenterRouting routing)
{
    /// <summary>The only datacenter for a slot whose share names one; else null.</summary>
    public static string? FindHome(LedgerJob job, LedgerSlot slot) =>
        job.Spec.Datacenters.Shares.ElementAtOrDefault(slot.Slot)?.Datacenter;

    /// <inheritdoc cref="WorkerFit.FindFault"/>
    public JobFault? FindSizeFault(JobSpec spec, int minDcs, Instant now) =>
        WorkerFit.FindFault(spec, minDcs, board.Views(now));

    /// <summary>For all slots of a job that gets its datacenters only after its <c>before</c> steps.
    /// </summary>
    public EligibleDatacenters ListForJob(LedgerJob job, Instant now) =>
        List(GetRequest(job, job.Spec.Datacenters), taken: [], refusals: [], now);

    /// <summary>For a slot that has no datacenter, or may stay in its own.</summary>
    public EligibleDatacenters ListForSlot(LedSlot slot, Instant now)
    {
        // A datacenter that has the slot now no longer refuses it.
        var refusals = slot.Stored.Refusals.Where(refusal => refusal.Datacenter != slot.Datacenter).ToList();
        return List(GetRequest(slot, now), ListTaken(slot), refusals, now);
    }

    /// <summary>Equal for slots that get the same list from <see cref="ListForSlot"/>.</summary>
    public ulong Identify(LedSlot slot, Instant now)
    {
        var needs = works.GetOrAdd(slot.Job).GetDemand(slot.Job).Needs;
        var kind = default(Fingerprint);
        GetRequest(slot, now).AddTo(ref kind);
        kind.Add(needs.Shape);
        kind.Add(needs.Length.Nanoseconds);
        foreach (var name in ListTaken(slot).Append(slot.Datacenter)) kind.Add(name);
        foreach (var refusal in slot.Stored.Refusals) kind.Add($"refused {refusal.Datacenter}");
        return kind.Value;
    }

    /// <summary>For a slot that must leave its datacenter.</summary>
    /// <param name="forgetsRefusals">Whether the slot's refusals are too old to count.</param>
    public EligibleDatacenters ListForFallback(LedSlot slot, bool forgetsRefusals, Instant now)
    {
        List<string> taken = [.. ListTaken(slot), slot.Datacenter];
        var refusals = forgetsRefusals ? [] : slot.Stored.Refusals;
        return List(GetRequest(slot, now), taken, refusals, now);
    }

    /// <summary>Whether the part of a running slot would get its cores at once if it moved.</summary>
    public bool HasRoomElsewhere(LedSlot slot, Instant now)
    {
        var job = slot.Job;
        var demand = works.GetOrAdd(job).GetDemand(job) with { Datacenters = job.Spec.Datacenters.AnyOne() };
        return List(GetRequest(job, demand.Datacenters), taken: [slot.Datacenter], refusals: [], now).ForMoves
            .Any(there => board.Rooms(now).Any(room => room.Name == there.Name && room.Fits(demand, now)));
    }

    /// <summary>Whether the job runs the <c>before</c> steps of another one.</summary>
    public static bool RunsBefore(LedgerJob job) => job.Parent is not null && !job.Spec.Workflows[0].IsAfter;

    /// <summary>The slot goes to this datacenter. Only a load can be the trial of a finding.</summary>
    public void OnChosen(LedSlot slot, string datacenter, Turn turn)
    {
        if (slot.Job.Parent is null && routing.HasFindings)
            routing.OnChosen(GetRequest(slot, turn.Now), datacenter, turn);
    }

    /// <summary>What the router must know for this slot. Steps go where their job's load runs.</summary>
    private RoutingRequest GetRequest(LedSlot slot, Instant now)
    {
        var (job, root) = (slot.Job, jobs.RootOf(slot.Job));
        if (job.Parent is null) return GetRequest(job, GetChoice(job, slot.Stored));
        return RunsBefore(job)
            ? GetRequest(root, root.Spec.Datacenters)
            : GetRequest(job, GetChoiceForAfter(root, now));
    }

    /// <summary>What the job allows and prefers for this slot.</summary>
    public static DatacenterChoice GetChoice(LedgerJob job, LedgerSlot slot)
    {
        if (slot.Moved is { } moved)
            return job.Spec.Datacenters.MovesOnLoss
                ? job.Spec.Datacenters.AnyOne()
                : new DatacenterChoice(1, [], [job.Slots[moved.From].Datacenter]);
        return FindHome(job, slot) is { } home ? new DatacenterChoice(1, [], [home]) : job.Spec.Datacenters;
    }

    /// <summary>If none of the job's datacenters is left, a clean-up from another that it allows is better
    /// than none.</summary>
    private DatacenterChoice GetChoiceForAfter(LedgerJob root, Instant now)
    {
        var ofLoad = root.Slots.Where(slot => slot.Stage == SlotStage.Starting || slot.Ran > Duration.Zero)
            .Select(slot => slot.Datacenter).ToList();
        var used = ofLoad.Count == 0 && root.Once?.Before?.Datacenter is { } before ? [before] : ofLoad;
        used.RemoveAll(name => routing.IsGone(name, now) || board.IsDrained(name));
        var allowed = root.Spec.Datacenters.AtStart().AnyOne();
        return used.Count == 0 ? allowed : allowed with { Only = used };
    }

    private RoutingRequest GetRequest(LedgerJob job, DatacenterChoice choice) =>
        works.GetOrAdd(job).GetRequest(job, choice);

    /// <summary>Datacenters that the job's other slots have or are about to have.</summary>
    private List<string> ListTaken(LedSlot slot)
    {
        var taken = new List<string>();
        foreach (var other in slot.Job.RivalsOf(slot.Stored).Where(other => other.Slot != slot.Stored.Slot))
        {
            taken.Add(FindHome(slot.Job, other) ?? other.Datacenter);
            if (works.GetSlot(slot.Job, other.Slot).Life.Proposed?.Datacenter is { } next) taken.Add(next);
        }

        return taken;
    }

    private EligibleDatacenters List(
        RoutingRequest request, List<string> taken, IReadOnlyList<SlotRefusal> refusals, Instant now) =>
        new(routing.Preview(request, now), taken, [.. refusals.Select(refusal => refusal.Datacenter)]);
}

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

    /// <summary>What the job allows and prefers for this slot.</summary>
    public static DatacenterChoice GetChoice(LedgerJob job, LedgerSlot slot)
    {
        if (slot.Moved is { } moved)
            return job.Spec.Datacenters.MovesOnLoss
                ? job.Spec.Datacenters.AnyOne()
                : new DatacenterChoice(1, [], [job.Slots[moved.From].Datacenter]);
        return FindHome(job, slot) is { } home ? new DatacenterChoice(1, [], [home]) : job.Spec.Datacenters;
    }

    /// <inheritdoc cref="WorkerFit.FindFault"/>
    public JobFault? FindSizeFault(JobSpec spec, int minDcs, Instant now) =>
        WorkerFit.FindFault(spec, minDcs, board.Views(now));

    public EligibleDatacenters ListForNewJob(JobSpec spec, RoutingDecision decision, Instant now) =>
        List(spec, decision, taken: [], refusals: [], now);

    /// <summary>For all slots of a job that gets its datacenters only after its <c>before</c> steps.
    /// </summary>
    public EligibleDatacenters ListForJob(LedgerJob job, Instant now) =>
        List(job, job.Spec.Datacenters, taken: [], refusals: [], now);

    /// <summary>For a slot that has no datacenter, or may stay in its own.</summary>
    public EligibleDatacenters ListForSlot(LedSlot slot, Instant now)
    {
        // A datacenter that has the slot now no longer refuses it.
        var refusals = slot.Stored.Refusals.Where(refusal => refusal.Datacenter != slot.Datacenter).ToList();
        return List(slot.Job, GetChoice(slot.Job, slot.Stored), ListTaken(slot), refusals, now);
    }

    /// <summary>Equal for slots that get the same list from <see cref="ListForSlot"/>.</summary>
    public ulong Identify(LedSlot slot)
    {
        var (job, work) = (slot.Job, works.GetOrAdd(slot.Job));
        var needs = work.GetDemand(job).Needs;
        var kind = default(Fingerprint);
        work.GetRequest(job, jobs.RootOf(job), GetChoice(job, slot.Stored)).AddTo(ref kind);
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
        return List(slot.Job, GetChoice(slot.Job, slot.Stored), taken, refusals, now);
    }

    /// <summary>Whether the part of a running slot would get its cores at once if it moved.</summary>
    public bool HasRoomElsewhere(LedSlot slot, Instant now)
    {
        var job = slot.Job;
        var demand = works.GetOrAdd(job).GetDemand(job) with { Datacenters = job.Spec.Datacenters.AnyOne() };
        return List(job, demand.Datacenters, taken: [slot.Datacenter], refusals: [], now).ForMoves
            .Any(there => board.Rooms(now).Any(room => room.Name == there.Name && room.Fits(demand, now)));
    }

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
        LedgerJob job, DatacenterChoice choice, List<string> taken, IReadOnlyList<SlotRefusal> refusals,
        Instant now)
    {
        var request = works.GetOrAdd(job).GetRequest(job, jobs.RootOf(job), choice);
        return List(
            job.Spec with { Datacenters = choice }, routing.Preview(request, now), taken, refusals, now);
    }

    private EligibleDatacenters List(
        JobSpec spec, RoutingDecision decision, List<string> taken, IReadOnlyList<SlotRefusal> refusals,
        Instant now) => new(
        decision,
        taken,
        [.. refusals.Select(refusal => refusal.Datacenter)],
        name => WorkerFit.IsTooSmall(board.View(name, now), spec));
}

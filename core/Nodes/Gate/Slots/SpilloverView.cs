using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Shows <see cref="SlotSpillover"/> the waiting slots of a gate, and the idle cores that it has
/// heard of.</summary>
internal sealed class SpilloverView(
    Topology topology, JobLedger jobs, NodeReplicas replicas, JobWorks works, JobWithdrawals withdrawals,
    SlotEligibility eligibility, DatacenterBoard board, DatacenterRouting routing) : ISpilloverView
{
    // Many waiting jobs are alike, so each kind is ranked once for all moves that are tried together.
    private readonly SortedMap<ulong, List<string>> _eligible = [];

    public bool LeadsAll => replicas.Led.Count == topology.LedgerGroups;

    public bool IsEnabled => routing.IsSpilloverEnabled;

    public IEnumerable<string> Drained => topology.Datacenters.Select(one => one.Name).Where(board.IsDrained);

    public bool HasIdleCores(Instant now) => board.Rooms(now).Any();

    public bool HasChoice(JobId job) => !jobs.TryGet(job, out var found)
        || found.Slots.Any(slot => slot.Moved is not null)
        || (found.Spec.Datacenters is var choice && choice.Named.Count() < choice.Count
            && topology.Datacenters.Count(one => choice.Allows(one.Name)) > choice.Count);

    public List<IDraftRoom> DraftRooms(Instant now)
    {
        _eligible.Clear();
        var drafts = board.Rooms(now).Select(room => room.Draft(routing.DebitedIn(room.Name, now)));
        return [.. drafts.Select(room => new Draft(room, this))];
    }

    public IEnumerable<QueuedSlot> QueuedOf(JobId job, Instant now)
    {
        if (!jobs.TryGet(job, out var found) || withdrawals.IsWithdrawing(job)) yield break;
        var spare = found.Slots.Count - found.Terms.MinDcs;
        var waited = replicas.Clock.Since(found.Submitted, now);
        foreach (var slot in works.GetSlots(found))
            if (slot.Life is { Phase: LifePhase.Queued { HasRoom: false } queued, Proposed: null })
                yield return new QueuedSlot(
                    job, slot.Stored.Slot, slot.Datacenter, waited, queued.CoresAt, slot.Life.MovedAt, spare);
    }

    public IEnumerable<string> ListEligible(QueuedSlot slot, Instant now)
    {
        var led = works.GetSlot(jobs[slot.Job], slot.Slot);
        // Steps need so few cores that they fit where the load would have to wait.
        if (SlotEligibility.RunsBefore(led.Job))
            return eligibility.ListForSlot(led, now).ForMoves.Take(1).Select(one => one.Name);
        var kind = eligibility.Identify(led, now);
        return _eligible.GetValueOrDefault(kind)
            ?? (_eligible[kind] = [.. eligibility.ListForSlot(led, now).ForMoves.Select(one => one.Name)]);
    }

    public string? FindRefuge(QueuedSlot slot, Instant now)
    {
        var eligible = eligibility.ListForSlot(works.GetSlot(jobs[slot.Job], slot.Slot), now);
        return eligible.All.Any(place => place.Name == slot.Datacenter && place.IsAvoided)
            ? eligible.ForMoves.FirstOrDefault(place => !place.IsAvoided && !place.HasRefused)?.Name
            : null;
    }

    public bool MayLeave(QueuedSlot slot, IDraftRoom to, Duration wait) =>
        routing.MayLeave(jobs[slot.Job].Spec.Datacenters, slot.Datacenter, to.Name, wait);

    private JobDemand GetDemand(LedgerJob job) => works.GetOrAdd(job).GetDemand(job);

    private JobDemand? FindDemand(JobId id) => jobs.TryGet(id, out var job) ? GetDemand(job) : null;

    private sealed class Draft(DatacenterRoom room, SpilloverView view) : IDraftRoom
    {
        public string Name => room.Name;

        public Instant At => room.At;

        public bool IsUsedUp => room.Left <= 0;

        // Allows only saves time: many jobs may wait beside a datacenter that they cannot use.
        public bool Fits(JobId job, Instant now) =>
            view.FindDemand(job) is { } demand && demand.Datacenters.Allows(Name) && room.Fits(demand, now);

        public IReadOnlyList<CoreBid> Take(JobId job, Instant now)
        {
            if (view.FindDemand(job) is not { } demand) return [];
            var needs = room.BeginningOf(demand.Needs);
            room.Take(needs, demand.Submitted, now);
            return [.. needs.Select(need => need.BidIn(Name, demand.Submitted))];
        }

        public void Take(CoreBid bid, Instant now) => room.Take([CoreNeed.Of(bid)], bid.Submitted, now);
    }
}

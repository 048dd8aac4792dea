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
    DatacenterBoard board, DatacenterRouting routing) : ISpilloverView
{
    public bool LeadsAll => replicas.Led.Count == topology.LedgerGroups;

    public bool HasIdleCores(Instant now) => board.Rooms(now).Any();

    public List<IDraftRoom> DraftRooms(Instant now) =>
        [.. board.Rooms(now).Select(room => new Draft(room.Draft(routing.DebitedIn(room.Name, now)), works))];

    public IEnumerable<QueuedSlot> QueuedOf(JobId job, Instant now)
    {
        if (!jobs.TryGet(job, out var found) || withdrawals.IsWithdrawing(job)) yield break;
        var spare = found.Slots.Count - found.Terms.MinDcs;
        var waited = replicas.Clock.Since(found.Submitted, now);
        foreach (var slot in found.Slots)
            if (works.Of(found, slot) is { Phase: Phase.Queued queued, Proposed: SlotProposal.None } work)
                yield return new QueuedSlot(
                    job, slot.Slot, slot.Datacenter, waited, queued.CoresAt, work.MovedAt, spare);
    }

    public IReadOnlyList<string> RankingFor(QueuedSlot slot, Instant now)
    {
        var job = jobs[slot.Job];
        return routing.DecisionFor(
            SlotPlacement.Routed(job, job.Slots[slot.Slot]), works.Of(job).ShapeOf(job.Spec), now).Order;
    }

    public bool MayUse(QueuedSlot slot, string datacenter, Instant now)
    {
        var job = jobs[slot.Job];
        return !works.Of(job).UsedByOthers(job, slot.Slot).Contains(datacenter)
            && SlotPlacement.IsEligible(SlotPlacement.Routed(job, job.Slots[slot.Slot]), datacenter)
            && !SlotPlacement.IsTooSmall(board.View(datacenter, now), job.Spec);
    }

    public bool MayLeave(QueuedSlot slot, IDraftRoom to, Duration wait, Instant now) => routing.MayLeave(
        jobs[slot.Job].Spec, slot.Datacenter, to.Name, ((Draft)to).CoresFor(slot.Job), wait, now);

    private sealed class Draft(DatacenterRoom room, JobWorks works) : IDraftRoom
    {
        public string Name => room.Name;

        public Instant At => room.At;

        public bool IsUsedUp => room.Left <= 0;

        public int CoresFor(JobId job) => (int)CoreAsk.CoresOf(room.BeginningOf(Of(job).Needs));

        public bool Fits(JobId job, Instant now) =>
            Of(job) is var waiting && SlotPlacement.IsEligible(waiting.Spec, Name) && room.Fits(waiting, now);

        public IReadOnlyList<CoreBid> Take(JobId job, Instant now)
        {
            var (submitted, needs) = (Of(job).Submitted, room.BeginningOf(Of(job).Needs));
            room.Take(needs, submitted, now);
            return [.. needs.Select(need => need.BidIn(Name, submitted))];
        }

        public void Take(CoreBid bid, Instant now) => room.Take([CoreNeed.Of(bid)], bid.Submitted, now);

        private WaitingJob Of(JobId job) => works.Find(job)!.Waiting!;
    }
}

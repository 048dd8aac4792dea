using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>Moves slots that wait for cores to datacenters where they start at once, oldest first.</summary>
/// <remarks>All gates hear of the same free cores. So a gate first tells the others which ones it wants, and
/// then takes only those that no older job bid for.</remarks>
[Fingerprinted]
internal sealed partial class SlotMoves(
    NodeId self,
    Topology topology,
    JobLedger jobs,
    NodeReplicas replicas,
    JobWorks works,
    JobWithdrawals withdrawals,
    DatacenterBoard board,
    DatacenterRouting routing)
{
    /// <summary>How long a gate waits for the bids of the others.</summary>
    public static readonly Duration BidTime = Duration.FromMilliseconds(200);

    /// <summary>How long a bid counts. After that, its gate tells the cores as dispatched.</summary>
    private static readonly Duration BidTerm = BidTime * 3;

    /// <summary>Between two looks while jobs wait beside idle cores.</summary>
    private static readonly Duration LookInterval = Duration.FromMilliseconds(500);

    private readonly WaitingJobs _waiting = new();
    private readonly SortedMap<NodeId, (IReadOnlyList<CoreBid> Bids, Instant Until)> _bids = [];

    // The datacenter of each slot that this gate has bid for and not moved yet.
    private readonly SortedMap<SlotPlace, string> _own = [];

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <summary>A slot of the job waits for cores. True if it moves, or may after a short wait for
    /// bids.</summary>
    public bool OnMustWait(LedgerJob job, Turn turn)
    {
        var waiting = new WaitingJob(job.Id, job.Submitted, job.Spec, works.Of(job).NeedsOf(job.Spec));
        _waiting.Add(waiting);
        NextDeadline = Instant.Sooner(NextDeadline, turn.Now + LookInterval);
        if (Choose([waiting], turn.Now).Count == 0) return false;
        if (_own.Count == 0) Look(turn);
        return true;
    }

    /// <summary>A datacenter reported its cores. If it has no workers, its slots leave.</summary>
    public void FollowReport(string datacenter, Turn turn)
    {
        if (board.View(datacenter, turn.Now) is { IsGathering: false, Workers: 0 })
        {
            foreach (var waiting in _waiting.InOrder.ToList())
                foreach (var (job, slot, _) in Movable(waiting))
                    if (slot.Datacenter == datacenter) TryLeave(job, slot, turn);
        }

        if (_own.Count == 0) Look(turn);
    }

    /// <summary>Takes the bids of another gate, in place of its earlier ones.</summary>
    public void OnBids(NodeId gate, IReadOnlyList<CoreBid> bids, Instant now) =>
        _bids[gate] = (bids, now + BidTerm);

    public void FireDue(Turn turn)
    {
        if (NextDeadline <= turn.Now) Look(turn);
    }

    /// <summary>Moves the slot to the best other datacenter that answers, has workers and did not refuse it.
    /// False if there is none.</summary>
    public bool TryLeave(LedgerJob job, LedgerSlot slot, Turn turn)
    {
        var work = works.Of(job);
        var others = work.UsedByOthers(job, slot.Slot);
        others.Add(slot.Datacenter);
        var ranking = routing.RankingFor(SlotPlacement.Routed(job, slot), work.ShapeOf(job.Spec), turn.Now);
        var choice = SlotPlacement.Choose(
            job.Spec, slot.Refusals, others, board.Views(turn.Now), ranking);
        return choice is { IsDoubtful: false, Datacenter: { IsFresh: true, Workers: > 0 } there }
            && Propose(job, slot, there.Name, turn);
    }

    public void ConcludeMove(JobCommand.SlotMoved moved, JobVerdict verdict, LedgerJob? before, Turn turn)
    {
        if (works.EndProposal(moved.Slot) is not { } work || verdict != JobVerdict.Applied) return;
        var from = before!.Slots[moved.Slot.Slot].Datacenter;
        var next = moved.Slot with { Epoch = moved.Slot.Epoch + 1 };
        turn.Tell(new TelemetryEvent.SlotAssigned(next, moved.Datacenter));
        work.MovedAt = turn.Now;
        routing.OnReleased(moved.Slot.Job, moved.Slot.Slot, from, work.Phase is Phase.Asking, turn.Now);
        if (topology.Datacenter(from) is { } left)
            turn.Send(board.ManagerFor(left, silences: 0), new Message.CancelSlot(
                moved.Slot, replicas.FenceOf(moved.Slot.Job.Group), $"the slot waits in {moved.Datacenter}"));
    }

    /// <summary>No slot of the job waits for cores any more.</summary>
    public void Forget(JobId job) => _waiting.Remove(job);

    public void CheckInvariants() =>
        Invariant.Holds(_waiting.InOrder.All(job => works.Find(job.Id) is not null));

    private void Look(Turn turn)
    {
        var moves = Choose(_waiting.InOrder, turn.Now);
        var leadsAll = replicas.Led.Count == topology.LedgerGroups;
        var isWon = moves.ToLookup(move => leadsAll || _own.GetValueOrDefault(move.Place) == move.To);
        foreach (var move in isWon[true]) Make(move, turn);
        _own.Clear();
        foreach (var move in isWon[false]) _own.Add(move.Place, move.To);
        if (_own.Count > 0) Bid(moves, turn);
        var isIdle = _waiting.InOrder.Count > 0 && board.Rooms(turn.Now).Any();
        NextDeadline = _own.Count > 0 ? turn.Now + BidTime : isIdle ? turn.Now + LookInterval : Instant.Never;
    }

    private void Bid(List<Move> moves, Turn turn)
    {
        var bids = moves.SelectMany(move => CoreBid.For(move.To, move.Job.Submitted, move.Needs));
        var told = routing.Debits(turn.Now) with { Bids = [.. bids.Take(CoreBid.CountMax)] };
        foreach (var gate in topology.Gates.Where(gate => gate != self)) turn.Send(gate, told);
    }

    private void Make(Move move, Turn turn)
    {
        if (!Propose(move.Job, move.Slot, move.To, turn)) return;
        board.Rooms(turn.Now).FirstOrDefault(room => room.Name == move.To)
            ?.Take(move.Needs, move.Job.Submitted, turn.Now);
    }

    /// <summary>Gives the idle cores to the jobs in order, after the older bids of other gates. Changes
    /// nothing.</summary>
    private List<Move> Choose(IReadOnlyCollection<WaitingJob> queue, Instant now)
    {
        if (queue.Count == 0) return [];
        List<Move> moves = [];
        var rooms = board.Rooms(now).Select(room => room.Draft(routing.DebitedIn(room.Name, now))).ToList();
        var bids = _bids.Values.Where(gate => now < gate.Until).SelectMany(gate => gate.Bids)
            .OrderBy(bid => bid.Submitted).ToList();
        var next = 0;
        foreach (var waiting in queue)
        {
            for (; next < bids.Count && bids[next].Submitted < waiting.Submitted; next++)
                rooms.Find(room => room.Name == bids[next].Datacenter)
                    ?.Take([bids[next].Need], bids[next].Submitted, now);
            rooms.RemoveAll(room => room.Left <= 0);
            if (rooms.Count == 0) break;
            var fitting = rooms.FindAll(room => SlotPlacement.IsEligible(waiting.Spec, room.Name)
                && room.Fits(waiting, now));
            if (fitting.Count > 0) moves.AddRange(MovesOf(waiting, fitting, now));
        }

        return moves;
    }

    /// <summary>The slot that waits longest moves first, to the best datacenter. If the job needs it and it
    /// stays, no move of another slot lets the job start sooner.</summary>
    private IEnumerable<Move> MovesOf(WaitingJob waiting, List<DatacenterRoom> rooms, Instant now)
    {
        var staying = 0;
        foreach (var (job, slot, queued) in Movable(waiting).OrderByDescending(one => one.Queued.CoresAt))
        {
            var work = works.Of(job);
            var wait = replicas.Clock.Since(job.Submitted, now)
                + Duration.Shorter(Instant.Later(queued.CoresAt, now) - now, CoreWait.Unknown);
            var routed = SlotPlacement.Routed(job, slot);
            var used = work.UsedByOthers(job, slot.Slot);
            // After a refusal or a lost race only news of the datacenter is worth another try.
            var open = rooms.FindAll(room => room.Name != slot.Datacenter && !used.Contains(room.Name)
                && SlotPlacement.IsEligible(routed, room.Name)
                && !(room.At <= work.Slots[slot.Slot].MovedAt)
                && !SlotPlacement.IsTooSmall(board.View(room.Name, now), job.Spec)
                && routing.MayLeave(job.Spec, slot.Datacenter, room.Name, CoresIn(room), wait, now));
            if (open.Count == 0 && ++staying > job.Slots.Count - job.Terms.MinDcs) break;
            if (open.Count == 0) continue;
            var ranking = open.Count == 1 ? [] : routing.RankingFor(routed, work.ShapeOf(job.Spec), now);
            var best = open.MinBy(room => ranking.TakeWhile(name => name != room.Name).Count())!;
            var needs = best.BeginningOf(waiting.Needs);
            best.Take(needs, job.Submitted, now);
            rooms.Remove(best);
            yield return new Move(job, slot, best.Name, needs);
        }

        int CoresIn(DatacenterRoom room) => (int)CoreAsk.CoresOf(room.BeginningOf(waiting.Needs));
    }

    private IEnumerable<(LedgerJob Job, LedgerSlot Slot, Phase.Queued Queued)> Movable(WaitingJob waiting)
    {
        if (!jobs.TryGet(waiting.Id, out var job) || withdrawals.IsWithdrawing(job.Id)) yield break;
        foreach (var slot in job.Slots)
            if (works.Of(job, slot) is { Phase: Phase.Queued queued, Proposed: SlotProposal.None })
                yield return (job, slot, queued);
    }

    private bool Propose(LedgerJob job, LedgerSlot slot, string to, Turn turn)
    {
        if (slot.Epoch >= JobLimits.EpochMax) return false;
        var command = new JobCommand.SlotMoved(slot.KeyIn(job.Id), to);
        if (!works.Propose(SlotProposal.Move, job, slot, command, turn)) return false;
        works.Of(job, slot).ProposedDatacenter = to;
        return true;
    }

    private sealed record Move(LedgerJob Job, LedgerSlot Slot, string To, IReadOnlyList<CoreNeed> Needs)
    {
        public SlotPlace Place => new(Job.Id, Slot.Slot);
    }
}

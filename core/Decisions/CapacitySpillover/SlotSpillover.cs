using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>Moves slots that wait for cores to datacenters where they start at once, oldest first
/// (AD-43).</summary>
/// <remarks>All gates hear of the same free cores. So a gate first tells the others which ones it wants, and
/// then takes only those that no older job bid for.</remarks>
[Fingerprinted]
public sealed partial class SlotSpillover(ISpilloverView gate)
    : IMachine<SpillInput, SpillEffect, SpillVerdict>
{
    /// <summary>How long a gate waits for the bids of the others.</summary>
    public static readonly Duration BidTime = Duration.FromMilliseconds(200);

    /// <summary>How long a bid counts. After that, its gate tells the cores as dispatched.</summary>
    private static readonly Duration BidTerm = BidTime * 3;

    /// <summary>Between two looks while jobs wait beside idle cores.</summary>
    private static readonly Duration LookInterval = Duration.FromMilliseconds(500);

    private readonly SortedKeys<(WallTime Submitted, JobId Id)> _queue = [];
    [NotInFingerprint("follows from _queue")]
    private readonly SortedMap<JobId, WallTime> _submitted = [];
    private readonly SortedMap<NodeId, (IReadOnlyList<CoreBid> Bids, Instant Until)> _bids = [];

    // The datacenter of each slot that this gate has bid for and not moved yet.
    private readonly SortedMap<SlotId, string> _own = [];

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <summary>The jobs with a slot that waits and could move.</summary>
    public IEnumerable<JobId> Waiting => _submitted.Keys;

    public SpillVerdict Step(SpillInput input, Instant now, Outbox<SpillEffect> outbox)
    {
        switch (input)
        {
            case SpillInput.Queued queued: return OnQueued(queued, now, outbox);
            case SpillInput.Left left: OnLeft(left.Job); break;
            // While it waits for the bids of others, only its timer ends that wait.
            case SpillInput.Reported(var hasMore) when _own.Count == 0
                && (hasMore || NextDeadline == Instant.Never):
                Look(now, outbox);
                break;
            case SpillInput.Emptied emptied: OnEmptied(emptied.Datacenter, now, outbox); break;
            case SpillInput.Blamed blamed: OnBlamed(blamed.Datacenter, now, outbox); break;
            case SpillInput.BidsHeard heard: _bids[heard.Gate] = (heard.Bids, now + BidTerm); break;
            case SpillInput.Tick when NextDeadline <= now: Look(now, outbox); break;
            case SpillInput.Reported or SpillInput.Tick: break;
            default: throw new UnreachableException($"unhandled {input}");
        }

        return SpillVerdict.Accepted;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_queue.Count == _submitted.Count);
        // Every bid is followed by a look.
        Invariant.Holds(_own.Count == 0 || NextDeadline != Instant.Never);
    }

    private SpillVerdict OnQueued(SpillInput.Queued queued, Instant now, Outbox<SpillEffect> outbox)
    {
        var (job, submitted) = queued;
        if (!gate.HasChoice(job)) return SpillVerdict.Accepted;
        if (_submitted.TryAdd(job, submitted)) _queue.Add((submitted, job));
        NextDeadline = Instant.Sooner(NextDeadline, now + LookInterval);
        if (Choose([(submitted, job)], now).Count == 0) return SpillVerdict.Accepted;
        if (_own.Count == 0) Look(now, outbox);
        return SpillVerdict.Moving;
    }

    private void OnLeft(JobId job)
    {
        if (_submitted.Remove(job, out var submitted)) _queue.Remove((submitted, job));
    }

    private void OnEmptied(string datacenter, Instant now, Outbox<SpillEffect> outbox)
    {
        foreach (var slot in ListQueuedIn(datacenter, now))
            outbox.Emit(new SpillEffect.Evacuate(slot.Job, slot.Slot));
    }

    private void OnBlamed(string datacenter, Instant now, Outbox<SpillEffect> outbox)
    {
        foreach (var slot in ListQueuedIn(datacenter, now))
        {
            if (gate.FindRefuge(slot, now) is { } refuge)
                outbox.Emit(new SpillEffect.Avoid(slot.Job, slot.Slot, refuge));
        }
    }

    private IEnumerable<QueuedSlot> ListQueuedIn(string datacenter, Instant now) =>
        _queue.SelectMany(job => gate.QueuedOf(job.Id, now)).Where(slot => slot.Datacenter == datacenter);

    private void Look(Instant now, Outbox<SpillEffect> outbox)
    {
        var moves = Choose(_queue, now);
        var isWon = moves.ToLookup(move => gate.LeadsAll || _own.GetValueOrDefault(move.Place) == move.To);
        foreach (var (place, to, _) in isWon[true])
            outbox.Emit(new SpillEffect.Move(place.Job, place.Slot, to));
        _own.Clear();
        foreach (var move in isWon[false]) _own.Add(move.Place, move.To);
        if (_own.Count > 0)
            outbox.Emit(new SpillEffect.Bid([.. moves.SelectMany(move => move.Bids).Take(CoreBid.CountMax)]));
        var isIdle = _queue.Count > 0 && gate.HasIdleCores(now);
        NextDeadline = _own.Count > 0 ? now + BidTime : isIdle ? now + LookInterval : Instant.Never;
    }

    /// <summary>Gives the idle cores to the jobs in order, after the older bids of other gates. Changes
    /// nothing.</summary>
    private List<Move> Choose(SortedKeys<(WallTime Submitted, JobId Id)> queue, Instant now)
    {
        if (queue.Count == 0 || !(gate.IsEnabled || gate.Drained.Any())) return [];
        List<Move> moves = [];
        var rooms = gate.DraftRooms(now);
        var bids = _bids.Values.Where(other => now < other.Until).SelectMany(other => other.Bids)
            .OrderBy(bid => bid.Submitted).ToList();
        var next = 0;
        foreach (var waiting in queue)
        {
            for (; next < bids.Count && bids[next].Submitted < waiting.Submitted; next++)
                rooms.Find(room => room.Name == bids[next].Datacenter)?.Take(bids[next], now);
            rooms.RemoveAll(room => room.IsUsedUp);
            if (rooms.Count == 0) break;
            JobScope.Run(waiting.Id, () =>
            {
                var fitting = rooms.FindAll(room => room.Fits(waiting.Id, now));
                if (fitting.Count > 0) moves.AddRange(ChooseMoves(waiting.Id, fitting, now));
            });
        }

        return moves;
    }

    /// <summary>The slot that waits longest moves first, to the best datacenter. If the job needs it and it
    /// stays, no move of another slot lets the job start sooner.</summary>
    private IEnumerable<Move> ChooseMoves(JobId job, List<IDraftRoom> rooms, Instant now)
    {
        var staying = 0;
        foreach (var slot in gate.QueuedOf(job, now).OrderByDescending(one => one.CoresAt))
        {
            var best = ChooseRoom(slot, rooms, now);
            if (best is null && ++staying > slot.Spare) break;
            if (best is null) continue;
            rooms.Remove(best);
            yield return new Move(new SlotId(job, slot.Slot), best.Name, best.Take(job, now));
        }
    }

    private IDraftRoom? ChooseRoom(QueuedSlot slot, List<IDraftRoom> rooms, Instant now)
    {
        var open = rooms.FindAll(room => IsWorthATry(slot, room));
        if (open.Count == 0) return null;
        // Waiting for drained workers may never end, so no setting keeps a job there.
        var isDrained = gate.Drained.Contains(slot.Datacenter);
        if (!(gate.IsEnabled || isDrained)) return null;
        var left = Duration.Shorter(Instant.Later(slot.CoresAt, now) - now, CapacityLimits.WaitMax);
        foreach (var name in gate.ListEligible(slot, now))
        {
            if (open.Find(room => room.Name == name) is not { } to) continue;
            if (isDrained || gate.MayLeave(slot, to, slot.Waited + left)) return to;
        }

        return null;
    }

    // After a refusal or a lost race only news of the datacenter is worth another try.
    private static bool IsWorthATry(QueuedSlot slot, IDraftRoom to) =>
        to.Name != slot.Datacenter && !(to.At <= slot.MovedAt);

    private sealed record Move(SlotId Place, string To, IReadOnlyList<CoreBid> Bids);
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>Lets waiting slots take cores in the order of the queue. A slot passes earlier ones only if it
/// delays none of them (conservative backfilling).</summary>
/// <remarks>The plan keeps only the booking of the first slot. Those behind it book when a later one could
/// pass them, and only until <see cref="Release"/>. So a full datacenter books nothing for them.</remarks>
/// <param name="free">It changes them.</param>
internal sealed class WaitingLine(CorePlan plan, FreeCores free, Steering steer)
{
    private readonly List<PlannedSlot> _booked = [];
    private readonly SortedKeys<SlotKey> _served = [];
    private IEnumerator<CoreAsk>? _unbooked;
    private bool _hasUnbooked;

    public FreeCores Free => free;

    /// <summary>Books what a waiting slot will get soonest. False if it can never start.</summary>
    public static bool TryBook(PlannedSlot slot, CoreAsk ask, FreeCores free, Steering steer)
    {
        slot.Set([], [new LaterWork(ask.Needs, ask.OthersAt ?? free.Now), .. ask.Later], free);
        slot.Book(free, Rank.New, steer);
        if (slot.Bookings is [var begin, ..] && begin.Workflow == ask.Needs[0].Workflow) return true;
        slot.RemoveFrom(free);
        return false;
    }

    /// <summary>Whether the slot fits beside the bookings so far. Further ones may still keep it out.
    /// </summary>
    public bool MayPass(CoreAsk ask) => free.Fits(ask.Needs)
        && (plan.First is null || !ask.HasLater || TryBegin(ask, free.Copy(), (_, need) => need) is not null);

    /// <summary>Gives the slot its cores, if it can have them now.</summary>
    public (PlannedSlot Slot, IReadOnlyList<Seat> Seats)? TryTake(CoreAsk ask)
    {
        BookAheadOf(ask);
        var taken = TryBegin(ask, free, steer);
        if (taken is not null) _served.Add(ask.Slot);
        return taken;
    }

    /// <summary>The cores that the slot could have now; null if there are none.</summary>
    public IReadOnlyList<Seat>? FindSeats(CoreAsk ask)
    {
        if (ask.Slot == plan.First?.Key) return FindSeatsOfFirst(ask, plan.First.Bookings[0]);
        if (!free.Fits(ask.Needs)) return null;
        BookAheadOf(ask);
        return TryBegin(ask, free.Copy(), steer)?.Seats;
    }

    /// <summary>The slot takes cores that <see cref="FindSeats"/> has found.</summary>
    public void Take(CoreAsk ask, IReadOnlyList<Seat> seats)
    {
        if (ask.Slot == plan.First?.Key) plan.First.RemoveFrom(free);
        Begin(ask, seats, free, steer);
        _served.Add(ask.Slot);
    }

    /// <param name="ask">Null for a job that comes after all others.</param>
    public void BookAheadOf(CoreAsk? ask)
    {
        if (plan.First is not { } first || free.Total == 0) return;
        if (_unbooked is null)
        {
            _unbooked =
                plan.Queue.List(OtherSlots.None, OtherSlots.Later, plan.HasWorkersFor).GetEnumerator();
            _hasUnbooked = _unbooked.MoveNext();
        }

        for (; _hasUnbooked && _booked.Count + 1 < CorePlan.BookedMax; _hasUnbooked = _unbooked.MoveNext())
        {
            var earlier = _unbooked.Current;
            if (ask is not null && earlier.Turn.CompareTo(ask.Turn) >= 0) return;
            if (earlier.Slot == first.Key || _served.Contains(earlier.Slot)) continue;

            var slot = new PlannedSlot(earlier.Slot, earlier.Job, Rank.Waiting);
            if (JobScope.Run(earlier.Slot.Job, () => TryBook(slot, earlier, free, steer))) _booked.Add(slot);
        }
    }

    /// <summary>Drops the bookings, so that the line can be gone through again.</summary>
    public void Release()
    {
        foreach (var slot in _booked) slot.RemoveFrom(free);
        _booked.Clear();
        _unbooked = null;
    }

    private IReadOnlyList<Seat>? FindSeatsOfFirst(CoreAsk ask, Booking booked) =>
        booked.At <= free.Now && free.AreFree(booked.Seats)
            ? booked.Seats
            : free.FindSeats([.. ask.Needs.Select(need => steer(ask.Slot, need))], free.Now, Rank.Waiting);

    /// <summary>Once it has started, a slot comes before all waiting ones. So it passes them only if its
    /// later workflows fit too.</summary>
    private (PlannedSlot Slot, IReadOnlyList<Seat> Seats)? TryBegin(
        CoreAsk ask, FreeCores cores, Steering steering)
    {
        if (cores.Total == 0) return null;
        List<CoreNeed> needs = [.. ask.Needs.Select(need => steering(ask.Slot, need))];
        if (cores.FindSeats(needs, cores.Now, Rank.New) is not { } seats) return null;

        var slot = Begin(ask, seats, cores, steering);
        if (plan.FirstAt is not { } firstAt) return (slot, seats);
        var soonest = _booked.Select(booked => booked.Bookings[0].At).Append(firstAt).Min();
        if (slot.IsInTimeFor(soonest)) return (slot, seats);
        slot.RemoveFrom(cores);
        return null;
    }

    private PlannedSlot Begin(CoreAsk ask, IReadOnlyList<Seat> seats, FreeCores cores, Steering steering)
    {
        var slot = new PlannedSlot(ask.Slot, ask.Job, plan.NextRank);
        slot.Set([], ask.Later, cores);
        slot.Run(seats, cores);
        slot.Book(cores, Rank.New, steering);
        return slot;
    }
}

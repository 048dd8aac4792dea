using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>Gives out the cores of a datacenter. Started slots come first, with their later workflows. Then
/// the first waiting slot books what it needs, and others pass it only if that delays nobody (EASY
/// backfilling).</summary>
/// <remarks>The plan lasts. Its owner tells it what has changed, and it looks only at that.</remarks>
[Fingerprinted]
public sealed partial class CorePlan(Steering steer)
{
    /// <summary>How many slots get an offer although their other datacenters are not ready. Their gates then
    /// need not ask if those become ready early. But each offer that comes or goes costs a message.</summary>
    public const int EarlyOffersMax = 4;

    internal const long FirstWaiting = FreeCores.Last - 1;

    private readonly SortedMap<SlotKey, PlannedSlot> _slots = [];
    [NotInFingerprint("follows from _slots")]
    private readonly SortedMap<(Instant At, SlotKey Slot), PlannedSlot> _byChange = [];

    // By rank: the slots that have changed, or wait for cores.
    [NotInFingerprint("follows from _slots")]
    private readonly SortedMap<long, (PlannedSlot Slot, bool IsChanged)> _unsettled = [];
    private long _lastRank;
    private bool _isCopy;

    public FreeCores Free { get; private set; } = new([]);

    /// <summary>The same workers when nothing runs on them.</summary>
    [field: NotInFingerprint("follows from Free")]
    public FreeCores Idle { get; private set; } = new([]);

    public CoreQueue Queue { get; } = new();

    /// <summary>The first slot of the queue that cannot start, so that it does not starve.</summary>
    public PlannedSlot? First { get; private set; }

    /// <summary>When it gets its cores.</summary>
    public Instant? FirstAt => First?.Bookings[0].At;

    /// <summary>The workflows of started slots that wait for nothing but cores.</summary>
    public IEnumerable<CoreNeed> Ready => _unsettled.Values
        .SelectMany(one => one.Slot.Later).Where(work => work.IsReady).SelectMany(work => work.Needs);

    internal IEnumerable<PlannedSlot> ByChange => _byChange.Values;

    /// <summary>The slots that may change before any of their work ends.</summary>
    internal IEnumerable<(PlannedSlot Slot, bool IsChanged)> Unsettled => _unsettled.Values;

    /// <param name="workers">Those that take work, idle, in the order of their names.</param>
    public void SetWorkers(IReadOnlyList<WorkerCores> workers)
    {
        (Free, Idle) = (new FreeCores(workers, Free.Now), new FreeCores(workers));
        // While no core is free, nothing else would renew its booking.
        if (First?.Bookings[0].Seats.Any(seat => Free.FindWorker(seat.Worker) is null) == true) First = null;
        First?.AddTo(Free);
        foreach (var slot in _slots.Values)
        {
            slot.AddTo(Free);
            if (slot.Later.Count > 0) _unsettled[slot.Rank] = (slot, true);
        }
    }

    /// <summary>Tells what a slot that has its turn runs, and what it will run.</summary>
    /// <param name="later">In the order of <see cref="JobNeeds.InOrder"/>.</param>
    public void Set(SlotKey key, JobNeeds job, IEnumerable<RunningWork> running, IEnumerable<LaterWork> later)
    {
        Queue.Remove(key);
        var slot = Detach(key) ?? new PlannedSlot(key, job, ++_lastRank);
        slot.Set(running, later, Free);
        Attach(slot, isChanged: true);
    }

    /// <summary>Puts a slot into the queue. If it had cores, it has lost them.</summary>
    public void Enqueue(CoreAsk ask)
    {
        Detach(ask.Slot)?.RemoveFrom(Free);
        Queue.Set(ask, Free.Now);
    }

    public void Remove(SlotKey key)
    {
        Detach(key)?.RemoveFrom(Free);
        Queue.Remove(key);
    }

    /// <summary>The slots with work that should have ended or become ready by then.</summary>
    public List<SlotKey> ListOverdue(Instant now) =>
        [.. _byChange.Keys.TakeWhile(one => one.At <= now).Select(one => one.Slot)];

    /// <summary>Whether a waiting slot could start now if its other datacenters were ready.</summary>
    public bool HasRoomFor(CoreAsk ask) => FindOffer(ask, Free) is not null;

    /// <summary>Whether a workflow of a started slot could start now.</summary>
    public bool HasRoomFor(SlotKey slot, IReadOnlyList<CoreNeed> needs) =>
        Free.Fits(needs, _slots.GetValueOrDefault(slot)?.Rank ?? FirstWaiting);

    /// <summary>What a new job would find now.</summary>
    public FreeingStep DescribeRoom()
    {
        var (now, idle) = (Free.Now, Free.Workers.Where(worker => worker.Free > 0).ToList());
        var neededAt = idle.Select(worker => worker.FindFirstNeed(now)).DefaultIfEmpty(Instant.Never).Min();
        var free =
            CoresByWorker.Of(idle.Select(one => one.CountRoom(now, Instant.Never, FreeCores.Last, now)));
        var room = new FreeingStep(Duration.Zero, free) { HasWaiter = First is not null };
        return neededAt == Instant.Never ? room : room with
        {
            Idle = CoresByWorker.Of(idle.Select(worker => worker.Free)),
            NeededIn = Duration.Shorter(neededAt - now, CapacityLimits.WaitMax),
        };
    }

    /// <summary>The core-seconds that running work still needs.</summary>
    public long CountActiveSeconds()
    {
        var milliseconds = Int128.Zero;
        foreach (var use in Free.Workers.SelectMany(worker => worker.Uses).Where(use => use.From is null))
            milliseconds += (Int128)(use.EndAt(Free.Now) - Free.Now).Milliseconds * use.Cores;
        return WaitingWork.ToSeconds(milliseconds);
    }

    /// <summary>Whether a slot that has its turn has booked a core that is free now.</summary>
    public bool AreCoresBookedForStarted() => Free.Workers.Any(worker =>
        worker.CountRoom(Free.Now, Instant.Never, FirstWaiting, Free.Now) < worker.Free);

    public CoreGrants Schedule(Instant now)
    {
        Free.Now = now;
        Queue.PassUntil(now);
        var grants = new CoreGrants([], [], []);
        foreach (var (slot, isChanged) in _unsettled.Values.ToList())
            if (isChanged || Free.Total > 0)
                JobScope.Run(slot.Key.Job, () => Serve(slot, grants.Starts));
        Admit(grants.Holds);
        if (Free.Total > 0) Offer(grants.Offers);
        return grants;
    }

    /// <summary>A plan to play forward, with these slots in its queue. It knows the others only as used
    /// cores, until they are attached.</summary>
    internal CorePlan Copy(IEnumerable<CoreAsk> queue)
    {
        var copy = new CorePlan(steer)
        {
            Free = Free.Copy(),
            Idle = Idle,
            First = First?.Copy(),
            _lastRank = _lastRank,
            _isCopy = true,
        };
        foreach (var ask in queue) copy.Queue.Set(ask, Free.Now);
        return copy;
    }

    /// <summary>Lets work end as planned.</summary>
    internal void PlayUntil(Instant now)
    {
        Free.Now = now;
        foreach (var slot in ListOverdue(now).Select(Detach).OfType<PlannedSlot>())
        {
            slot.PlayUntilNow(Free);
            if (!slot.IsOver) Attach(slot, isChanged: true);
        }
    }

    internal Instant FindChangeAfter(Instant now) =>
        _byChange.Keys.Select(one => one.At).FirstOrDefault(at => at > now, Instant.Never);

    /// <summary>The slot takes the cores that it was offered.</summary>
    internal void Accept(CoreGrant offer)
    {
        var ask = Queue.Find(offer.Slot)!;
        Set(ask.Slot, ask.Job, [], ask.Later);
        var slot = Detach(ask.Slot)!;
        slot.Run(offer.Seats, Free);
        Attach(slot, isChanged: true);
    }

    private PlannedSlot? Detach(SlotKey key)
    {
        if (!_slots.Remove(key, out var slot)) return null;
        _byChange.Remove((slot.NextChange, key));
        _unsettled.Remove(slot.Rank);
        return slot;
    }

    internal void Attach(PlannedSlot slot, bool isChanged)
    {
        _slots.Add(slot.Key, slot);
        slot.NoteNextChange();
        _byChange.Add((slot.NextChange, slot.Key), slot);
        if (slot.Later.Count + slot.Bookings.Count > 0 && (isChanged || slot.IsWaiting))
            _unsettled.Add(slot.Rank, (slot, isChanged));
    }

    public void CheckInvariants()
    {
        Queue.CheckInvariants();
        Invariant.Holds(_slots.Keys.All(key => Queue.Find(key) is null));
        Invariant.Holds(_byChange.Count == _slots.Count);
        Invariant.Holds(_slots.Values.All(slot => !slot.IsWaiting || _unsettled.ContainsKey(slot.Rank)));
        Invariant.Holds(Free.Total == Free.Workers.Sum(worker => worker.Free));
    }

    private void Serve(PlannedSlot slot, List<CoreGrant> starts)
    {
        // A slot that has started no longer waits, and must not give way to its own bookings.
        if (First?.Key == slot.Key) DropFirst();
        Detach(slot.Key);
        slot.StartReady(Free, steer, starts);
        // To book anew at each end of a job with hundreds of workflows would make a forecast slow.
        if (_isCopy && slot.Later.Count > PlannedSlot.BookingsMax)
            slot.BookMore(Free, slot.Rank + 1, steer, []);
        else slot.Book(Free, slot.Rank + 1, steer);
        Attach(slot, isChanged: false);
    }

    private PlannedSlot? DropFirst()
    {
        var first = First;
        first?.RemoveFrom(Free);
        First = null;
        return first;
    }

    private void Admit(List<CoreGrant> holds)
    {
        var previous = DropFirst();
        foreach (var ask in Queue.List(OtherSlots.None, OtherSlots.Later, MayBeServed))
        {
            if (ask.OthersAt is null && JobScope.Run(ask.Slot.Job, () => TryHold(ask, holds))) continue;
            if (First is null && Free.Total == 0 && ask.OthersAt is null)
            {
                // Nobody can pass it, so it needs no new booking.
                First = previous?.Key == ask.Slot ? previous : null;
                First?.AddTo(Free);
                break;
            }

            First ??= JobScope.Run(ask.Slot.Job, () => BookFirst(ask, previous));
        }

        foreach (var hold in holds) Queue.Remove(hold.Slot);
    }

    private bool TryHold(CoreAsk ask, List<CoreGrant> holds)
    {
        if (TryBegin(ask, Free, steer) is not var (slot, seats)) return false;
        _lastRank++;
        Attach(slot, isChanged: false);
        holds.Add(new CoreGrant(ask.Slot, seats));
        return true;
    }

    // Nothing is booked for work that waits for more or larger workers.
    private bool MayBeServed(CoreAsk ask) =>
        First is null ? Idle.Fits(ask.Needs) : ask.OthersAt is null && MayPass(ask, Free);

    private bool MayPass(CoreAsk ask, FreeCores free) => free.Fits(ask.Needs)
        && (First is null || !ask.Later.Any() || TryBegin(ask, free.Copy(), (_, need) => need) is not null);

    /// <summary>Once it has started, a slot comes before the first waiting one. So it passes that one only
    /// if its later workflows fit too.</summary>
    private (PlannedSlot, IReadOnlyList<Seat>)? TryBegin(CoreAsk ask, FreeCores free, Steering steering)
    {
        if (free.Total == 0) return null;
        List<CoreNeed> needs = [.. ask.Needs.Select(need => steering(ask.Slot, need))];
        if (free.FindSeats(needs, free.Now, FreeCores.Last) is not { } seats) return null;
        var slot = new PlannedSlot(ask.Slot, ask.Job, _lastRank + 1);
        slot.Set([], ask.Later, free);
        slot.Run(seats, free);
        slot.Book(free, FreeCores.Last, steering);
        if (FirstAt is not { } at || slot.IsInTimeFor(at)) return (slot, seats);
        slot.RemoveFrom(free);
        return null;
    }

    private PlannedSlot? BookFirst(CoreAsk ask, PlannedSlot? previous)
    {
        var first = previous?.Key == ask.Slot ? previous : new PlannedSlot(ask.Slot, ask.Job, FirstWaiting);
        first.AddTo(Free);
        first.Set([], [new LaterWork(ask.Needs, ask.OthersAt ?? Free.Now), .. ask.Later], Free);
        first.Book(Free, FreeCores.Last, steer);
        if (first.Bookings is [var begin, ..] && begin.Workflow == ask.Needs[0].Workflow) return first;
        first.RemoveFrom(Free);
        return null;
    }

    /// <summary>Only offers to slots whose other datacenters are ready exclude each other.</summary>
    private void Offer(List<CoreGrant> offers)
    {
        FreeCores? left = null;
        foreach (var ask in Queue.List(OtherSlots.Ready, OtherSlots.Ready, MayGetOffer))
        {
            if (FindOffer(ask, left ??= Free.Copy()) is not { } seats) continue;
            offers.Add(new CoreGrant(ask.Slot, seats));
            if (ask.Slot == First?.Key) First.RemoveFrom(left);
            var slot = new PlannedSlot(ask.Slot, ask.Job, _lastRank + 1);
            slot.Set([], ask.Later, left);
            slot.Run(seats, left);
            slot.Book(left, FreeCores.Last, steer);
        }

        offers.AddRange((
            from ask in Queue.List(OtherSlots.Later, OtherSlots.Stuck, MayGetOffer)
            let seats = FindOffer(ask, left ?? Free)
            where seats is not null
            select new CoreGrant(ask.Slot, seats)).Take(EarlyOffersMax));

        bool MayGetOffer(CoreAsk ask) => ask.Slot == First?.Key
            ? (left ?? Free).Fits(ask.Needs, FirstWaiting)
            : MayPass(ask, left ?? Free);
    }

    private IReadOnlyList<Seat>? FindOffer(CoreAsk ask, FreeCores free) => JobScope.Run(ask.Slot.Job, () =>
    {
        if (ask.Slot != First?.Key) return TryBegin(ask, free.Copy(), steer)?.Item2;
        var booked = First.Bookings[0];
        return booked.At <= free.Now && free.AreFree(booked.Seats)
            ? booked.Seats
            : free.FindSeats([.. ask.Needs.Select(need => steer(ask.Slot, need))], free.Now, FirstWaiting);
    });
}

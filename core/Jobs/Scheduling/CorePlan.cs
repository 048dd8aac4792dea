using System.Diagnostics;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>Gives out the cores of a datacenter. Started slots come first, with their later workflows.
/// Waiting slots follow, oldest first, and a later one passes only if it delays no booked one.</summary>
/// <remarks>The plan decides itself which inputs call for a new one, and visits only what has changed.
/// A booking moves to a later time only if its own slot takes the cores. Otherwise work that runs too long
/// would let ever more work pass. A booking outlasts the loss of a worker, until its workflow is ready. Two
/// bookings never swap their workers. The forecast steps a copy of the plan, so both book by the same rule.
/// Safety does not depend on the plan.</remarks>
[Fingerprinted]
public sealed partial class CorePlan(Steering steer) : IMachine<PlanInput, PlanEffect, PlanVerdict>
{
    /// <summary>How many waiting slots book cores.</summary>
    public const int BookedMax = 16;

    /// <summary>How many slots get an offer although their other datacenters are not ready. Their gates then
    /// need not ask if those become ready early. But each offer that comes or goes costs a message.</summary>
    public const int EarlyOffersMax = 4;

    private readonly SortedMap<SlotKey, PlannedSlot> _slots = [];
    [NotInFingerprint("follows from _slots")]
    private readonly SortedMap<(Instant At, SlotKey Slot), PlannedSlot> _byChange = [];
    [NotInFingerprint("follows from _slots")]
    private readonly SortedMap<long, PlannedSlot> _unsettledByTurn = [];

    /// <summary>Never, unless an input has called for a new plan.</summary>
    public Instant NextDeadline { get; private set; } = Instant.Never;

    public bool IsDue => NextDeadline != Instant.Never;

    /// <summary>How many inputs may have changed it, so that a forecast can be kept until the next one.
    /// </summary>
    public long Changes { get; private set; }

    public FreeCores Free { get; private set; } = new([]);

    /// <summary>The same workers when nothing runs on them.</summary>
    [field: NotInFingerprint("follows from Free")]
    public FreeCores Idle { get; private set; } = new([]);

    public CoreQueue Queue { get; } = new();

    /// <summary>The first slot of the queue that cannot start.</summary>
    public PlannedSlot? First { get; private set; }

    /// <summary>When it gets its cores.</summary>
    public Instant? FirstAt => First?.Bookings[0].At;

    /// <summary>The workflows of started slots that wait for nothing but cores.</summary>
    public IEnumerable<CoreNeed> Ready =>
        Unsettled.SelectMany(slot => slot.Later).Where(work => work.IsReady).SelectMany(work => work.Needs);

    /// <summary>Of the next slot that gets its turn.</summary>
    internal Rank NextRank { get; private set; } = new(RankGroup.Started);

    internal IEnumerable<PlannedSlot> ByChange => _byChange.Values;

    /// <inheritdoc cref="PlannedSlot.IsUnsettled"/>
    internal IEnumerable<PlannedSlot> Unsettled => _unsettledByTurn.Values;

    public PlanVerdict Step(PlanInput input, Instant now, Outbox<PlanEffect> outbox)
    {
        Free.PassUntil(now);
        var verdict = input switch
        {
            PlanInput.Tick => OnTick(now, outbox),
            PlanInput.WorkersChanged changed => OnWorkersChanged(changed.Workers, now),
            PlanInput.Queued queued => OnQueued(queued.Ask, now),
            PlanInput.OthersExpected expected => OnOthersExpected(expected, now),
            PlanInput.WorkChanged changed => OnWorkChanged(changed),
            PlanInput.Left left => OnLeft(left.Slot),
            PlanInput.RanAsPlanned => OnRanAsPlanned(now),
            PlanInput.OfferTaken taken => OnOfferTaken(taken.Offer),
            _ => throw new UnreachableException($"unhandled {input}"),
        };
        if (verdict == PlanVerdict.Due) NextDeadline = Instant.Sooner(NextDeadline, now);
        if (verdict != PlanVerdict.Settled || input is PlanInput.WorkChanged) Changes++;
        return verdict;
    }

    public void CheckInvariants()
    {
        Queue.CheckInvariants();
        Invariant.Holds(_slots.Keys.All(key => Queue.Find(key) is null));
        Invariant.Holds(_byChange.Count == _slots.Count);
        Invariant.Holds(_slots.Values.All(slot => slot.Rank.IsBefore(NextRank)));
        foreach (var slot in _slots.Values)
            Invariant.Holds(slot.IsUnsettled == _unsettledByTurn.ContainsKey(slot.Rank.Turn));
        Invariant.Holds(Free.Total == Free.Workers.Sum(worker => worker.Free));
        // Between two plans, only the first waiting slot has bookings.
        var ofWaiting = Free.Workers.SelectMany(worker => worker.Uses).Count(use => use.Rank == Rank.Waiting);
        Invariant.Holds(ofWaiting <= (First?.Bookings.Sum(booking => booking.Seats.Count) ?? 0));
        Invariant.Holds(IsDue || First is null || Queue.Find(First.Key) is not null);
    }

    /// <summary>The slots with work that should have ended or become ready by then.</summary>
    public List<SlotKey> ListOverdue(Instant now) =>
        [.. _byChange.Keys.TakeWhile(one => one.At <= now).Select(one => one.Slot)];

    /// <summary>Whether a waiting slot could start now if its other datacenters were ready.</summary>
    public bool HasRoomFor(CoreAsk ask, Instant now) =>
        Free.Total > 0 && JobScope.Run(ask.Slot.Job, () => DraftLine(now).FindSeats(ask)) is not null;

    /// <summary>Whether a workflow of a started slot could start now.</summary>
    public bool HasRoomFor(SlotKey slot, IReadOnlyList<CoreNeed> needs, Instant now) =>
        Free.CopyAt(now).Fits(needs, _slots.GetValueOrDefault(slot)?.Rank ?? Rank.Waiting);

    /// <summary>What a new job would find now.</summary>
    public FreeingStep DescribeRoom(Instant now)
    {
        var line = DraftLine(now);
        line.BookAheadOf(null);
        var idle = line.Free.Workers.Where(worker => worker.Free > 0).ToList();
        var neededAt = idle.Select(worker => worker.FindFirstNeed(now)).DefaultIfEmpty(Instant.Never).Min();
        var free = CoresByWorker.Of(idle.Select(one => one.CountRoom(now, Instant.Never, Rank.New, now)));
        var room = new FreeingStep(Duration.Zero, free) { HasWaiter = First is not null };
        return neededAt == Instant.Never ? room : room with
        {
            Idle = CoresByWorker.Of(idle.Select(worker => worker.Free)),
            NeededIn = Duration.Shorter(neededAt - now, CapacityLimits.WaitMax),
        };
    }

    /// <summary>The core-seconds that running work still needs.</summary>
    public long CountActiveSeconds(Instant now)
    {
        var milliseconds = Int128.Zero;
        foreach (var use in Free.Workers.SelectMany(worker => worker.Uses).Where(use => use.From is null))
            milliseconds += (Int128)(use.EndAt(now) - now).Milliseconds * use.Cores;
        return WaitingWork.ToSeconds(milliseconds);
    }

    /// <summary>Whether a slot that has its turn has booked a core that is free now.</summary>
    public bool AreCoresBookedForStarted(Instant now) =>
        Free.Workers.Any(worker => worker.CountRoom(now, Instant.Never, Rank.Waiting, now) < worker.Free);

    /// <summary>Nothing is booked for work that waits for more or larger workers.</summary>
    internal bool HasWorkersFor(CoreAsk ask) => Idle.Fits(ask.Needs);

    /// <summary>A plan to play forward, with these slots in its queue. It knows the others only as used
    /// cores, until they are attached.</summary>
    internal CorePlan Copy(IEnumerable<CoreAsk> queue, Instant now)
    {
        var copy = new CorePlan(steer)
        {
            Free = Free.CopyAt(now),
            Idle = Idle,
            First = First?.Copy(),
            NextRank = NextRank,
        };
        foreach (var ask in queue) copy.Queue.Set(ask, now);
        return copy;
    }

    internal Instant FindChangeAfter(Instant now) =>
        _byChange.Keys.Select(one => one.At).FirstOrDefault(at => at > now, Instant.Never);

    internal void Attach(PlannedSlot slot)
    {
        _slots.Add(slot.Key, slot);
        slot.NoteNextChange();
        _byChange.Add((slot.NextChange, slot.Key), slot);
        if (slot.IsUnsettled) _unsettledByTurn.Add(slot.Rank.Turn, slot);
    }

    private PlanVerdict OnTick(Instant now, Outbox<PlanEffect> outbox)
    {
        if (!IsDue) return PlanVerdict.Settled;
        NextDeadline = Instant.Never;
        Queue.PassUntil(now);
        foreach (var slot in Unsettled.ToList())
        {
            if (slot.State != BookingState.Current || Free.Total > 0)
                JobScope.Run(slot.Key.Job, () => Serve(slot, outbox));
        }

        Admit(outbox);
        if (Free.Total > 0) Offer(now, outbox);
        return PlanVerdict.Planned;
    }

    private PlanVerdict OnWorkersChanged(IReadOnlyList<WorkerCores> workers, Instant now)
    {
        Free = new FreeCores(workers, now);
        Idle = new FreeCores(workers);
        // While no core is free, nothing else would renew its booking.
        if (First?.Bookings[0].Seats.Any(seat => Free.FindWorker(seat.Worker) is null) == true) First = null;
        First?.MoveTo(Free);
        foreach (var slot in _slots.Values)
        {
            slot.MoveTo(Free);
            if (slot.IsUnsettled) _unsettledByTurn[slot.Rank.Turn] = slot;
        }

        return PlanVerdict.Due;
    }

    private PlanVerdict OnQueued(CoreAsk ask, Instant now)
    {
        Detach(ask.Slot)?.RemoveFrom(Free);
        Queue.Set(ask, now);
        return PlanVerdict.Due;
    }

    private PlanVerdict OnOthersExpected(PlanInput.OthersExpected expected, Instant now)
    {
        var (key, at) = expected;
        if (Queue.Find(key) is not { } ask) return PlanVerdict.Settled;

        var before = Queue.GetOthers(key);
        Queue.Set(ask with { OthersAt = at }, now);
        // The time itself matters only to a slot that books cores.
        var books = First?.Key == key || Queue.InOrder.Take(BookedMax).Any(front => front.Slot == key);
        return books || Queue.GetOthers(key) != before ? PlanVerdict.Due : PlanVerdict.Settled;
    }

    private PlanVerdict OnWorkChanged(PlanInput.WorkChanged changed)
    {
        var (key, job, running, later) = changed;
        Queue.Remove(key);
        var known = Detach(key);
        // Other expected ends free no core.
        var isSame = known?.HasWork(running, later) == true && !later.Any(work => work.IsReady);
        var slot = known ?? new PlannedSlot(key, job, TakeRank());
        slot.Set(running, later, Free);
        Attach(slot);
        return isSame ? PlanVerdict.Settled : PlanVerdict.Due;
    }

    private PlanVerdict OnLeft(SlotKey key)
    {
        if (!_slots.ContainsKey(key) && Queue.Find(key) is null) return PlanVerdict.Settled;
        Detach(key)?.RemoveFrom(Free);
        Queue.Remove(key);
        return PlanVerdict.Due;
    }

    private PlanVerdict OnRanAsPlanned(Instant now)
    {
        foreach (var slot in ListOverdue(now).Select(Detach).OfType<PlannedSlot>())
        {
            slot.PlayUntilNow(Free);
            if (!slot.IsOver) Attach(slot);
        }

        return PlanVerdict.Due;
    }

    private PlanVerdict OnOfferTaken(PlanEffect.Offer offer)
    {
        var ask = Queue.Find(offer.Slot);
        Invariant.Holds(ask is not null);
        Queue.Remove(ask.Slot);
        var slot = new PlannedSlot(ask.Slot, ask.Job, TakeRank());
        slot.Set([], ask.Later, Free);
        slot.Run(offer.Seats, Free);
        Attach(slot);
        return PlanVerdict.Due;
    }

    private Rank TakeRank()
    {
        var rank = NextRank;
        NextRank = rank.Next;
        return rank;
    }

    private WaitingLine DraftLine(Instant now) => new(this, Free.CopyAt(now), steer);

    private PlannedSlot? Detach(SlotKey key)
    {
        if (!_slots.Remove(key, out var slot)) return null;
        _byChange.Remove((slot.NextChange, key));
        _unsettledByTurn.Remove(slot.Rank.Turn);
        return slot;
    }

    private void Serve(PlannedSlot slot, Outbox<PlanEffect> outbox)
    {
        // A slot that has started no longer waits, and must not give way to its own bookings.
        if (First?.Key == slot.Key) DropFirst();
        Detach(slot.Key);
        slot.StartReady(Free, steer, outbox);
        slot.Book(Free, slot.Rank.Next, steer);
        Attach(slot);
    }

    private PlannedSlot? DropFirst()
    {
        var first = First;
        first?.RemoveFrom(Free);
        First = null;
        return first;
    }

    private void Admit(Outbox<PlanEffect> outbox)
    {
        var previous = DropFirst();
        var line = new WaitingLine(this, Free, steer);
        var admitted = new List<SlotKey>();
        foreach (var ask in Queue.List(OtherSlots.None, OtherSlots.Later, MayBeServed))
        {
            if (ask.OthersAt is null && JobScope.Run(ask.Slot.Job, () => line.TryTake(ask)) is { } taken)
            {
                NextRank = taken.Slot.Rank.Next;
                Attach(taken.Slot);
                admitted.Add(ask.Slot);
                outbox.Emit(new PlanEffect.Hold(ask.Slot, taken.Seats));
                continue;
            }

            if (First is null && Free.Total == 0 && ask.OthersAt is null)
            {
                // Nobody can pass it, so it needs no new booking.
                First = previous?.Key == ask.Slot ? previous : null;
                First?.AddTo(Free);
                break;
            }

            First ??= JobScope.Run(ask.Slot.Job, () => BookFirst(ask, previous));
        }

        line.Release();
        admitted.ForEach(Queue.Remove);

        bool MayBeServed(CoreAsk ask) =>
            First is null ? HasWorkersFor(ask) : ask.OthersAt is null && line.MayPass(ask);
    }

    private PlannedSlot? BookFirst(CoreAsk ask, PlannedSlot? previous)
    {
        var first = previous?.Key == ask.Slot ? previous : new PlannedSlot(ask.Slot, ask.Job, Rank.Waiting);
        first.MoveTo(Free);
        return WaitingLine.TryBook(first, ask, Free, steer) ? first : null;
    }

    /// <summary>Only offers to slots whose other datacenters are ready exclude each other.</summary>
    private void Offer(Instant now, Outbox<PlanEffect> outbox)
    {
        if (!Queue.HasSlotsWithOthers) return;
        var line = DraftLine(now);
        foreach (var (ask, seats) in ListOffers(OtherSlots.Ready, OtherSlots.Ready))
        {
            line.Take(ask, seats);
            outbox.Emit(new PlanEffect.Offer(ask.Slot, seats));
        }

        line.Release();
        foreach (var (ask, seats) in ListOffers(OtherSlots.Later, OtherSlots.Stuck).Take(EarlyOffersMax))
            outbox.Emit(new PlanEffect.Offer(ask.Slot, seats));

        IEnumerable<(CoreAsk, IReadOnlyList<Seat>)> ListOffers(OtherSlots first, OtherSlots last) =>
            from ask in Queue.List(first, last, MayGetOffer)
            let seats = JobScope.Run(ask.Slot.Job, () => line.FindSeats(ask))
            where seats is not null
            select (ask, seats);

        bool MayGetOffer(CoreAsk ask) =>
            ask.Slot == First?.Key ? line.Free.Fits(ask.Needs, Rank.Waiting) : line.MayPass(ask);
    }
}

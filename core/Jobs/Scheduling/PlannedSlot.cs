using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>Cores of certain workers that work gets at a later time.</summary>
/// <param name="ReadyAt">When it could start if it had cores.</param>
public sealed record Booking(IReadOnlyList<Seat> Seats, Instant ReadyAt, Instant At)
{
    public int Workflow => Seats[0].Need.Workflow;

    public bool IsLate => At > ReadyAt;

    public Instant End => At + Seats.Max(seat => seat.Need.Length);
}

/// <summary>How the bookings of a slot stand to its work.</summary>
public enum BookingState : byte
{
    Current,

    /// <summary>Its work has gone on as planned, so further workflows need bookings.</summary>
    Incomplete,

    /// <summary>Something unforeseen has happened, so all must be made again.</summary>
    Outdated,
}

/// <summary>A slot that has its turn: the cores that it uses, and those that are booked for its later
/// workflows.</summary>
[Fingerprinted]
public sealed partial class PlannedSlot
{
    /// <summary>Only the next workflows get bookings, because each change of a slot makes them anew.
    /// </summary>
    public const int BookingsMax = 32;

    [NotInFingerprint("follows from the slot")]
    private readonly JobNeeds _job;
    private List<RunningWork> _running = [];
    private List<LaterWork> _later = [];
    private List<Booking> _bookings = [];

    internal PlannedSlot(SlotKey key, JobNeeds job, Rank rank) => (Key, _job, Rank) = (key, job, rank);

    public SlotKey Key { get; }

    public Rank Rank { get; }

    public BookingState State { get; private set; } = BookingState.Outdated;

    /// <summary>By the planned order of the workflows.</summary>
    public IReadOnlyList<Booking> Bookings => _bookings;

    internal IReadOnlyList<LaterWork> Later => _later;

    /// <summary>When work should end or become ready, as last noted.</summary>
    [field: NotInFingerprint("follows from its work")]
    internal Instant NextChange { get; private set; }

    /// <summary>Whether cores that become free early can help it.</summary>
    internal bool IsWaiting => _later.Exists(work => work.IsReady) || _bookings.Exists(one => one.IsLate);

    internal bool IsOver => _running.Count + _later.Count == 0;

    /// <summary>Whether a plan must visit it although none of its work ends.</summary>
    internal bool IsUnsettled =>
        _later.Count + _bookings.Count > 0 && (State != BookingState.Current || IsWaiting);

    internal PlannedSlot Copy() => new(Key, _job, Rank)
    {
        _running = [.. _running],
        _later = [.. _later],
        _bookings = [.. _bookings],
        State = State,
    };

    /// <summary>Whether the same workflows run on the same workers, and the same ones are left.</summary>
    internal bool HasWork(IReadOnlyList<RunningWork> running, IReadOnlyList<LaterWork> later) =>
        HasLater(later) && _running.Select(work => (work.Workflow, work.Worker)).Order()
            .SequenceEqual(running.Select(work => (work.Workflow, work.Worker)).Order());

    /// <summary>Replaces its work. The bookings stay until it books again.</summary>
    /// <param name="later">In the planned order.</param>
    internal void Set(IReadOnlyList<RunningWork> running, IReadOnlyList<LaterWork> later, FreeCores free)
    {
        var isAsPlanned = State != BookingState.Outdated && HasLater(later)
            && _running.Where(work => work.Use.End > free.Now).OrderBy(work => work.Workflow)
                .SequenceEqual(running.OrderBy(work => work.Workflow));
        State = isAsPlanned ? BookingState.Incomplete : BookingState.Outdated;
        foreach (var work in _running) free.Remove(work.Worker, work.Use);
        (_running, _later) = ([.. running], [.. later]);
        foreach (var work in _running) free.Add(work.Worker, work.Use);
    }

    /// <summary>Enters its work into other cores than those that it was booked for.</summary>
    internal void MoveTo(FreeCores free)
    {
        AddTo(free);
        State = BookingState.Outdated;
    }

    internal void AddTo(FreeCores free)
    {
        foreach (var work in _running) free.Add(work.Worker, work.Use);
        foreach (var booking in _bookings) Add(booking, free);
    }

    internal void RemoveFrom(FreeCores free)
    {
        foreach (var work in _running) free.Remove(work.Worker, work.Use);
        foreach (var booking in _bookings) Remove(booking, free);
    }

    /// <summary>Books cores for its later workflows, each as early as possible.</summary>
    /// <param name="rank">It gives way to the bookings before this rank.</param>
    internal void Book(FreeCores free, Rank rank, Steering steer)
    {
        // To book anew at each end of a job with hundreds of workflows would be slow.
        var keepsBookings = _later.Count > BookingsMax && State != BookingState.Outdated;
        var previous = keepsBookings ? [] : _bookings;
        foreach (var booking in previous) Remove(booking, free);
        if (!keepsBookings) _bookings = [];
        BookMore(free, rank, steer, previous);
        State = BookingState.Current;
    }

    /// <summary>The same for those that have no booking yet.</summary>
    private void BookMore(FreeCores free, Rank rank, Steering steer, List<Booking> previous)
    {
        if (_later.Count == _bookings.Count) return;
        var ends = ListEnds();
        foreach (var work in _later)
        {
            if (_bookings.Count == BookingsMax) return;
            if (_bookings.Exists(one => one.Workflow == work.Workflow)) continue;
            var ready = Instant.Later(free.Now, FindReadyAt(work, ends));
            // A slot that waits runs nothing before its start, whatever the workflow depends on.
            if (Rank == Rank.Waiting && _bookings is [var start, ..])
                ready = Instant.Later(ready, start.At);
            var before = previous.Find(one => one.Workflow == work.Workflow);
            // A worker that it needs may only be restarting. Its booking lasts until it is ready.
            var booking = FindBooking(Steer(work, before, steer), ready, before, free, rank)
                ?? (work.IsReady || ready == Instant.Never || Rank == Rank.Waiting ? null : before);
            if (booking is null) continue;
            _bookings.Add(booking);
            Add(booking, free);
            SetEnds(ends, booking);
        }
    }

    /// <summary>Starts the ready workflows that fit beside the bookings of earlier slots.</summary>
    internal void StartReady(FreeCores free, Steering steer, Outbox<PlanEffect> outbox)
    {
        for (var i = 0; i < _later.Count && free.Total > 0; i++)
        {
            var work = _later[i];
            if (!work.IsReady || !free.Fits(work.Needs, Rank)) continue;
            var booking = _bookings.Find(one => one.Workflow == work.Workflow);
            var without = free.Copy();
            if (booking is not null) Remove(booking, without);
            if (without.FindSeats(Steer(work, booking, steer), free.Now, Rank) is not { } seats) continue;
            if (booking is not null && booking.At != free.Now) State = BookingState.Outdated;
            if (booking is not null && _bookings.Remove(booking)) Remove(booking, free);
            _later.RemoveAt(i--);
            Run(seats, free);
            DropBookingsUnder(seats, free);
            outbox.Emit(new PlanEffect.Start(Key, seats));
        }
    }

    /// <summary>A slot does not give way to its own bookings, so their times may no longer hold.</summary>
    private void DropBookingsUnder(IReadOnlyList<Seat> taken, FreeCores free)
    {
        var end = free.Now + taken.Max(seat => seat.Need.Length);
        foreach (var booking in _bookings.FindAll(one => one.At < end && one.Seats.Any(IsTaken)))
        {
            _bookings.Remove(booking);
            Remove(booking, free);
        }

        bool IsTaken(Seat booked) => taken.Any(seat => seat.Worker == booked.Worker);
    }

    internal void Run(IReadOnlyList<Seat> seats, FreeCores free)
    {
        foreach (var (workflow, seat) in Seat.NumberParts(seats))
        {
            Invariant.Holds(free.FindWorker(seat.Worker)?.Free >= seat.Need.Cores);
            Invariant.Holds(!seat.Need.Except.Contains(seat.Worker));
            _running.Add(
                new(workflow, seat.Worker, new CoreUse(seat.Need.Cores, free.Now + seat.Need.Length)));
            free.Add(seat.Worker, _running[^1].Use);
        }
    }

    /// <summary>Whether no later workflow would wait, or hold its cores beyond that time if it did.</summary>
    internal bool IsInTimeFor(Instant at) =>
        _bookings.Count == _later.Count && _bookings.TrueForAll(one => !one.IsLate || one.End <= at);

    /// <summary>Lets its work end as planned, and makes ready what follows.</summary>
    internal void PlayUntilNow(FreeCores free)
    {
        var ended = _running.FindAll(work => work.Use.End <= free.Now);
        foreach (var work in ended) free.Remove(work.Worker, work.Use);
        _running.RemoveAll(work => work.Use.End <= free.Now);
        if (State == BookingState.Current) State = BookingState.Incomplete;
        if (_later.Count == 0) return;
        var (justEnded, open) = (new Instant?[_job.All.Count], ListEnds());
        foreach (var work in ended) justEnded[work.Workflow] = work.Use.End;
        for (var i = 0; i < _later.Count; i++)
        {
            var from = FindReadyAt(_later[i], justEnded);
            var isReady = from <= free.Now && _job.HasEndedBefore(_later[i].Workflow, open);
            _later[i] = _later[i] with { NotBefore = from, IsReady = isReady };
        }
    }

    internal void NoteNextChange()
    {
        NextChange = Instant.Never;
        foreach (var work in _running) NextChange = Instant.Sooner(NextChange, work.Use.End);
        if (_bookings.Count == 0) return;
        var open = ListEnds();
        foreach (var booking in _bookings.Where(one => _job.HasEndedBefore(one.Workflow, open)))
            if (_later.Exists(work => work.Workflow == booking.Workflow && !work.IsReady))
                NextChange = Instant.Sooner(NextChange, booking.ReadyAt);
    }

    private bool HasLater(IReadOnlyList<LaterWork> later) =>
        _later.Select(work => work.Workflow).SequenceEqual(later.Select(work => work.Workflow));

    private static Booking? FindBooking(
        List<CoreNeed> needs, Instant ready, Booking? before, FreeCores free, Rank rank)
    {
        if (free.FindFirst(needs, ready, rank) is not var (at, seats)) return null;
        var booking = new Booking(seats, ready, at);
        // The time never moves later. Otherwise work that runs too long would let ever more work pass.
        return booking.IsLate && at >= before?.At && CanReplace(before, booking, free)
            ? new Booking(before.Seats, ready, Instant.Later(before.At, ready))
            : booking;
    }

    private static void SetEnds(Instant?[] ends, Booking booking)
    {
        foreach (var (workflow, seat) in Seat.NumberParts(booking.Seats))
            ends[workflow] = booking.At + seat.Need.Length;
    }

    private static bool CanReplace(Booking old, Booking booking, FreeCores free) =>
        old.Seats.Count == booking.Seats.Count && old.Seats.Zip(booking.Seats).All(pair =>
            free.FindWorker(pair.First.Worker)?.Cores >= pair.Second.Need.Cores
            && !pair.Second.Need.Except.Contains(pair.First.Worker));

    private Instant FindReadyAt(LaterWork work, Instant?[] ends) =>
        Instant.Later(work.NotBefore, _job.FindReadyAt(work.Workflow, ends));

    /// <summary>Null for a workflow that has ended, and never for one without a booking.</summary>
    private Instant?[] ListEnds()
    {
        var ends = new Instant?[_job.All.Count];
        foreach (var work in _running) ends[work.Workflow] = work.Use.End;
        foreach (var need in _later.SelectMany(work => work.Needs))
            ends.AsSpan(need.Workflow, need.Workers).Fill(Instant.Never);
        foreach (var booking in _bookings) SetEnds(ends, booking);
        return ends;
    }

    /// <summary>A part that is tried again shares a worker with another part only if no other has room.
    /// </summary>
    private List<CoreNeed> Steer(LaterWork work, Booking? booked, Steering steer) =>
    [
        .. from need in work.Needs
           let steered = steer(Key, need)
           let others =
               _running.Where(one => _job.GetFirstPart(one.Workflow) == _job.GetFirstPart(need.Workflow))
           select steered with
           {
               Avoids = [.. steered.Avoids, .. others.Select(one => one.Worker)],
               Booked = [.. booked?.Seats.Select(seat => seat.Worker) ?? []],
           },
    ];

    private void Add(Booking booking, FreeCores free)
    {
        foreach (var seat in booking.Seats) free.Add(seat.Worker, UseOf(booking, seat));
    }

    private void Remove(Booking booking, FreeCores free)
    {
        foreach (var seat in booking.Seats) free.Remove(seat.Worker, UseOf(booking, seat));
    }

    private CoreUse UseOf(Booking booking, Seat seat) =>
        new(seat.Need.Cores, booking.At + seat.Need.Length) { From = booking.At, Rank = Rank };
}

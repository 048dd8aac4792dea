using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Makes a <see cref="CorePlan"/> whenever something changed, and carries it out: ready workflows
/// start, and reserved slots get their cores held.</summary>
/// <remarks>A restart loses all holds. A started slot then waits for cores, ahead of reserved ones.</remarks>
[Fingerprinted]
internal sealed partial class CorePlacement(
    DispatchContext context, WorkerPool workers, ProposedStarts starts, Pauses pauses, AttemptLives lives)
{
    // Ready workflows that may be placed now.
    private readonly PlaceableWork _placeable = new();

    // Cores of reserved slots. Those in _offered stay free for work that can start at once. An offer is due
    // if the job's other datacenters have cores too; only due offers exclude each other.
    private readonly SortedMap<SlotKey, IReadOnlyList<Seat>> _held = [];
    private readonly SortedMap<SlotKey, (IReadOnlyList<Seat> Seats, bool IsDue)> _offered = [];

    // When the other datacenters of a reserved slot's job expect cores, if a gate has told.
    private readonly SortedMap<SlotKey, Instant> _othersAt = [];

    // The last plan gave these cores away, but the log had no room for their start.
    private readonly SortedMap<AttemptKey, IReadOnlyList<Seat>> _unstarted = [];
    private bool _isDue = true;

    /// <summary>What the last plan left.</summary>
    public FreeCores Left { get; private set; } = new([]);

    public KeptCores? Kept { get; private set; }

    /// <summary>The slots that have cores for what they begin with.</summary>
    public IEnumerable<SlotKey> WithCores => _held.Keys.Concat(_offered.Keys);

    public bool HasCores(SlotKey slot) => _held.ContainsKey(slot) || _offered.ContainsKey(slot);

    /// <summary>Something changed that may let waiting work begin.</summary>
    public void SetDue() => _isDue = true;

    /// <summary>The ready workflows of a slot may have changed.</summary>
    /// <param name="wantedUntil">Until when they may be placed; null if no gate wants the slot.</param>
    public void Follow(SlotKey key, Instant? wantedUntil)
    {
        var slot = context.Ledger.Find(key);
        if (slot is not null) pauses.Follow(slot);
        if (slot is not { IsReserved: true }) _othersAt.Remove(key);
        if (wantedUntil is { } until && slot is not null)
            _placeable.Set(
                key, [.. DispatchLedger.ReadyOf(slot).Where(ready => !pauses.IsPaused(ready.Key))], until);
        else _placeable.Remove(key);
    }

    /// <summary>The gates want the slot for longer.</summary>
    public void Prolong(SlotKey slot, Instant until) => _placeable.Prolong(slot, until);

    /// <summary>A gate told when the job's other datacenters expect cores.</summary>
    public void ExpectOthers(SlotRecord slot, Instant at)
    {
        if (OthersAt(slot) is not { } known) return;
        _othersAt[slot.Key] = at;
        // The time matters to the slot that keeps cores, to one that may keep them again, and to an offer.
        var isOfferChanged =
            _offered.TryGetValue(slot.Key, out var offer) && offer.IsDue != at <= context.Now;
        if (Kept?.For.Slot == slot.Key || (known == Instant.Never && at != known) || isOfferChanged) SetDue();
    }

    /// <summary>Makes and carries out a new plan. False if nothing changed since the last one.</summary>
    public bool Place()
    {
        if (!_isDue) return false;
        _isDue = false;
        _placeable.LetGo(context.Now);
        _unstarted.Clear();
        Left = workers.Free();
        RenewHolds();
        var plan = CorePlan.Schedule(Left, Busy(), Queue(), Kept, context.Now);
        Kept = plan.Kept;
        foreach (var (ask, seats) in plan.Offers)
            _offered.Add(ask.Key.Slot, (seats, ask.OthersAt <= context.Now));
        foreach (var (ask, seats) in plan.Grants)
        {
            if (ask.IsBeginning) _held.Add(ask.Key.Slot, seats);
            else Start(ask.Key.Slot, ask.Key.Attempt, seats);
        }

        UseSpareCores();
        return true;
    }

    /// <summary>Ready workflows in the order in which they became ready, then reserved slots by the
    /// submission of their jobs.</summary>
    public IEnumerable<CoreAsk> Queue()
    {
        foreach (var ready in _placeable.InOrder)
        {
            if (starts.Placings.ContainsKey(ready.Key) || _unstarted.ContainsKey(ready.Key)) continue;
            var part = context.Ledger.SpecOf(ready.Key).Part;
            // The first part of a workflow starts the others with it.
            if (ready.Attempt == 1 && part.Index > 0) continue;
            var need = JobScope.Run(ready.Slot.Job, () => starts.NeedOf(ready.Key));
            yield return new CoreAsk(ready.Key, [need])
            {
                PartOf = ready.Attempt > 1 && part.Count > 1 ? ready.Key.Workflow - part.Index : null,
            };
        }

        foreach (var slot in context.Ledger.Reserved)
            if (!_held.ContainsKey(slot.Key)) yield return AskOf(slot);
    }

    public CoreAsk AskOf(SlotRecord slot) => JobScope.Run(slot.Key.Job, () => new CoreAsk(
        new AttemptKey(slot.Key, 0, 0),
        [.. FreeCores.BeginningOf(slot.Needs, workers.Sizes).Select(one => starts.Steer(slot, one))],
        OthersAt(slot)));

    public BusyCores Busy() => new(Active().Select(one => CoreUse.Of(one.Work, one.Length, context.Now)));

    /// <summary>Work that uses cores: placed, held and running, each with its <see cref="CoreNeed.Length"/>.
    /// Work on lost workers uses none.</summary>
    public IEnumerable<(ActiveDispatch Work, Duration Length)> Active()
    {
        var (ledger, now, stamp) = (context.Ledger, context.Now, context.Stamp());
        foreach (var (attempt, placing) in starts.Placings)
            if (workers.Contains(placing.Worker))
                yield return Of(attempt.Slot, attempt.Workflow, placing.Worker, now);
        foreach (var (slot, seats) in _held.Where(hold => ledger.Find(hold.Key) is not null))
            foreach (var seat in seats) yield return Of(slot, seat.Need.Workflow, seat.Worker, now);
        foreach (var (attempt, seats) in _unstarted.Where(one => ledger.Find(one.Key.Slot) is not null))
            foreach (var seat in seats) yield return Of(attempt.Slot, attempt.Workflow, seat.Worker, now);
        foreach (var worker in ledger.LoadedWorkers.Where(workers.Contains))
            foreach (var attempt in ledger.LiveOn(worker))
                yield return Of(
                    attempt.Slot, attempt.Workflow, worker, now - (stamp - ledger[attempt].StartedAt),
                    lives.GetExpectedDuration(attempt));

        (ActiveDispatch, Duration) Of(
            SlotKey key, int workflow, NodeId worker, Instant at, Duration? expected = null)
        {
            var slot = ledger[key];
            var spec = slot.Spec.Workflows[workflow];
            var planned = ExpectedDuration.Of(spec);
            var duration = expected ?? planned;
            return (
                new ActiveDispatch(key.Job, workflow, worker, spec.Cores, at, duration, spec.Overtime),
                slot.Needs.All[workflow].Length - planned + duration);
        }
    }

    /// <summary>The free cores that only earlier or short jobs may have; null if there are none.</summary>
    public CoresHeld? CoresKept()
    {
        var cores = Left.Total - Left.Workers.Sum(worker => worker.Unkept);
        if (Kept is null || cores == 0) return null;
        // What has started comes before every job that only waits.
        var slot = context.Ledger.Find(Kept.For.Slot);
        return new CoresHeld(cores, slot is { IsReserved: true } ? slot.Turn.Submitted : default)
        {
            Idle = CoresByWorker.Of(Left.Workers.Select(worker => worker.Free)),
            NeededIn = Duration.Shorter(Instant.Later(Kept.At, context.Now) - context.Now, CoreWait.Unknown),
        };
    }

    /// <summary>The free cores that are offered to slots which wait for other datacenters.</summary>
    public IEnumerable<CoreBid> Offered() => _offered.SelectMany(offer =>
        offer.Value.IsDue && context.Ledger.Find(offer.Key) is { } slot
            ? AskOf(slot).Needs.Select(need => need.BidIn(context.Datacenter, slot.Turn.Submitted))
            : []);

    /// <summary>Every ready workflow of a slot that is wanted can be placed.</summary>
    public void CheckInvariants(Func<SlotKey, bool> isWanted)
    {
        _placeable.CheckInvariants();
        foreach (var ready in _placeable.InOrder)
            Invariant.Holds(DispatchLedger.ReadyOf(context.Ledger[ready.Slot]).Contains(ready));
        foreach (var ready in context.Ledger.Ready)
            if (isWanted(ready.Slot))
                Invariant.Holds(_placeable.Contains(ready) != pauses.IsPaused(ready.Key));
        // No core is held twice, or held while work runs on it.
        var due = _offered.Values.Where(offer => offer.IsDue).Select(offer => offer.Seats);
        List<Seat> seats = [.. _held.Values.Concat(due).SelectMany(hold => hold)];
        Invariant.Holds(_isDue || workers.Free().TryTake(seats));
    }

    /// <summary><c>after</c> steps that have found no free core run beside the cores of a worker.</summary>
    private void UseSpareCores()
    {
        foreach (var slot in context.Ledger.Reserved)
            if (starts.SpareWorkerFor(slot) is not null && !HasCores(slot.Key))
                _offered.Add(slot.Key, ([], false));
        foreach (var ready in _placeable.InOrder.Where(one => !starts.Placings.ContainsKey(one.Key)))
        {
            if (_isDue) return;
            if (starts.SpareWorkerFor(context.Ledger[ready.Slot]) is not { } worker) continue;
            Start(ready.Slot, ready.Attempt, [new Seat(worker, starts.NeedOf(ready.Key))]);
            // It may have taken a core that is held or kept for others.
            _isDue = true;
        }
    }

    private Instant? OthersAt(SlotRecord slot) =>
        slot.Spec.Datacenters.Count > 1 ? _othersAt.GetValueOrDefault(slot.Key) : null;

    /// <summary>Holds stay while their slots and workers do. A started slot begins on its cores.</summary>
    private void RenewHolds()
    {
        foreach (var (key, (seats, _)) in _offered)
            if (context.Ledger.Find(key) is { IsStarted: true }) _held.Add(key, seats);
        _offered.Clear();
        foreach (var (key, seats) in _held.ToList())
        {
            var isOpen = context.Ledger.Find(key) is { Outcome: null, CancelReason: null };
            var isHeld = isOpen && Left.TryTake(seats);
            if (isHeld && !_placeable.Contains(key)) continue;
            _held.Remove(key);
            if (isHeld) Start(key, attempt: 1, seats);
        }
    }

    /// <summary>If the log has no room, the workflows wait for the next plan.</summary>
    private void Start(SlotKey slot, int attempt, IReadOnlyList<Seat> seats)
    {
        foreach (var parts in seats.GroupBy(seat => seat.Need.Workflow))
        {
            var key = new AttemptKey(slot, parts.Key, attempt);
            if (!_isDue)
                _isDue = !JobScope.Run(slot.Job, () => starts.Place(key, parts.Select(part => part.Worker)));
            if (_isDue) _unstarted[key] = [.. parts];
        }
    }
}

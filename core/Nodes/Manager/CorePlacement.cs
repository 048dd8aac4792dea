using System.Diagnostics;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Steps the <see cref="CorePlan"/>, and carries out its effects: ready workflows start, and
/// reserved slots get their cores held.</summary>
/// <remarks>A restart loses all holds. A started slot then waits for cores, ahead of reserved ones.</remarks>
[Fingerprinted]
internal sealed partial class CorePlacement(
    DispatchContext context, WorkerPool workers, ProposedStarts starts, Pauses pauses, SlotWorks works)
{
    // When each slot stops being wanted, unless a gate confirms it again.
    private readonly DeadlineQueue<SlotKey> _wantedUntil = new();

    // Cores of reserved slots. Those in _offered stay free for work that can start at once.
    private readonly SortedMap<SlotKey, IReadOnlyList<Seat>> _held = [];
    private readonly SortedMap<SlotKey, IReadOnlyList<Seat>> _offered = [];

    // When the other datacenters of a reserved slot's job expect cores, if a gate has told.
    private readonly SortedMap<SlotKey, Instant> _othersAt = [];

    // Many entries of one step can change a slot, and the plan hears of it once.
    private readonly SortedKeys<SlotKey> _changed = [];

    // Slots with only after steps, until these start.
    private readonly SortedKeys<SlotKey> _afterSteps = [];
    private readonly Outbox<PlanEffect> _effects = new();

    public CorePlan Plan { get; } = new((slot, need) => starts.Failures.Steer(context.Ledger[slot], need));

    /// <summary>The slots that have cores for what they begin with.</summary>
    public IEnumerable<SlotKey> WithCores => _held.Keys.Concat(_offered.Keys);

    private bool HasNews => _changed.Count > 0 || workers.HasChanged || Plan.IsDue;

    public bool HasCores(SlotKey slot) => _held.ContainsKey(slot) || _offered.ContainsKey(slot);

    /// <summary>Continues with the slots of the ledger. They keep the order in which they have started.
    /// </summary>
    public void Start()
    {
        foreach (var slot in context.Ledger.Slots.OrderBy(slot => slot.StartedAt))
            JobScope.Run(slot.Key.Job, () => Update(slot.Key));
    }

    /// <summary>The work of a slot, or its expected end, may have changed.</summary>
    public void OnChanged(SlotKey slot) => _changed.Add(slot);

    /// <summary>The ready workflows of a slot may have changed.</summary>
    /// <param name="wantedUntil">Until when they may be placed; null if no gate wants the slot.</param>
    public void Follow(SlotKey key, Instant? wantedUntil)
    {
        if (context.Ledger.Find(key) is { } slot) pauses.Follow(slot);
        if (wantedUntil is { } until) _wantedUntil.Set(key, until);
        else _wantedUntil.Remove(key);
        OnChanged(key);
    }

    /// <summary>The gates want the slot for longer.</summary>
    public void Prolong(SlotKey slot, Instant until) => _wantedUntil.Set(slot, until);

    /// <summary>A gate told when the job's other datacenters expect cores.</summary>
    public void ExpectOthers(SlotRecord slot, Instant at)
    {
        if (slot.Spec.Datacenters.Count == 1) return;
        _othersAt[slot.Key] = at;
        Step(new PlanInput.OthersExpected(slot.Key, at));
    }

    /// <summary>Brings the plan up to date, and carries it out. False if nothing called for that.</summary>
    public bool Place()
    {
        if (!HasNews) return false;
        foreach (var (key, seats) in _offered)
            if (context.Ledger.Find(key) is { IsStarted: true } && _held.TryAdd(key, seats)) OnChanged(key);
        if (workers.TakeChange() is { } change) UpdateWorkers(change);
        UpdateSlots(mayStart: true);
        if (Step(new PlanInput.Tick()) != PlanVerdict.Planned) return false;

        _offered.Clear();
        foreach (var effect in _effects)
        {
            switch (effect)
            {
                case PlanEffect.Start: Start(effect.Slot, effect.Seats); break;
                case PlanEffect.Hold: _held.Add(effect.Slot, effect.Seats); break;
                case PlanEffect.Offer: _offered.Add(effect.Slot, effect.Seats); break;
                default: throw new UnreachableException($"unhandled {effect}");
            }
        }

        UseSpareCores();
        return true;
    }

    /// <summary>Updates the expected ends for somebody who only reads the plan.</summary>
    public void Refresh()
    {
        // Else it would show cores as free that the next plan gives away.
        if (!HasNews) UpdateSlots(mayStart: false);
    }

    /// <summary>The free cores that only earlier or short jobs may have; null if there are none.</summary>
    public CoresHeld? DescribeBooked(FreeingStep room)
    {
        if (room.Idle is not { } idle || idle.Total <= room.Free.Total) return null;
        // What has started comes before every job that only waits.
        var first = Plan.First is { } slot && !Plan.AreCoresBookedForStarted(context.Now)
            ? Plan.Queue.Find(slot.Key)
            : null;
        return new CoresHeld(idle.Total - room.Free.Total, first?.Submitted ?? default)
        {
            Idle = idle,
            NeededIn = Duration.Shorter(room.NeededIn, CoreWait.Unknown),
        };
    }

    /// <summary>The free cores that are offered to slots whose other datacenters are ready.</summary>
    public IEnumerable<CoreBid> Offered() =>
        from key in _offered.Keys
        let ask = Plan.Queue.Find(key)
        where ask is not null && Plan.Queue.GetOthers(key) == OtherSlots.Ready
        from need in ask.Needs
        select need.BidIn(context.Datacenter, ask.Submitted);

    /// <summary>The plan knows what the ledger and the workers say.</summary>
    public void CheckInvariants(Func<SlotKey, bool> isWanted)
    {
        Plan.CheckInvariants();
        if (HasNews) return;
        foreach (var slot in context.Ledger.Reserved)
            Invariant.Holds(_held.ContainsKey(slot.Key) == Plan.Queue.Find(slot.Key) is null);
        Invariant.Holds(Plan.Queue.InOrder.All(ask => context.Ledger.Find(ask.Slot) is { IsReserved: true }));
        Invariant.Holds(context.Ledger.Ready.All(one => !isWanted(one.Slot) || IsWanted(one.Slot)));
        // No core is held twice, or held while work runs on it.
        var held =
            _held.Values.SelectMany(seats => seats).ToLookup(seat => seat.Worker, seat => seat.Need.Cores);
        foreach (var worker in Plan.Free.Workers)
        {
            Invariant.Holds(worker.Used == workers.UsedOn(worker.Id) + held[worker.Id].Sum());
            Invariant.Holds(worker.Used <= worker.Cores || !held.Contains(worker.Id));
        }
    }

    private bool IsWanted(SlotKey slot) => _wantedUntil.TryGet(slot, out _);

    private PlanVerdict Step(PlanInput input)
    {
        _effects.Clear();
        return Plan.Step(input, context.Now, _effects);
    }

    private void UpdateWorkers(PlanInput.WorkersChanged change)
    {
        Step(change);
        // Whether first workflows start together depends on the sizes of the workers.
        _changed.UnionWith(Plan.Queue.InOrder.Where(ask => ask.Job.First.Count > 1).Select(ask => ask.Slot));
        UpdateSlots(mayStart: false);
        foreach (var key in _held.Keys.Reverse().ToList())
        {
            if (AreUsable(_held[key])) continue;
            _held.Remove(key);
            JobScope.Run(key.Job, () => Update(key));
        }

        _changed.UnionWith(_held.Keys);
    }

    private bool AreUsable(IReadOnlyList<Seat> held) =>
        held.All(seat => Plan.Free.FindWorker(seat.Worker) is { } worker && worker.Used <= worker.Cores);

    private void UpdateSlots(bool mayStart)
    {
        while (_wantedUntil.TryPop(context.Now, out var unwanted)) OnChanged(unwanted);
        _changed.UnionWith(Plan.ListOverdue(context.Now));
        if (_changed.Count == 0) return;
        List<SlotKey> changed = [.. _changed];
        _changed.Clear();
        foreach (var key in changed) JobScope.Run(key.Job, () => Update(key));
        foreach (var key in changed.Where(key => mayStart && _held.ContainsKey(key)))
            JobScope.Run(key.Job, () => StartHeld(key));
    }

    private void Update(SlotKey key)
    {
        var slot = context.Ledger.Find(key);
        if (slot is not { Outcome: null, CancelReason: null }) _held.Remove(key);
        if (slot is not { IsReserved: true }) _othersAt.Remove(key);
        if (slot is { Outcome: null, Spec.Workflows: [{ IsAfter: true }] }) _afterSteps.Add(key);
        else _afterSteps.Remove(key);
        Step(Describe(key, slot, _held.GetValueOrDefault(key) ?? []));
    }

    private PlanInput Describe(SlotKey key, SlotRecord? slot, IReadOnlyList<Seat> held)
    {
        if (slot is null) return new PlanInput.Left(key);
        if (slot.IsReserved && held.Count == 0) return new PlanInput.Queued(CreateAsk(slot));

        // A start that was proposed before the slot ended keeps its cores until the ledger refuses it.
        List<RunningWork> running = [.. works.ListRunning(slot, held)];
        if (slot.Outcome is not null && running.Count == 0) return new PlanInput.Left(key);
        return new PlanInput.WorkChanged(
            key, slot.Needs, running, [.. works.ListLater(slot, held, IsWanted(key))]);
    }

    private CoreAsk CreateAsk(SlotRecord slot) =>
        new(slot.Key, slot.Turn.Submitted, slot.Needs, slot.Needs.GetBeginning(workers.Sizes))
        {
            // Until a gate tells, the other datacenters count as ready.
            OthersAt = slot.Spec.Datacenters.Count == 1
                ? null
                : _othersAt.GetValueOrDefault(slot.Key, context.Now),
        };

    /// <summary>A started slot begins on its cores, if it still has them.</summary>
    private void StartHeld(SlotKey key)
    {
        var seats = _held[key];
        var isUsable = AreUsable(seats);
        if (isUsable && !(context.Ledger[key].IsStarted && IsWanted(key))) return;
        _held.Remove(key);
        if (isUsable) Start(key, seats);
        Update(key);
    }

    /// <summary>If the log has no room, the workflows wait for the next plan.</summary>
    private void Start(SlotKey slot, IReadOnlyList<Seat> seats)
    {
        foreach (var parts in seats.GroupBy(seat => seat.Need.Workflow))
        {
            var key = new AttemptKey(slot, parts.Key, context.Ledger[slot].Workflows[parts.Key].Attempts + 1);
            if (JobScope.Run(slot.Job, () => starts.Place(key, parts.Select(part => part.Worker)))) continue;
            OnChanged(slot);
            return;
        }
    }

    /// <summary><c>after</c> steps that have found no free core run beside the cores of a worker.</summary>
    private void UseSpareCores()
    {
        foreach (var slot in _afterSteps.Where(key => !HasCores(key)).Select(key => context.Ledger[key]))
        {
            var isReady = works.ListLater(slot, held: [], IsWanted(slot.Key)).Any(work => work.IsReady);
            if (!(slot.IsReserved || (isReady && !HasNews)) || starts.SpareWorkerFor(slot) is not { } worker)
                continue;
            if (slot.IsReserved)
            {
                _offered.Add(slot.Key, []);
                continue;
            }

            Start(slot.Key, [new Seat(worker, slot.Needs.All[0])]);
            OnChanged(slot.Key);
            // It may have taken a core that is held for others.
            _changed.UnionWith(_held.Keys);
        }
    }
}

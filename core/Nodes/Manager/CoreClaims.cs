using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>Cores that are taken although nothing runs on them yet.</summary>
/// <remarks>Three things take them: a workflow whose start is proposed, a reserved slot that waits for its
/// start, and the first workflow in the queue, for which whole workers are set aside. A job with several
/// datacenters starts when all of them hold its cores. Only the oldest slot keeps free cores idle for this.
/// The others lend theirs, so that jobs neither block each other nor starve.</remarks>
internal sealed class CoreClaims(DispatchContext context, WorkerPool workers)
{
    // Attempts whose start is proposed and not yet committed.
    private readonly SortedMap<AttemptKey, Placing> _placing = [];
    private readonly SortedMap<SlotKey, CoreHold> _holds = [];

    // Reserved slots whose jobs wait for other datacenters that have no workers.
    private readonly SortedKeys<SlotKey> _stuck = [];

    public IReadOnlyDictionary<AttemptKey, Placing> Placings => _placing;

    public IReadOnlyDictionary<SlotKey, CoreHold> Holds => _holds;

    /// <summary>The workflow that workers are set aside for.</summary>
    public AttemptKey? SetAsideFor { get; private set; }

    /// <summary>The slot that may keep free cores until its job's other datacenters have some.</summary>
    public SlotRecord? Oldest => context.Ledger.Reserved.FirstOrDefault(slot => !_stuck.Contains(slot.Key)
        && slot.Spec.Workflows.Where(workflow => workflow.IsFirst)
            .All(workflow => workers.IsLargeEnoughFor(CoreNeed.Of(workflow))));

    /// <summary>Whether there are cores for all that the slot begins with.</summary>
    public bool IsHeldFor(SlotKey slot) => _holds.TryGetValue(slot, out var hold) && hold.IsWhole;

    /// <summary>Whether others may use the cores that are held for this slot.</summary>
    public bool IsLent(SlotKey key, SlotRecord? oldest) => key != oldest?.Key
        && context.Ledger.Find(key) is { IsReserved: true } slot && StartsWithOthers(slot);

    public static bool StartsWithOthers(SlotRecord slot) => slot.Spec.Datacenters.Count > 1;

    /// <summary>Cores of the attempts that one boot of a worker has or is about to get.</summary>
    public int CoresGiven(NodeId worker, BootId boot) =>
        context.Ledger.LiveOn(worker).Where(a => context.Ledger.Find(a)!.Boot == boot)
            .Sum(a => context.Ledger.SpecOf(a).Cores)
        + _placing.Values.Where(p => p.Worker == worker && p.Boot == boot).Sum(p => p.Cores);

    /// <summary>Cores of all attempts that the worker has or is about to get, from any boot.</summary>
    public int CoresGiven(NodeId worker) => context.Ledger.CoresOn(worker)
        + _placing.Values.Where(p => p.Worker == worker).Sum(p => p.Cores);

    /// <summary>Free cores, including those lent to other slots.</summary>
    public int CoresFree(SlotRecord? oldest)
    {
        var free = workers.CoresFree;
        foreach (var (key, hold) in _holds)
            if (IsLent(key, oldest)) free += hold.Total;
        return free;
    }

    /// <summary>How many of them each worker has that a new slot may use.</summary>
    public IEnumerable<int> FreeByWorker(SlotRecord? oldest)
    {
        var lent = LentCores(oldest).ToLookup(held => held.Worker, held => held.Cores);
        var areWorkersLent = SetAsideFor is { } waiting && IsLent(waiting.Slot, oldest);
        return workers.Views.Where(worker => areWorkersLent || !workers.IsHeld(worker.Id))
            .Select(worker => worker.FreeCores + lent[worker.Id].Sum());
    }

    /// <summary>What the oldest slot keeps while it waits for more cores, here or elsewhere.</summary>
    public CoresHeld? HeldBy(SlotRecord? oldest)
    {
        if (oldest is null || !_holds.TryGetValue(oldest.Key, out var hold)) return null;
        if (hold.IsWhole && !StartsWithOthers(oldest)) return null;
        var cores = hold.Total + (SetAsideFor?.Slot == oldest.Key ? workers.CoresSetAside : 0);
        return cores == 0 ? null : new CoresHeld(cores, oldest.Turn.Submitted);
    }

    /// <summary>Proposes to start a workflow, and the parts after it, on workers that have its cores free.
    /// False if the log has no room.</summary>
    public bool Place(AttemptKey attempt, IReadOnlyList<NodeId> on, int cores)
    {
        var bound = on.Select(worker => new BoundWorker(worker, workers.BootOf(worker))).ToList();
        var command = new DispatchCommand.AttemptStarted(attempt, bound[0].Worker, bound[0].Boot)
        {
            Others = bound[1..],
        };
        if (!context.Propose(command)) return false;
        foreach (var one in command.Split())
        {
            _placing.Add(one.Attempt, new Placing(one.Worker, one.Boot, cores));
            workers.Use(one.Worker, cores);
        }

        return true;
    }

    /// <summary>The entry is committed. If the attempt does not start, its cores are free again.</summary>
    public void OnPlaced(DispatchCommand.AttemptStarted started, bool isStarted)
    {
        foreach (var one in started.Split())
        {
            _placing.Remove(one.Attempt, out var placing);
            if (!isStarted) workers.Use(one.Worker, -placing.Cores);
        }
    }

    /// <summary>What a ready workflow needs. All its parts start together; a part that is tried again needs a
    /// worker that runs no other part.</summary>
    public CoreNeed NeedOf(ReadyWorkflow ready)
    {
        var workflows = context.Ledger.Find(ready.Slot)!.Spec.Workflows;
        var need = CoreNeed.Of(workflows[ready.Workflow]);
        if (need.Workers == 1 || ready.Attempt == 1) return need;
        return new CoreNeed(need.Cores) { Except = [.. WorkersOf(ready.Slot, ready.Workflow)] };
    }

    /// <summary>Places the workflows of a started slot on the cores that are held for it. False if the log
    /// has no room.</summary>
    public bool PlaceHeld(SlotKey slot)
    {
        var cores = _holds[slot].Cores;
        while (cores.Count > 0)
        {
            var held = cores[0];
            Use(held, -held.Spec.Cores);
            if (!Place(new AttemptKey(slot, held.Workflow, 1), held.Workers, held.Spec.Cores))
            {
                Use(held, held.Spec.Cores);
                return false;
            }

            cores.RemoveAt(0);
        }

        _holds.Remove(slot);
        return true;
    }

    /// <summary>Holds free cores for the workflows that a slot begins with, as far as there are
    /// any.</summary>
    public CoreHold Hold(SlotRecord slot, List<int> begins, bool mayUseSetAside)
    {
        var found = new List<HeldCores>();
        foreach (var workflow in begins)
        {
            var needed = slot.Spec.Workflows[workflow];
            if (workers.MostFree(CoreNeed.Of(needed), mayUseSetAside) is not { } free) break;
            found.Add(new HeldCores(workflow, free, needed));
            Use(found[^1], needed.Cores);
        }

        var hold = new CoreHold(found, found.Count == begins.Count);
        _holds.Add(slot.Key, hold);
        return hold;
    }

    public void LetGo(SlotKey slot)
    {
        if (!_holds.Remove(slot, out var hold)) return;
        foreach (var held in hold.Cores) Use(held, -held.Spec.Cores);
    }

    /// <summary>The worker is gone or takes no work: releases its held cores.</summary>
    public void LetGoOn(NodeId worker)
    {
        foreach (var (key, hold) in _holds.ToList())
            if (hold.Cores.Any(held => held.Workers.Contains(worker))) LetGo(key);
    }

    /// <summary>Releases cores of ended slots, of the previous first slot, and those that others can use
    /// better.</summary>
    public void LetGoOfUnneeded()
    {
        var oldest = Oldest;
        foreach (var (key, hold) in _holds.ToList())
        {
            var isGone = context.Ledger.Find(key) is not { Outcome: null, CancelReason: null };
            if (!hold.IsWhole || isGone || IsLent(key, oldest)) LetGo(key);
        }
    }

    /// <summary>Sets workers aside: only this workflow gets their free cores.</summary>
    /// <param name="on">Empty if too few are large enough.</param>
    public void SetAside(AttemptKey attempt, IReadOnlyCollection<NodeId> on)
    {
        SetAsideFor = attempt;
        workers.Hold(on);
    }

    /// <summary>No worker is set aside any more.</summary>
    public void Release()
    {
        SetAsideFor = null;
        workers.Hold([]);
    }

    /// <summary>Notes whether the slot's job waits for datacenters without workers. False if that was
    /// known.</summary>
    public bool SetStuck(SlotKey slot, bool isStuck) => isStuck ? _stuck.Add(slot) : _stuck.Remove(slot);

    /// <summary>No worker gets more work than it has cores, and the pool counts all that is taken.</summary>
    public void CheckInvariants()
    {
        workers.CheckInvariants();
        foreach (var (attempt, placing) in _placing)
        {
            Invariant.Holds(!context.Ledger.IsLive(attempt));
            Invariant.Holds(placing.Cores == context.Ledger.SpecOf(attempt).Cores);
        }

        foreach (var worker in workers.Views)
        {
            var held = _holds.Values.SelectMany(hold => hold.OnWorkers).Where(one => one.Worker == worker.Id);
            var used = CoresGiven(worker.Id) + held.Sum(one => one.Cores);
            Invariant.Holds(CoresGiven(worker.Id, worker.Boot) <= worker.Cores);
            Invariant.Holds(workers.UsedOn(worker.Id) == used);
            var free = worker.Standing >= WorkerStanding.OverBudget ? 0 : Math.Max(0, worker.Cores - used);
            Invariant.Holds(worker.FreeCores == free);
        }
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add((long)_placing.Count);
        foreach (var (attempt, placing) in _placing)
        {
            attempt.AddTo(ref fingerprint);
            fingerprint.Add(placing.Worker);
            fingerprint.Add(placing.Boot.Value);
        }

        fingerprint.Add((long)_holds.Count);
        foreach (var (slot, hold) in _holds)
        {
            slot.AddTo(ref fingerprint);
            fingerprint.Add(hold.IsWhole);
            fingerprint.Add((long)hold.Cores.Count);
            foreach (var held in hold.Cores)
            {
                fingerprint.Add((long)held.Workflow);
                foreach (var worker in held.Workers) fingerprint.Add(worker);
            }
        }

        fingerprint.Add((long)_stuck.Count);
        foreach (var slot in _stuck) slot.AddTo(ref fingerprint);
        fingerprint.Add(SetAsideFor is not null);
        SetAsideFor?.AddTo(ref fingerprint);
    }

    /// <summary>Held cores that others may use now.</summary>
    private IEnumerable<(NodeId Worker, int Cores)> LentCores(SlotRecord? oldest) =>
        _holds.Where(hold => IsLent(hold.Key, oldest)).SelectMany(hold => hold.Value.OnWorkers);

    private void Use(HeldCores held, int cores)
    {
        foreach (var worker in held.Workers) workers.Use(worker, cores);
    }

    /// <summary>The workers that run other parts of the workflow, or are about to.</summary>
    private IEnumerable<NodeId> WorkersOf(SlotKey key, int workflow)
    {
        var slot = context.Ledger.Find(key)!;
        foreach (var part in WorkflowParts.Of(slot.Spec.Workflows, workflow))
        {
            var record = slot.Workflows[part];
            if (part != workflow && record.State == WorkflowState.Running) yield return record.Worker;
            if (_placing.TryGetValue(new AttemptKey(key, part, record.Attempts + 1), out var placing))
                yield return placing.Worker;
        }
    }
}

/// <summary>An attempt that is about to start, with its worker and cores.</summary>
internal readonly record struct Placing(NodeId Worker, BootId Boot, int Cores);

/// <summary>Cores that are held for a slot.</summary>
/// <param name="IsWhole">Whether they are enough for all that the slot begins with.</param>
internal sealed record CoreHold(List<HeldCores> Cores, bool IsWhole)
{
    public int Total => Cores.Sum(held => held.Workers.Count * held.Spec.Cores);

    public IEnumerable<(NodeId Worker, int Cores)> OnWorkers =>
        Cores.SelectMany(held => held.Workers.Select(worker => (worker, held.Spec.Cores)));
}

/// <summary>Cores that are held for a workflow and the parts after it, one worker for each.</summary>
internal readonly record struct HeldCores(int Workflow, IReadOnlyList<NodeId> Workers, WorkflowSpec Spec);

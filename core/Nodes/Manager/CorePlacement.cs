using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>Decides what gets free cores: started slots first, then reserved ones by the submission of their
/// jobs.</summary>
/// <remarks>
/// Workflows of started slots are placed in the order in which they became ready. If one fits nowhere, later
/// ones may pass it, so that no cores stay idle. To keep it from starving, a worker is set aside for it, and
/// nothing else is placed there. The work on that worker ends within its duration and timeout. The parts of a
/// workflow are placed together, each on a worker of its own.
/// <para>When a reserved slot's first workflows all have cores, these are held and the gate is told, which
/// starts the slot. If only some cores are free, the first slot in the queue keeps them; others may pass it
/// elsewhere. A restart loses all holds; a started slot then waits for cores, ahead of reserved ones.</para>
/// </remarks>
internal sealed class CorePlacement(
    DispatchContext context,
    WorkerPool workers,
    CoreClaims claims,
    CoreForecast forecast,
    ReservationAnswers answers,
    Pauses pauses)
{
    /// <summary>How many workflows that do not fit are tried in one round.</summary>
    private const int PassedMax = 64;

    // Ready workflows that may be placed now.
    private readonly PlaceableWork _placeable = new();
    private bool _isDue = true;

    /// <summary>Something changed that may let waiting work begin.</summary>
    public void SetDue() => _isDue = true;

    /// <summary>The ready workflows of a slot may have changed.</summary>
    /// <param name="wantedUntil">Until when they may be placed; null if no gate wants the slot.</param>
    public void Follow(SlotKey key, Instant? wantedUntil)
    {
        var slot = context.Ledger.Find(key);
        if (slot is not null) pauses.Follow(slot);
        if (wantedUntil is { } until && slot is not null)
            _placeable.Set(
                key, [.. DispatchLedger.ReadyOf(slot).Where(ready => !pauses.IsPaused(ready.Key))], until);
        else _placeable.Remove(key);
    }

    /// <summary>The gates want the slot for longer.</summary>
    public void Prolong(SlotKey slot, Instant until) => _placeable.Prolong(slot, until);

    /// <summary>Places ready workflows and holds cores for reserved slots. Does nothing if nothing relevant
    /// changed.</summary>
    public void Place()
    {
        if (!_isDue) return;
        _placeable.LetGo(context.Now);
        claims.LetGoOfUnneeded();
        _isDue = !(PlaceHeld() && PlaceStarted());
        if (!_isDue) HoldForReserved();
        answers.OnPlaced();
    }

    /// <summary>Every ready workflow of a slot that is wanted can be placed.</summary>
    public void CheckInvariants(Func<SlotKey, bool> isWanted)
    {
        _placeable.CheckInvariants();
        foreach (var ready in _placeable.InOrder)
            Invariant.Holds(DispatchLedger.ReadyOf(context.Ledger.Find(ready.Slot)!).Contains(ready));
        foreach (var ready in context.Ledger.Ready)
            if (isWanted(ready.Slot))
                Invariant.Holds(_placeable.Contains(ready) != pauses.IsPaused(ready.Key));
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(_isDue);
        _placeable.AddTo(ref fingerprint);
    }

    /// <summary>Places the workflows of started slots on their held cores. False if the log has no
    /// room.</summary>
    private bool PlaceHeld()
    {
        foreach (var key in claims.Holds.Keys.ToList())
        {
            if (context.Ledger.Find(key) is not { IsStarted: true } || !_placeable.Contains(key)) continue;
            if (!claims.PlaceHeld(key)) return false;
        }

        return true;
    }

    /// <summary>Places other workflows of started slots. False if the log has no room.</summary>
    private bool PlaceStarted()
    {
        var passed = 0;
        AttemptKey? first = null;
        foreach (var ready in _placeable.InOrder)
        {
            if (claims.Placings.ContainsKey(ready.Key)) continue;
            // The first part of a workflow starts the others with it.
            if (ready.Attempt == 1 && context.Ledger.SpecOf(ready.Key).Part.Index > 0) continue;
            var need = claims.NeedOf(ready);
            // No worker is large enough, so nothing can be held.
            if (!workers.IsLargeEnoughFor(need)) continue;
            first ??= ready.Key;
            var isFirst = first == ready.Key;
            if (isFirst && claims.SetAsideFor != ready.Key) claims.Release();
            if (workers.CoresFree == 0 || passed == PassedMax) return true;
            if (workers.MostFree(need, mayUseHeld: isFirst) is not { } free)
            {
                if (isFirst) SetAside(ready.Key, need);
                passed++;
                continue;
            }

            if (!claims.Place(ready.Key, free, need.Cores)) return false;
            if (!isFirst) continue;
            first = null;
            claims.Release();
        }

        return true;
    }

    private void HoldForReserved()
    {
        var isFirst = claims.SetAsideFor is not { } waiting
            || context.Ledger.Find(waiting.Slot) is not { IsStarted: true }
            || !_placeable.InOrder.Any(ready => ready.Key == waiting);
        var passed = 0;
        foreach (var slot in InTurn())
        {
            if (claims.Holds.ContainsKey(slot.Key)) continue;
            if (workers.CoresFree == 0) return;
            var begins = BeginningOf(slot.Spec);
            var needs = begins.Select(workflow => CoreNeed.Of(slot.Spec.Workflows[workflow])).ToList();
            if (!isFirst && needs.Any(need => workers.MostFree(need, mayUseHeld: false) is null)) continue;
            if (passed++ == PassedMax) return;
            // It waits for more or larger workers to come; nothing can be held for it.
            if (!needs.All(workers.IsLargeEnoughFor)) continue;
            if (isFirst && claims.SetAsideFor?.Slot != slot.Key) claims.Release();
            var hold = claims.Hold(slot, begins, isFirst);
            if (hold.IsWhole)
            {
                if (isFirst) claims.Release();
                passed--;
                answers.OnHeld(slot.Key);
            }
            else if (isFirst)
            {
                var next = begins[hold.Cores.Count];
                SetAside(new AttemptKey(slot.Key, next, 1), CoreNeed.Of(slot.Spec.Workflows[next]));
                isFirst = false;
            }
            else
            {
                claims.LetGo(slot.Key);
            }
        }

        // Nothing waits for a worker any more.
        if (isFirst) claims.Release();
    }

    /// <summary>Reserved slots by submission time. After the oldest come those that can start at
    /// once.</summary>
    private IEnumerable<SlotRecord> InTurn()
    {
        var oldest = claims.Oldest;
        var others = context.Ledger.Reserved.Where(slot => slot != oldest);
        return (oldest is null ? [] : Enumerable.Repeat(oldest, 1))
            .Concat(others.Where(slot => !CoreClaims.StartsWithOthers(slot)))
            .Concat(others.Where(CoreClaims.StartsWithOthers));
    }

    /// <summary>The workflows that start first, largest first: a small one could take cores of the only
    /// worker that is large enough for another. If they never fit together, only the first of them. Each
    /// stands for all its parts.</summary>
    private List<int> BeginningOf(JobSpec spec)
    {
        List<int> begins = [.. Enumerable.Range(0, spec.Workflows.Count)
            .Where(workflow => spec.Workflows[workflow] is { IsFirst: true, Part.Index: 0 })];
        if (begins.Count == 1) return begins;
        List<int> largestFirst = [.. begins.OrderByDescending(i => spec.Workflows[i].Cores)];
        return workers.FitTogether(largestFirst.Select(i => CoreNeed.Of(spec.Workflows[i])))
            ? largestFirst
            : begins[..1];
    }

    // Keep the same workers until the workflow is placed. Switching to one that looks better would lose the
    // cores that are already free.
    private void SetAside(AttemptKey attempt, CoreNeed need)
    {
        if (claims.SetAsideFor == attempt && workers.Held.Count == need.Workers) return;
        claims.SetAside(attempt, forecast.FirstFor(need));
    }
}

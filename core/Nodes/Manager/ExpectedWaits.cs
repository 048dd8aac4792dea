using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>How long reserved slots wait for cores, and how much work waits in all.</summary>
[Fingerprinted]
internal sealed partial class ExpectedWaits(
    DispatchContext context,
    WorkerPool workers,
    ProposedStarts starts,
    CorePlacement placement,
    Pauses pauses)
{
    /// <summary>How old a forecast may be.</summary>
    private static readonly Duration AgeMax = Duration.FromSeconds(2);

    private readonly SortedMap<SlotKey, (Instant At, int Ahead)> _expected = [];
    private Instant _madeAt;

    // The end of the queue: when its cores are free, and how many workflows it has.
    private Instant _end;
    private int _workflows;
    private int _items;

    private int PlayedMax => context.Config.ForecastMax;

    /// <summary>Workflows of started slots that wait for cores, without those being placed.</summary>
    public int Queued => context.Ledger.Ready.Count - pauses.Count - starts.Placings.Keys.Count(attempt =>
        context.Ledger[attempt.Slot].Workflows[attempt.Workflow].State == WorkflowState.Ready);

    /// <summary>What the gates are told about running and waiting work.</summary>
    /// <param name="kept">Idle cores that a new job would not get.</param>
    public HeartbeatCapacity Capacity(CoresHeld? kept)
    {
        List<ActiveDispatch> active = [.. placement.Active().Select(one => one.Work)];
        if (kept is not null)
            active.Add(new(default, 0, default, kept.Cores, context.Now, kept.NeededIn, default));
        var pending = placement.Queue()
            .ToLookup(ask => ask.OthersAt is null || placement.Kept?.For == ask.Key);
        return HeartbeatCapacity.Of(
            workers.CoresOffered, active,
            [.. pending[true].SelectMany(WorkOf)], context.Now, [.. pending[false].SelectMany(WorkOf)]);
    }

    /// <summary>When the slot gets cores for its first workflows. Zero if it has them.</summary>
    public CoreWait WaitOf(SlotRecord slot)
    {
        if (!slot.IsReserved || placement.HasCores(slot.Key)) return default;
        var isKnown = _expected.ContainsKey(slot.Key);
        if (context.Now - _madeAt > AgeMax || (!isKnown && IsPlayed(slot))) Forecast();
        else if (!isKnown) Estimate([placement.AskOf(slot)]);
        var (at, ahead) = _expected[slot.Key];
        // Kept cores keep their time. Other datacenters let work pass until then, so it must not slip.
        if (placement.Kept is { } kept && kept.For.Slot == slot.Key) at = Instant.Sooner(at, kept.At);
        if (at == Instant.Never) return new CoreWait(CoreWait.Unknown, ahead);
        // Zero would mean that the cores are held.
        var wait = Duration.Longer(at - context.Now, Duration.FromMilliseconds(1));
        return new CoreWait(Duration.Shorter(wait, CapacityLimits.WaitMax), ahead);
    }

    /// <summary>The slot lost its cores, so the last forecast no longer holds for it.</summary>
    public void Forget(SlotKey slot) => _expected.Remove(slot);

    /// <summary>Whether the slot is near the front. It may be, also in a long queue: if it has lost its
    /// cores, or has moved here with its age.</summary>
    private bool IsPlayed(SlotRecord slot) =>
        _items < PlayedMax || context.Ledger.Reserved.Take(PlayedMax).Any(one => one.Key == slot.Key);

    private void Forecast()
    {
        _expected.Clear();
        (_madeAt, _end, _workflows, _items) = (context.Now, context.Now, 0, 0);
        List<CoreAsk> queue = [.. placement.Queue()];
        var played = CoreForecast.Of(
            placement.Left.Copy(), placement.Busy(), queue.Take(PlayedMax), placement.Kept, context.Now);
        foreach (var ask in queue.Take(PlayedMax))
            Append(ask, played.TryGetValue(ask.Key, out var at) ? at : Instant.Never);
        if (queue.Count > PlayedMax) Estimate(queue.Skip(PlayedMax));
    }

    /// <summary>Far back in the queue, all workers that take work count as one large one.</summary>
    private void Estimate(IEnumerable<CoreAsk> asks)
    {
        var cores = workers.CoresWorking;
        foreach (var ask in asks)
        {
            var fits = ask.Needs.All(workers.CanWorkOn);
            Append(ask, fits ? _end : Instant.Never);
            if (!fits) continue;
            foreach (var need in ask.Needs) _end += need.Length / cores * (need.Cores * need.Workers);
        }
    }

    private void Append(CoreAsk ask, Instant at)
    {
        if (at < Instant.Never) _end = Instant.Later(_end, at);
        if (ask.IsBeginning) _expected.Add(ask.Key.Slot, (at, _workflows));
        (_workflows, _items) = (_workflows + ask.Workflows, _items + 1);
    }

    private static IEnumerable<PendingWorkflow> WorkOf(CoreAsk ask) => ask.Needs.SelectMany(
        need => Enumerable.Repeat(new PendingWorkflow(need.Cores, need.Length), need.Workers));
}

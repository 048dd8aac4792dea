using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>How long reserved slots wait for cores, and how long a new job would.</summary>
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

    // Zero would mean that the cores are held.
    private static readonly Duration Soon = Duration.FromMilliseconds(1);

    private readonly SortedMap<SlotKey, (Instant At, int Ahead)> _expected = [];
    private Instant _madeAt;

    // What the last forecast knew: when its last slot starts, and what runs and waits.
    private Instant _lastStart;
    private long _activeSeconds;
    [NotInFingerprint("the sum of the slots in _expected")]
    private WaitingWork _ahead;

    // The same forecast, played to its end, and the changes of the plan that it knows.
    private (CoreForecast Forecast, long Changes)? _forNewJobs;

    /// <summary>Workflows of started slots that wait for cores, without those being placed.</summary>
    public int Queued => context.Ledger.Ready.Count - pauses.Count - starts.Placings.Keys.Count(attempt =>
        context.Ledger[attempt.Slot].Workflows[attempt.Workflow].State == WorkflowState.Ready);

    private CorePlan Plan => placement.Plan;

    private int PlayedMax => context.Config.ForecastMax;

    private bool IsOld => context.Now - _madeAt > AgeMax;

    /// <summary>What the gates are told about running and waiting work.</summary>
    /// <param name="room">What a new job finds now.</param>
    public HeartbeatCapacity Capacity(FreeingStep room)
    {
        var waiting = Plan.Queue.Work.Add([.. Plan.Ready]);
        if (Plan.Queue.InOrder.Count > PlayedMax)
        {
            if (IsOld || _expected.Count < PlayedMax) Forecast(isForNewJobs: false);
            return waiting.ToHeartbeat(Plan.CountActiveSeconds(context.Now), Until(_lastStart));
        }

        if (_forNewJobs is not var (forecast, changes) || changes != Plan.Changes
            || context.Now - forecast.MadeAt > AgeMax)
            _forNewJobs = (forecast = Forecast(isForNewJobs: true), Plan.Changes);
        var work = waiting.ToHeartbeat(Plan.CountActiveSeconds(context.Now), default);
        return forecast.AddSteps(work, room, context.Now);
    }

    /// <summary>When the slot gets cores for its first workflows. Zero if it has them.</summary>
    public CoreWait WaitOf(SlotRecord slot)
    {
        if (!slot.IsReserved || placement.HasCores(slot.Key)) return default;
        // The plan hears of it in the next step.
        if (Plan.Queue.Find(slot.Key) is not { } ask) return new CoreWait(Soon, 0);
        if (Plan.Queue.GetOthers(slot.Key) > OtherSlots.Ready && Plan.HasRoomFor(ask, context.Now))
            return new CoreWait(Soon, 0) { HasRoom = true };

        var isKnown = _expected.ContainsKey(slot.Key);
        if (IsOld || (!isKnown && IsPlayed(slot))) Forecast(isForNewJobs: false);
        else if (!isKnown) Append(ask, Estimate(ask));
        var (at, ahead) = _expected.GetValueOrDefault(slot.Key);
        // A booking keeps its time. Other datacenters let work pass until then, so it must not slip.
        if (Plan.First?.Key == slot.Key && Plan.FirstAt is { } booked) at = Instant.Sooner(at, booked);
        return new CoreWait(at == Instant.Never ? CoreWait.Unknown : Until(at), ahead);
    }

    /// <summary>The slot lost its cores, so the last forecast no longer holds for it.</summary>
    public void Forget(SlotKey slot) => _expected.Remove(slot);

    private Duration Until(Instant at) =>
        Duration.Shorter(Duration.Longer(at - context.Now, Soon), CapacityLimits.WaitMax);

    /// <summary>Whether the slot is near the front. It may be, also in a long queue: if it has lost its
    /// cores, or has moved here with its age.</summary>
    private bool IsPlayed(SlotRecord slot) =>
        Plan.Queue.InOrder.Count <= PlayedMax || _expected.Count < PlayedMax
        || Plan.Queue.InOrder.Take(PlayedMax).Any(ask => ask.Slot == slot.Key);

    private CoreForecast Forecast(bool isForNewJobs)
    {
        placement.Refresh();
        List<CoreAsk> front = [.. Plan.Queue.InOrder.Take(PlayedMax)];
        var forecast = ExecutionTimeEstimator.Play(Plan, front, isForNewJobs, context.Now);
        _expected.Clear();
        (_madeAt, _lastStart) = (context.Now, forecast.LastStart);
        _activeSeconds = front.Count == PlayedMax ? Plan.CountActiveSeconds(context.Now) : 0;
        _ahead = default(WaitingWork).Add([.. Plan.Ready]);
        foreach (var ask in front) Append(ask, forecast.Starts.GetValueOrDefault(ask.Slot, Instant.Never));
        foreach (var ask in Plan.Queue.InOrder.Skip(front.Count)) Append(ask, Estimate(ask));
        return forecast;
    }

    /// <summary>Far back in the queue, a slot is told what a gate would tell a new job.</summary>
    private Instant Estimate(CoreAsk ask) => ask.Needs.All(workers.CanWorkOn)
        ? _madeAt + _ahead.ToHeartbeat(_activeSeconds, _lastStart - _madeAt)
            .EstimateQueue(workers.CoresWorking)
        : Instant.Never;

    private void Append(CoreAsk ask, Instant at)
    {
        _expected.Add(ask.Slot, (at, (int)Math.Min(_ahead.Workflows, int.MaxValue)));
        _ahead = _ahead.Add(ask.Job.Whole);
    }
}

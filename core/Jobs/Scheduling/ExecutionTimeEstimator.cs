using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>What a plan comes to if all work takes its time, and no more comes.</summary>
/// <param name="Starts">When each slot first has cores here. Slots that no workers fit are left out.</param>
/// <param name="LastStart">Of these slots.</param>
/// <param name="Steps">What a new job would find, from <paramref name="MadeAt"/> on.</param>
public sealed record CoreForecast(
    Instant MadeAt, SortedMap<SlotKey, Instant> Starts, Instant LastStart, IReadOnlyList<FreeingStep> Steps)
{
    /// <param name="room">What a new job finds now.</param>
    public HeartbeatCapacity AddSteps(HeartbeatCapacity work, FreeingStep room, Instant now) =>
        Steps is not [var next, ..] ? work : work with
        {
            EstimatedCoresFreeAt = Duration.Longer(MadeAt + next.Offset - now, CoreNeed.LengthMin),
            EstimatedCoresFreeing = Math.Max(0, next.Free.Total - room.Free.Total),
            Steps = [.. Steps.Select(step => step with { Offset = step.Offset - next.Offset })],
        };
}

/// <summary>Plays a copy of the plan forward by planned durations (AD-43). Waiting jobs and gates get their
/// waits from this.</summary>
public sealed class ExecutionTimeEstimator
{
    private readonly CorePlan _plan;

    // The slots of the real plan that the copy has not needed yet.
    private readonly IEnumerator<PlannedSlot> _untouched;
    private readonly SortedKeys<SlotKey> _touched = [];

    // Slots that wait for other datacenters, until they have had room here.
    private readonly CoreQueue _unready = new();
    private readonly SortedMap<SlotKey, Instant> _starts = [];
    private readonly Outbox<PlanEffect> _grants = new();
    private bool _hasUntouched;
    private Instant _now;

    private ExecutionTimeEstimator(CorePlan plan, IReadOnlyList<CoreAsk> queue, Instant now)
    {
        (_plan, _now, _untouched) = (plan.Copy(queue, now), now, plan.ByChange.GetEnumerator());
        _hasUntouched = _untouched.MoveNext();
        foreach (var slot in plan.Unsettled) Touch(slot);
        foreach (var ask in queue.Where(ask => ask.OthersAt > now)) _unready.Set(ask, now);
    }

    /// <param name="queue">The front of the plan's queue.</param>
    /// <param name="isForNewJobs">Whether to go on after the last start, and to record steps.</param>
    public static CoreForecast Play(
        CorePlan plan, IReadOnlyList<CoreAsk> queue, bool isForNewJobs, Instant now)
    {
        var (run, steps) = (new ExecutionTimeEstimator(plan, queue, now), new FreeingSchedule());
        var horizon = now + CapacityLimits.WaitMax;
        while (run._now < horizon && (isForNewJobs || run._starts.Count < queue.Count))
        {
            var next = run.PlayOnce();
            if (isForNewJobs && steps.IsDue(run._now - now, next - now))
                steps.Add(run._plan.DescribeRoom(run._now) with { Offset = run._now - now });
            run._now = next;
        }

        if (run._now >= horizon && run._now != Instant.Never)
        {
            foreach (var ask in queue.Where(ask => plan.Idle.Fits(ask.Needs)))
                run._starts.TryAdd(ask.Slot, horizon);
            steps.Add(
                new(CapacityLimits.WaitMax, CoresByWorker.Of(plan.Idle.Workers.Select(one => one.Cores))));
        }

        return new CoreForecast(now, run._starts, run._starts.Values.Append(now).Max(), steps.ToList());
    }

    /// <summary>Returns when something changes next.</summary>
    private Instant PlayOnce()
    {
        for (; _hasUntouched && _untouched.Current.NextChange <= _now; _hasUntouched = _untouched.MoveNext())
            Touch(_untouched.Current);
        _grants.Clear();
        _plan.Step(new PlanInput.RanAsPlanned(), _now, _grants);
        _plan.Step(new PlanInput.Tick(), _now, _grants);
        foreach (var hold in _grants.Effects.OfType<PlanEffect.Hold>()) _starts.TryAdd(hold.Slot, _now);
        var withRoom = _unready.List(OtherSlots.Ready, OtherSlots.Stuck, ask => _plan.HasRoomFor(ask, _now));
        foreach (var ask in withRoom.ToList())
        {
            _starts.TryAdd(ask.Slot, _now);
            _unready.Remove(ask.Slot);
        }

        var begun = _grants.Effects.OfType<PlanEffect.Offer>()
            .Where(offer => _plan.Queue.GetOthers(offer.Slot) == OtherSlots.Ready).ToList();
        foreach (var offer in begun)
        {
            _starts.TryAdd(offer.Slot, _now);
            _unready.Remove(offer.Slot);
            _plan.Step(new PlanInput.OfferTaken(offer), _now, _grants);
        }

        // The next slot books its cores as soon as the first one has started.
        if (begun.Count > 0) return _now;
        var next = Instant.Sooner(_plan.Queue.NextReady, _plan.FindChangeAfter(_now));
        return _hasUntouched ? Instant.Sooner(next, _untouched.Current.NextChange) : next;
    }

    private void Touch(PlannedSlot slot)
    {
        if (_touched.Add(slot.Key)) _plan.Attach(slot.Copy());
    }
}

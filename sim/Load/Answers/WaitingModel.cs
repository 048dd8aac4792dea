using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>The load that is missing because users waited for the target: stalled, behind the pace, or
/// piled up.</summary>
internal sealed class WaitingModel(WorkflowLoad load)
{
    private const double StallMs = 2000;
    private const double HiccupMs = 500;

    // Of a sum of histogram buckets.
    private static readonly Interval Precision = new(0.98, 1.02);

    private readonly List<Threshold> _limits =
        [.. load.Thresholds.Where(one => ThresholdModel.IsOnTime(one) && ThresholdModel.WantsLess(one))];

    public Interval FindShare()
    {
        if (load is not { Spec: { Rate: null, Iterations: null }, UserTime: > 0 }) return FindPiledUp();
        Interval behind = Interval.Share(load.SumUnsent(unsent => unsent.Stalled), load.UserTime);
        if (load.Spec.Pace is not null || _limits.Count == 0) return behind;
        var waits = load.Stats.SelectMany(one => one.Waits).Where(one => one.PeakLevel == 0);
        var stalled = waits.GroupBy(one => one.Phase)
            .Select(same => same.GroupBy(one => one.Step).Select(FindStalledMs).Aggregate((a, b) => a + b));
        return behind + (stalled.Append(FindSilentMs()).Aggregate(Interval.Larger) * (1.0 / load.UserTime));
    }

    private static double LimitMs(Threshold threshold) => threshold.LimitMillionths / 1e6;

    /// <param name="same">Of one step and phase.</param>
    private Interval FindStalledMs(IEnumerable<WaitStats> same)
    {
        var (step, phase, _) = same.First();
        var limits = _limits.FindAll(one => (one.Step ?? step) == step
            && (one.OwnMetric is null ? one.Phase == phase : phase == Phase.Run));
        if (limits.Count == 0) return 0;
        var stated = Math.Max(StallMs, Math.Max(2 * limits.Min(LimitMs), limits.Max(LimitMs)));
        var limit = Interval.Larger(stated, phase == Phase.Run ? 0 : FindMedianMs(step, phase) * 5);
        var atEnd = new Latencies(same.Select(one => one.AgesAtEnd));
        var atStart = new Latencies(same.Select(one => one.AgesAtStart));
        limit *= Precision;
        return new Interval(atEnd.SumMsBeyond(limit.Most), atEnd.SumMsBeyond(limit.Least))
            - new Interval(atStart.SumMsBeyond(limit.Most), atStart.SumMsBeyond(limit.Least));
    }

    private Interval FindMedianMs(string step, Phase? phase)
    {
        IEnumerable<RequestCounts> own = load.Stats.SelectMany(one => one.Steps)
            .Where(one => one.Name == step && (phase is null || one.Traffic is not null));
        var times = (own.Any() ? own : load.Stats)
            .Select(one => phase is { } known ? one.Traffic?.Of(known) : one.Succeeded);
        return new Latencies(times).FindPercentileMs(0.5m);
    }

    /// <summary>The time that users waited while no request succeeded. The timeline tells it only to an
    /// interval.</summary>
    private Interval FindSilentMs()
    {
        var ofResponses = _limits.FindAll(one => one.Phase is null or Phase.Run);
        if (ofResponses.Count == 0) return 0;
        var names = load.Stats.SelectMany(one => one.Steps).Select(one => one.Name).DefaultIfEmpty("");
        var onAll = ofResponses.Where(one => one is { Step: null, OwnMetric: null }).Select(LimitMs);
        var largest = names.Select(name => FindMedianMs(name, null).Most * 5)
            .Concat([StallMs, 2 * onAll.DefaultIfEmpty(double.PositiveInfinity).Min()]).Max();
        var lengthMs = load.Stats.Max(one => one.Timeline.Seconds) * 1000;
        var intervals = from timeline in load.Stats.Select(one => one.Timeline)
                        from interval in timeline.Intervals.Index()
                        let second = (timeline.First + interval.Index) * timeline.Seconds
                        group interval.Item by second * 1000 / lengthMs
                        into same
                        orderby same.Key
                        select same;
        // The sure age of the current silence, and whether there is one at all.
        var (lost, ageMs, silences, all) = (0.0, 0.0, 0, 0.0);
        foreach (var same in intervals)
        {
            var waiting = same.Sum(one => one.Waiting);
            var isSilent = same.All(one => one.FirstAnswer is null && one.Requests == one.Errors);
            if (isSilent && ageMs >= largest) lost += waiting;
            ageMs = isSilent ? ageMs + Math.Min(lengthMs, waiting) : 0;
            silences += isSilent || 2 * lengthMs > StallMs ? 1 : 0;
            all += waiting;
        }

        return new Interval(lost, silences == 0 ? 0 : all);
    }

    private Interval FindPiledUp()
    {
        var times = load.Stats.SelectMany(one => one.Iterations?.Backlogs ?? []).GroupBy(one => one.Left);
        var piledUp = times.Select(FindPiledUp).Aggregate(default(Interval), (sum, one) => sum + one);
        var open = Interval.Larger(piledUp, load.SumIterations(all => all.Unfinished));
        var begun = load.SumIterations(all => all.Begun);
        return new Interval(Interval.Share(open.Least, begun), Interval.Share(open.Most, begun));
    }

    /// <summary>What has piled up in the second half of a constant rate, and at most as much in the first.
    /// </summary>
    private static Interval FindPiledUp(IEnumerable<Backlog> same)
    {
        double growth = same.Sum(one => one.AtEnd - one.AtMiddle);
        var length = same.Max(one => one.Length);
        var perMs = same.Sum(one => one.Begun) / (length.Nanoseconds / 1e6);
        var isSteady = same.Min(one => one.Fastest) <= length / 2;
        var isBeyondChance = growth * growth > 9 * (same.Sum(one => one.Overtaken) + 1);
        if (!isSteady || !isBeyondChance || growth <= Math.Floor(perMs * HiccupMs)) return 0;
        return new Interval(growth > perMs * StallMs ? growth : 0, 2 * growth);
    }
}

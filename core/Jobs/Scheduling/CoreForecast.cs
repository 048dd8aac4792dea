using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>When waiting work gets its cores: the plan, played forward by planned durations.</summary>
public static class CoreForecast
{
    /// <summary>When each item first has cores here. Items that no workers fit are left out.</summary>
    /// <remarks>Uses up <paramref name="free"/> and <paramref name="busy"/>.</remarks>
    public static SortedMap<AttemptKey, Instant> Of(
        FreeCores free, BusyCores busy, IEnumerable<CoreAsk> queue, KeptCores? kept, Instant now)
    {
        SortedMap<AttemptKey, Instant> starts = [];
        List<CoreAsk> waiting = [.. queue];
        while (waiting.Count > 0 && now != Instant.Never)
        {
            busy.EndUntil(now, free);
            var plan = CorePlan.Schedule(free, busy, waiting, kept, now);
            foreach (var (ask, _) in plan.Grants) Start(ask);
            foreach (var (ask, seats) in plan.Offers)
            {
                starts.TryAdd(ask.Key, now);
                if (ask.OthersAt > now || !free.TryTake(seats)) continue;
                busy.Add(seats, now);
                Start(ask);
            }

            kept = plan.Kept;
            var end = busy.InOrder is [var next, ..] ? next.End : Instant.Never;
            // The next item keeps cores as soon as the first one has started.
            if (kept is not null && !waiting.Exists(ask => ask.Key == kept.For)) continue;
            Invariant.Holds(end >= now);
            now = kept?.At > now ? Instant.Sooner(end, kept.At) : end;
        }

        return starts;

        void Start(CoreAsk ask)
        {
            starts.TryAdd(ask.Key, now);
            waiting.RemoveAt(waiting.FindIndex(one => one.Key == ask.Key));
        }
    }
}

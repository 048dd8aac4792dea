using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Cluster.Targets;

/// <summary>A target for the load of all datacenters. It counts every request.</summary>
/// <remarks>Requests arrive in batches. The target's state at the end of a batch counts for all of
/// it.</remarks>
public sealed class SystemUnderTest(PlannedTarget plan)
{
    /// <summary>Up to this percentage of its capacity, the target is not slower.</summary>
    public const int KneePercent = 70;

    private const long TimesMax = 1_000_000;

    private readonly SortedMap<AttemptKey, TargetCount> _counts = [];
    private readonly SortedMap<string, List<SeenLatency>> _seen = [];
    private readonly SortedMap<string, long> _answered = [];
    private readonly SortedMap<string, int> _slowFrom = [];

    public PlannedTarget Plan { get; } = plan;

    /// <summary>Requests per second from all load processes together.</summary>
    public long RequestsPerSecond { get; private set; }

    /// <summary>Counts for all workloads together.</summary>
    public TargetCount Total { get; private set; }

    /// <summary>Counts for a workload.</summary>
    public TargetCount CountOf(AttemptKey attempt) => _counts.GetValueOrDefault(attempt);

    /// <summary>Latencies of each batch for a datacenter, oldest first.</summary>
    public IReadOnlyList<SeenLatency> SeenFrom(string datacenter) =>
        _seen.TryGetValue(datacenter, out var seen) ? seen : [];

    /// <summary>How many times slower it answers a datacenter now.</summary>
    public long TimesFor(string datacenter, Instant now)
    {
        var times = (long)_slowFrom.GetValueOrDefault(datacenter, 1) * TimesAt(RequestsPerSecond, Plan);
        foreach (var spell in Plan.Spells)
            if (IsNow(spell, now)) times = Math.Min(TimesMax, times * spell.Times);
        return times;
    }

    /// <summary>How many times slower it answers under a load.</summary>
    /// <remarks>Below the knee, it is not slower. Above, the factor grows with the square of the excess. So
    /// load matters much there.</remarks>
    public static int TimesAt(long requestsPerSecond, PlannedTarget plan)
    {
        const int Most = 100 - KneePercent;
        var percent = (int)Math.Min(100, 100 * requestsPerSecond / plan.RequestsPerSecondMax);
        var over = Math.Max(0, percent - KneePercent);
        return 1 + ((plan.SaturatedTimes - 1) * over * over / (Most * Most));
    }

    /// <summary>A workload starts to send, or stops with a negative rate.</summary>
    internal void ChangeLoad(long requestsPerSecond) => RequestsPerSecond += requestsPerSecond;

    /// <summary>Answers one datacenter this many times slower.</summary>
    internal void SlowFrom(string datacenter, int times) => _slowFrom[datacenter] = times;

    internal void Heal() => _slowFrom.Clear();

    /// <summary>Answers the next requests of a workload.</summary>
    /// <param name="timeout">How long the workload waits for a response.</param>
    internal TargetResponses Serve(
        AttemptKey attempt, string datacenter, long requests, Duration timeout, Instant now,
        bool isReached = true)
    {
        var known = CountOf(attempt);
        var (errors, unanswered) = SharesAt(now);
        var silent = isReached ? Share(known.Requests, requests, unanswered) : requests;
        var refused = Math.Min(requests - silent, Share(known.Requests, requests, errors));
        var count = new TargetCount(requests, silent);
        _counts[attempt] = known.With(count);
        Total = Total.With(count);

        var distance = Plan.Distances
            .Where(distance => distance.Datacenter == datacenter)
            .Sum(distance => distance.RoundTrip.Nanoseconds / 1000);
        var times = TimesFor(datacenter, now);
        // A datacenter's attempts go on in one cycle. Otherwise short ones would all get its first latencies.
        var before = _answered.GetValueOrDefault(datacenter);
        _answered[datacenter] = before + requests - silent - refused;
        var most = timeout.Nanoseconds / 1000;
        List<(long Microseconds, long Count)> responses =
        [
            .. ResponseTimes.Of(before, requests - silent - refused)
                .Select(response => (Latency(response.Microseconds), response.Count)),
        ];
        if (responses.Count > 0)
        {
            var slowest = Math.Min(most, Latency(ResponseTimes.SlowestMicroseconds));
            Note(datacenter, new SeenLatency(
                now, attempt.Slot.Job, Math.Min(most, responses[0].Microseconds), slowest, requests));
        }

        var inTime = responses.TakeWhile(response => response.Microseconds < most).ToList();
        return new TargetResponses(
            inTime,
            // Errors take no time to compute.
            refused == 0 ? [] : [(Math.Min(most, distance + 100), refused)],
            responses.Skip(inTime.Count).Sum(response => response.Count),
            timeout,
            silent);

        long Latency(long usual) => (usual * times * Plan.LatencyPerThousand / 1000) + distance;
    }

    private void Note(string datacenter, SeenLatency latency)
    {
        if (!_seen.TryGetValue(datacenter, out var seen)) _seen.Add(datacenter, seen = []);
        seen.Add(latency);
    }

    /// <summary>Of a thousand requests, how many get an error and how many no answer.</summary>
    private (long Errors, long Unanswered) SharesAt(Instant now)
    {
        var (errors, unanswered) = ((long)Plan.ErrorsPerThousand, 0L);
        foreach (var spell in Plan.Spells)
        {
            if (!IsNow(spell, now)) continue;
            errors += spell.ErrorsPerThousand;
            unanswered += spell.UnansweredPerThousand;
        }

        if (RequestsPerSecond > Plan.RequestsPerSecondMax)
        {
            var tooMany = 1000 - (1000 * Plan.RequestsPerSecondMax / RequestsPerSecond);
            errors += tooMany / 2;
            unanswered += tooMany / 2;
        }

        return (Math.Min(1000, errors), Math.Min(1000, unanswered));
    }

    private static bool IsNow(TargetSpell spell, Instant now) =>
        now >= Instant.Zero + spell.At && now < Instant.Zero + spell.Until;

    // Gives the exact share of all requests so far, for any batches.
    private static long Share(long before, long requests, long perThousand) =>
        ((before + requests) * perThousand / 1000) - (before * perThousand / 1000);
}

/// <summary>The latencies of a batch.</summary>
/// <param name="Quickest">The fastest answer, in microseconds.</param>
/// <param name="Slowest">The slowest answer that a large batch would have had, in microseconds.</param>
public readonly record struct SeenLatency(Instant At, JobId Job, long Quickest, long Slowest, long Requests);

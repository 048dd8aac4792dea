using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Latency targets in milliseconds, from 1 to <see cref="TargetMsMax"/> and not falling. A null
/// percentile is not judged.</summary>
public readonly record struct LatencySlo(int? P50Ms, int? P95Ms, int? P99Ms)
{
    /// <summary>A day.</summary>
    public const int TargetMsMax = 24 * 3600 * 1000;

    /// <summary>No targets.</summary>
    public static readonly LatencySlo None;

    public bool IsNone => this == None;

    /// <summary>Adds the targets of a job. The other targets are adjusted if they would contradict
    /// them.</summary>
    public LatencySlo With(int? p50Ms, int? p95Ms, int? p99Ms)
    {
        var p99 = p99Ms ?? AtLeast(P99Ms, p95Ms ?? p50Ms);
        var p95 = p95Ms ?? AtMost(AtLeast(P95Ms, p50Ms), p99);
        var p50 = p50Ms ?? AtMost(P50Ms, p95 ?? p99);
        return new LatencySlo(p50, p95, p99);
    }

    /// <summary>The stricter target of each percentile.</summary>
    public LatencySlo Strictest(LatencySlo other) => new(
        AtMost(P50Ms, other.P50Ms) ?? other.P50Ms,
        AtMost(P95Ms, other.P95Ms) ?? other.P95Ms,
        AtMost(P99Ms, other.P99Ms) ?? other.P99Ms);

    /// <summary>The lowest percentile that a request misses, with all requests that miss it. Null if each
    /// meets every target. Requests are judged one by one, so a fast one cannot hide a slow one.</summary>
    /// <param name="measure">A request's milliseconds at a percentile.</param>
    public (int Percent, int TargetMs, List<(T Request, long Ms)> Slow)? FindMiss<T>(
        IReadOnlyList<T> requests, Func<T, int, long> measure)
    {
        foreach (var (percent, target) in ((int, int?)[])[(50, P50Ms), (95, P95Ms), (99, P99Ms)])
        {
            if (target is not { } ms) continue;
            var slow = requests.Select(one => (Request: one, Ms: measure(one, percent)))
                .Where(one => one.Ms > ms).ToList();
            if (slow.Count > 0) return (percent, ms, slow);
        }

        return null;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(P50Ms is null or >= 1 and <= TargetMsMax);
        Invariant.Holds(P95Ms is null or >= 1 and <= TargetMsMax);
        Invariant.Holds(P99Ms is null or >= 1 and <= TargetMsMax);
    }

    private static int? AtLeast(int? target, int? bound) => target < bound ? bound : target;

    private static int? AtMost(int? target, int? bound) => target > bound ? bound : target;
}

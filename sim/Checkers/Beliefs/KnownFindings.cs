using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Checkers.Beliefs;

/// <summary>Which targets a gate may call slow for a datacenter (AD-42), from the numbers that it has heard.
/// </summary>
/// <remarks>It may, if a request did clearly worse there than elsewhere at the same time. It also may if the
/// same work did so before and after it ran elsewhere.</remarks>
internal sealed class KnownFindings(SloConfig settings)
{
    // The gate takes times for the same that differ by less.
    private static readonly Duration Blur = Duration.FromSeconds(2);

    private readonly List<Heard> _heard = [];
    private readonly HashSet<(string Datacenter, string Target)> _told = [];

    public bool MayBlame(string datacenter, string target)
    {
        var all = _heard.FindAll(one => RequestName.TargetOf(one.Latency.Request) == target);
        var pairs = (from bad in all
                     where bad.Datacenter == datacenter
                     from good in all
                     where good.Datacenter != datacenter && IsWorse(bad.Latency, good.Latency)
                     select (Bad: bad, Good: good)).ToList();
        return _told.Contains((datacenter, target))
            || pairs.Exists(pair =>
                pair.Bad.From <= pair.Good.Until + Blur && pair.Good.From <= pair.Bad.Until + Blur)
            || pairs.Where(pair => pair.Bad.IsRun && pair.Good.IsRun).GroupBy(pair => pair.Good).Any(same =>
                same.Any(pair => pair.Bad.From < same.Key.From)
                    && same.Any(pair => pair.Bad.From > same.Key.From));
    }

    public int CountSuspected(string datacenter) =>
        _heard.Select(one => RequestName.TargetOf(one.Latency.Request))
        .Concat(_told.Select(one => one.Target)).Distinct().Count(target => MayBlame(datacenter, target));

    /// <param name="isRun">Whether they are of a whole job. Otherwise they are from a heartbeat.</param>
    public void OnMeasured(string datacenter, IEnumerable<RequestLatency> requests, bool isRun, Instant now)
    {
        foreach (var latency in requests.Where(one => isRun || one.Samples >= settings.MinSampleCount))
            _heard.Add(new Heard(datacenter, latency, now - latency.From, now - latency.Summary.Age, isRun));
    }

    public void OnShared(SharedFinding told)
    {
        if (told.Better is not null) _told.Add((told.Datacenter, RequestName.TargetOf(told.Latency.Request)));
    }

    /// <summary>The expected latency is the target, or that of the other datacenter if it is higher.
    /// </summary>
    private bool IsWorse(RequestLatency own, RequestLatency other)
    {
        if (own.Request != other.Request) return false;
        var margin = Math.Max(0.1, 0.1 * settings.MinSampleCount / Math.Min(own.Samples, other.Samples));
        if (ShareFailed(own) + 1e-9 >= (3 * ShareFailed(other)) + margin) return true;
        return HasLatencies(own) && HasLatencies(other)
            && (IsSlow(own.Summary.P50Ms, own.Target.P50Ms, other.Summary.P50Ms, settings.Slow.P50)
                || IsSlow(own.Summary.P95Ms, own.Target.P95Ms, other.Summary.P95Ms, settings.Slow.P95)
                || IsSlow(own.Summary.P99Ms, own.Target.P99Ms, other.Summary.P99Ms, settings.Slow.P99));

        static double ShareFailed(RequestLatency one) => (double)one.Failed / one.Samples;

        static bool IsSlow(double ms, int? wantedMs, float otherMs, double times) =>
            wantedMs is { } target && ms / Math.Max(target, otherMs) >= times;

        bool HasLatencies(RequestLatency one) => 2 * (one.Samples - one.Failed) >= settings.MinSampleCount;
    }

    private sealed record Heard(
        string Datacenter, RequestLatency Latency, Instant From, Instant Until, bool IsRun);
}

using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Checkers.Beliefs;

/// <summary>Which targets a gate may and must call slow for a datacenter (AD-42), from the latencies that it
/// has heard.</summary>
/// <remarks>It may, once it has heard of a request that does clearly worse there than elsewhere. It must, if
/// two datacenters measure that at the same time, and have never measured anything else.</remarks>
internal sealed class KnownFindings(SloConfig settings)
{
    private static readonly Duration SameTime = Duration.FromSeconds(10);

    private readonly Dictionary<string, List<Measured>> _requests = [];
    private readonly HashSet<(string Datacenter, string Target)> _suspects = [];
    private readonly HashSet<(string Datacenter, string Request)> _doubtful = [];

    public bool MayBlame(string datacenter, string target) => _suspects.Contains((datacenter, target));

    public int CountSuspected(string datacenter) => _suspects.Count(one => one.Datacenter == datacenter);

    /// <summary>Returns the targets that the gate must now call slow for this datacenter.</summary>
    public List<string> OnReported(string datacenter, DatacenterSlo slo, Instant now) =>
    [
        .. slo.Requests.Where(one => settings.IsEnabled && one.Samples >= settings.MinSampleCount)
            .Where(one => Add(new Measured(datacenter, one, now, IsShared: false)))
            .Select(one => RequestName.TargetOf(one.Request)),
    ];

    public void OnShared(SharedFinding told, Instant now)
    {
        if (told.Better is not null)
            _suspects.Add((told.Datacenter, RequestName.TargetOf(told.Latency.Request)));
        Add(new Measured(told.Datacenter, told.Latency, now, IsShared: true));
    }

    /// <summary>Returns whether its datacenter must be blamed.</summary>
    private bool Add(Measured news)
    {
        var request = news.Latency.Request;
        if (!_requests.TryGetValue(request, out var all)) _requests.Add(request, all = []);
        var before = all.FindAll(one => one.Datacenter == news.Datacenter);
        news = news with
        {
            Strictest = before.Aggregate(news.Latency.Target, (sum, one) => sum.Strictest(one.Strictest)),
            First = before.Select(one => one.First).Append(news.HeardAt - news.Latency.From).Min(),
        };
        all.RemoveAll(one => one.Datacenter == news.Datacenter && one.IsShared == news.IsShared);
        all.Add(news);
        foreach (var own in all)
            foreach (var other in all.Where(one => one.Datacenter != own.Datacenter))
            {
                if (IsWorse(own.Latency, own.Strictest, other.Latency))
                    _suspects.Add((own.Datacenter, RequestName.TargetOf(request)));
                if (!IsWorse(own.Latency, own.Latency.Target, other.Latency))
                    _doubtful.Add((own.Datacenter, request));
            }

        if (!IsWorse(news.Latency, news.Latency.Target, other: null))
            _doubtful.Add((news.Datacenter, request));
        return !_doubtful.Contains((news.Datacenter, request)) && all.Exists(other =>
            other is { IsShared: false } && other.Datacenter != news.Datacenter
            && other.Until + SameTime >= news.Until && other.HeardAt - other.Latency.From >= news.First);
    }

    /// <summary>The expected latency is the target, or that of the other datacenter if it is higher.
    /// </summary>
    private bool IsWorse(RequestLatency own, LatencySlo wanted, RequestLatency? other)
    {
        if (ShareFailed(own) >= (3 * ShareFailed(other)) + 0.1) return true;
        return HasLatencies(own) && HasLatencies(other)
            && (IsSlow(own.P50Ms, wanted.P50Ms, other?.P50Ms, settings.Slow.P50)
                || IsSlow(own.P95Ms, wanted.P95Ms, other?.P95Ms, settings.Slow.P95)
                || IsSlow(own.P99Ms, wanted.P99Ms, other?.P99Ms, settings.Slow.P99));

        static double ShareFailed(RequestLatency? one) => one is null ? 0 : (double)one.Failed / one.Samples;

        static bool IsSlow(double ms, int? wantedMs, float? otherMs, double times) =>
            wantedMs is { } target && ms / Math.Max(target, otherMs ?? 0) >= times;

        bool HasLatencies(RequestLatency? one) =>
            !(2 * (one?.Samples - one?.Failed) < settings.MinSampleCount);
    }

    /// <param name="IsShared">Whether another gate has told it.</param>
    private sealed record Measured(string Datacenter, RequestLatency Latency, Instant HeardAt, bool IsShared)
    {
        public LatencySlo Strictest { get; init; }

        /// <summary>When the datacenter began to measure the request.</summary>
        public Instant First { get; init; }

        public Instant Until => HeardAt - Latency.Until;
    }
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>What evidence says of a job's targets in a datacenter, best first.</summary>
public enum TargetStanding : byte { Unblamed, Slow, Failing }

/// <summary>A target that does worse in a datacenter than elsewhere.</summary>
/// <param name="Target">Scheme, host and port; or the name of a script that tells none.</param>
/// <param name="IsFailing">Whether it fails more often. Otherwise it is slower.</param>
/// <param name="Age">Since that was measured.</param>
public sealed record SlowTarget(string Target, bool IsFailing, Duration Age)
{
    /// <param name="place">Such as <c>in east</c>.</param>
    public string Describe(string place) =>
        $"{Target} {(IsFailing ? "fails more often" : "responds slower")} {place} than elsewhere "
        + $"(measured {DescribeAge(Age)})";

    public static string DescribeAge(Duration age) => age < Duration.FromMinutes(1)
        ? $"{age.Milliseconds / 1000} s ago"
        : $"{age.Milliseconds / 60_000} min ago";
}

/// <summary>What is proven of a request in a datacenter.</summary>
/// <param name="Better">What another datacenter measured; null if the request does well here.</param>
[Fingerprinted]
internal sealed partial record RequestFinding(Measurement Own, RequestLatency? Better)
{
    public bool Holds(Instant now) => now - Own.Until < LatencyComparisons.HoldsFor;

    public bool Blames(Instant now) => Better is not null && Holds(now);
}

/// <summary>What a gate knows of the requests of one datacenter.</summary>
[Fingerprinted]
internal sealed partial class DatacenterFindings(SloConfig config)
{
    // With one target, the network between the two may be the reason. With one work, that work may be.
    private const int SlowEverywhereMin = 2;

    public SloHealthClassifier Health { get; } = new(config);

    /// <summary>Its last heartbeat's; null if this gate knows it only from other gates.</summary>
    public DatacenterSlo? Slo { get; set; }

    public Instant HeardAt { get; set; }

    /// <summary>By the name of the request.</summary>
    public SortedMap<string, RequestFinding> Requests { get; } = [];

    /// <summary>Of the requests in its last heartbeat, by their names.</summary>
    public SortedMap<string, RequestBatches> Batches { get; set; } = [];

    /// <summary>Targets that were reported as slow.</summary>
    public IReadOnlyList<string> ToldSlow { get; set; } = [];

    /// <summary>Whether it has got evidence since then.</summary>
    public bool HasNewBlame { get; set; }

    /// <summary>Takes evidence, unless something later is known.</summary>
    public void Blame(RequestFinding evidence)
    {
        var known = Requests.GetValueOrDefault(evidence.Own.Request);
        var isNews = known is null || (known.Better is null
            ? !known.Own.Follows(evidence.Own)
            : evidence.Own.Until > known.Own.Until + Measurement.Blur);
        if (isNews) Put(evidence);
        HasNewBlame |= isNews;
    }

    /// <summary>A request that does well ends its blame. It must meet the targets of the evidence, so a job
    /// with a looser <c>slo</c> takes nothing back.</summary>
    public void Clear(Measurement measured, Instant now)
    {
        var known = Requests.GetValueOrDefault(measured.Request);
        var isWell = known?.Blames(now) == true
            ? measured.Follows(known.Own) && RequestComparison.IsWell(
                measured.Latency with { Target = known.Own.Latency.Target }, known.Better, config)
            : !(measured.Until <= known?.Own.Until + Measurement.Blur)
                && RequestComparison.IsWell(measured.Latency, other: null, config);
        if (isWell) Put(new RequestFinding(measured, Better: null));
    }

    public void Forget(Instant now)
    {
        foreach (var (request, _) in Requests.Where(one => !one.Value.Holds(now)).ToList())
            Requests.Remove(request);
    }

    /// <summary>For a job. Evidence on one request counts for every job on its target.</summary>
    /// <param name="names">Of the job's targets and scripts.</param>
    public TargetStanding GetStanding(IReadOnlyList<string> names, Instant now)
    {
        var blamed = ListBlamed(names, now).ToList();
        return blamed.Exists(one => Compare(one).IsFailing) ? TargetStanding.Failing
            : blamed.Count > 0 || FindBlame(now) is not null ? TargetStanding.Slow
            : TargetStanding.Unblamed;
    }

    /// <param name="names">Null for those of all jobs.</param>
    public IReadOnlyList<SlowTarget> ListSlowTargets(IReadOnlyList<string>? names, Instant now) =>
    [
        .. ListBlamed(names, now)
            .Select(one => new SlowTarget(one.Own.Target, Compare(one).IsFailing, now - one.Own.Until))
            .OrderBy(one => one.Target, StringComparer.Ordinal).ThenBy(one => !one.IsFailing)
            .ThenBy(one => one.Age)
            .DistinctBy(one => one.Target),
    ];

    /// <summary>The ratios that all its targets reach; null unless it is blamed for all of them.</summary>
    public SlowRatios? FindBlame(Instant now)
    {
        var blamed = ListBlamed(names: null, now).ToList();
        if (blamed.DistinctBy(one => one.Own.Latency.Work).Count() < SlowEverywhereMin) return null;
        var targets = blamed.ToLookup(one => one.Own.Target, one => Compare(one), StringComparer.Ordinal);
        // A job without an slo shows only that its target does not fail.
        var isSlow = !blamed.TrueForAll(one => Compare(one).IsFailing);
        var isOneWell = Requests.Values.Any(one => one.Holds(now) && !targets.Contains(one.Own.Target)
            && !(isSlow && one.Own.Latency.Target.IsNone));
        return targets.Count < SlowEverywhereMin || isOneWell
            ? null
            : targets.Select(target => target.Select(one => one.Ratios).Aggregate(SlowRatios.Higher))
                .Aggregate(SlowRatios.Lower);
    }

    private IEnumerable<RequestFinding> ListBlamed(IReadOnlyList<string>? names, Instant now) =>
        Requests.Values.Where(one => one.Blames(now)
            && (names is null || names.Contains(one.Own.Target) || names.Contains(one.Own.Latency.Script)));

    private void Put(RequestFinding finding)
    {
        Requests[finding.Own.Request] = finding;
        if (Requests.Count > config.FindingsMax)
            Requests.Remove(Requests.MinBy(one => (one.Value.Better is not null, one.Value.Own.Until)).Key);
    }

    private RequestComparison Compare(RequestFinding blamed) =>
        RequestComparison.Of(blamed.Own.Latency, blamed.Better, config);
}

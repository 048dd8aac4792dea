using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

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

/// <summary>What a gate knows of the requests of one datacenter.</summary>
[Fingerprinted]
internal sealed partial class DatacenterFindings(SloConfig config)
{
    // With only one slow target, the network between the two may be the reason.
    private const int SlowEverywhereMin = 2;

    public SloHealthClassifier Health { get; } = new(config);

    /// <summary>Its last heartbeat's; null if this gate knows it only from other gates.</summary>
    public DatacenterSlo? Slo { get; set; }

    public Instant HeardAt { get; set; }

    /// <summary>By the name of the request.</summary>
    public SortedMap<string, RequestFinding> Requests { get; } = [];

    /// <summary>Targets that were reported as slow.</summary>
    public IReadOnlyList<string> ToldSlow { get; set; } = [];

    public void Put(RequestFinding finding)
    {
        Requests[finding.Latency.Request] = finding;
        if (Requests.Count > SloLimits.FindingsMax)
            Requests.Remove(Requests.MinBy(one => (one.Value.IsMissed, one.Value.Until)).Key);
    }

    public void Forget(Instant now)
    {
        var old = Requests.Where(one => one.Value.GetStanding(now) == TargetStanding.Unknown).ToList();
        foreach (var (request, _) in old) Requests.Remove(request);
    }

    /// <summary>For a job. A slow request counts for every job on its target. One that is not compared yet
    /// counts only for jobs that send it, because only they can make the comparison.</summary>
    /// <param name="names">Of the job's targets, requests and scripts.</param>
    public TargetStanding GetStanding(IReadOnlyList<string> names, Instant now)
    {
        if (FindBlame(now) is not null) return TargetStanding.Slow;
        var (worst, needsComparison) = (TargetStanding.Unknown, false);
        foreach (var finding in Requests.Values.Where(one => Concerns(one, names)))
        {
            var standing = finding.GetStanding(now);
            if (standing == TargetStanding.Uncompared) needsComparison |= IsSentBy(finding, names);
            else if (standing > worst) worst = standing;
        }

        return needsComparison && worst != TargetStanding.Slow ? TargetStanding.Uncompared : worst;
    }

    /// <param name="names">Null for those of all jobs.</param>
    public IReadOnlyList<SlowTarget> ListSlowTargets(IReadOnlyList<string>? names, Instant now) =>
    [
        .. Requests.Values.Where(one => IsSlow(one, now) && (names is null || Concerns(one, names)))
            .OrderByDescending(one => one.Last?.At).DistinctBy(one => one.Target)
            .OrderBy(one => one.Target, StringComparer.Ordinal)
            .Select(one => new SlowTarget(one.Target, Compare(one).IsFailing, now - (one.Last?.At ?? now))),
    ];

    /// <summary>The ratios that all its targets reach; null unless it is slow for all of them.</summary>
    public SlowRatios? FindBlame(Instant now)
    {
        if (Requests.Values.Count(one => IsSlow(one, now)) < SlowEverywhereMin) return null;
        var least = new List<SlowRatios>();
        foreach (var target in Requests.Values.GroupBy(one => one.Target, StringComparer.Ordinal))
        {
            var slow = target.Where(one => IsSlow(one, now)).Select(one => Compare(one).Ratios).ToList();
            if (slow.Count > 0) least.Add(slow.Aggregate(SlowRatios.Higher));
            else if (target.Any(one => one.GetStanding(now) is TargetStanding.Met or TargetStanding.Alike))
                return null;
        }

        return least.Count >= SlowEverywhereMin ? least.Aggregate(SlowRatios.Lower) : null;
    }

    private static bool IsSlow(RequestFinding finding, Instant now) =>
        finding.GetStanding(now) == TargetStanding.Slow;

    private static bool Concerns(RequestFinding finding, IReadOnlyList<string> names) =>
        names.Contains(finding.Target) || IsSentBy(finding, names);

    private static bool IsSentBy(RequestFinding finding, IReadOnlyList<string> names) =>
        names.Contains(finding.Latency.Script ?? finding.Latency.Request);

    private RequestComparison Compare(RequestFinding slow)
    {
        Invariant.Holds(slow.Last is not null);
        return RequestComparison.Of(slow.Last.Own, slow.Last.Better, config);
    }
}

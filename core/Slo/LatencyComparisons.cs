using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Slo;

/// <summary>How fast a target answers a datacenter.</summary>
public enum TargetStanding : byte
{
    /// <summary>Too little is known.</summary>
    Unknown,

    /// <summary>As fast as its jobs want.</summary>
    Met,

    /// <summary>Slower than its jobs want, but no other datacenter can be compared.</summary>
    Uncompared,

    /// <summary>Slower than its jobs want, but about as fast as for other datacenters.</summary>
    Alike,

    /// <summary>Slower than its jobs want, and slower than for another datacenter.</summary>
    Slow,
}

/// <summary>Finds slow datacenters. Comparing the same request between datacenters shows whether the
/// datacenter or the target is slow.</summary>
/// <remarks>A result is valid for <see cref="HoldsFor"/> after its latencies were measured.</remarks>
public sealed class LatencyComparisons(SloConfig config)
{
    public static readonly Duration HoldsFor = Duration.FromMinutes(30);

    /// <summary>How many targets are remembered for a datacenter; the one with the oldest result is
    /// dropped.</summary>
    public const int TargetsMax = 1000;

    // With only one slow target, the network between the two may be the reason.
    private const int SlowEverywhereMin = 2;

    // How many requests of a datacenter keep their jobs' targets.
    private const int RequestsMax = 1000;

    private readonly SortedMap<string, Known> _known = [];

    /// <summary>Takes the latencies of a datacenter. Returns the targets that became slow for it, or
    /// recovered.</summary>
    public IReadOnlyList<TargetFinding> OnHeartbeat(string datacenter, DatacenterSlo slo, Instant now)
    {
        if (!_known.TryGetValue(datacenter, out var known)) _known.Add(datacenter, known = new Known());
        (known.Slo, known.HeardAt) = (slo, now);
        Judge(datacenter, known, now);
        known.Forget(now);
        var (before, after) = (known.ToldSlow, SlowTargets(known, now));
        known.ToldSlow = after;
        return
        [
            .. after.Except(before).Select(target => new TargetFinding(datacenter, target, IsSlow: true)),
            .. before.Except(after).Select(target => new TargetFinding(datacenter, target, IsSlow: false)),
        ];
    }

    /// <summary>The standing of a datacenter for a job with these targets. It is slow if one of them is, or
    /// if all targets that could be compared are slow.</summary>
    public TargetStanding StandingOf(string datacenter, IReadOnlyList<string> targets, Instant now)
    {
        if (!_known.TryGetValue(datacenter, out var known)) return TargetStanding.Unknown;
        if (IsSlowEverywhere(known, now)) return TargetStanding.Slow;
        var worst = TargetStanding.Unknown;
        foreach (var target in targets)
            if (StandingOf(known, target, now) is var standing && standing > worst) worst = standing;
        return worst;
    }

    /// <summary>A job was sent elsewhere to compare these targets, so no second one is needed.</summary>
    public void OnSentElsewhere(string datacenter, IReadOnlyList<string> targets, Instant now)
    {
        if (!_known.TryGetValue(datacenter, out var known)) return;
        foreach (var target in targets)
            if (StandingOf(known, target, now) == TargetStanding.Uncompared)
                known.Targets[target] = known.Targets[target] with { AskedAt = now };
    }

    /// <summary>The latencies of a datacenter and their age; null if there are none or they are too
    /// old.</summary>
    public SloView? ViewOf(string datacenter, Instant now) =>
        FreshOf(datacenter, now) is { Slo: { } slo } known
            ? new SloView(
                slo.Summary with { Age = now - known.HeardAt },
                slo.Summary.Samples > 0
                    ? SloComplianceScore.LevelOf(slo.Summary.Score, config.Levels)
                    : null,
                SlowTargets(known, now),
                config.SummaryTtl - (now - known.HeardAt))
            : null;

    /// <summary>The last latencies of a request in a datacenter; null if there are none or they are too
    /// old.</summary>
    public RequestLatency? Find(string datacenter, string request, Instant now) =>
        FreshOf(datacenter, now)?.Slo?.Find(request);

    public void CheckInvariants()
    {
        foreach (var known in _known.Values)
        {
            Invariant.Holds(known.Targets.Count <= TargetsMax);
            Invariant.Holds(known.Wanted.Count <= RequestsMax);
        }
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        foreach (var (datacenter, known) in _known)
        {
            fingerprint.Add(datacenter);
            fingerprint.Add(known.HeardAt);
            known.Slo?.Summary.AddTo(ref fingerprint);
            foreach (var target in known.ToldSlow) fingerprint.Add(target);
            foreach (var (target, judged) in known.Targets)
            {
                fingerprint.Add(target);
                fingerprint.Add((long)judged.Standing);
                fingerprint.Add(judged.At);
                fingerprint.Add(judged.AskedAt ?? Instant.Never);
            }

            foreach (var (request, wanted) in known.Wanted)
            {
                fingerprint.Add(request);
                fingerprint.Add(wanted.Target.P50Ms ?? 0);
                fingerprint.Add(wanted.Target.P95Ms ?? 0);
                fingerprint.Add(wanted.Target.P99Ms ?? 0);
                fingerprint.Add(wanted.At);
            }
        }
    }

    private void Judge(string datacenter, Known known, Instant now)
    {
        var found = new SortedMap<string, TargetStanding>();
        foreach (var latency in known.Slo!.Requests)
        {
            var target = RequestName.TargetOf(latency.Request);
            var standing = Compare(datacenter, latency with { Target = known.Want(latency, now) }, now);
            if (standing > found.GetValueOrDefault(target)) found[target] = standing;
        }

        foreach (var (target, standing) in found) known.Note(target, standing, now);
    }

    private TargetStanding Compare(string datacenter, RequestLatency latency, Instant now)
    {
        if (latency.Samples < config.MinSampleCount) return TargetStanding.Unknown;
        if (!IsSlow(latency, null)) return TargetStanding.Met;
        RequestLatency? best = null;
        foreach (var (name, other) in _known)
        {
            if (name == datacenter || !IsFresh(other, now)) continue;
            if (other.Slo?.Find(latency.Request) is not { } there) continue;
            if (there.Samples < config.MinSampleCount || !Overlap(latency, there)) continue;
            best = best is null ? there : Best(best, there);
        }

        if (best is null) return TargetStanding.Uncompared;
        return IsSlow(latency, best) ? TargetStanding.Slow : TargetStanding.Alike;
    }

    /// <summary>Whether a percentile is too far above its target, or above the best latency of the others if
    /// that is higher.</summary>
    private bool IsSlow(RequestLatency latency, RequestLatency? best)
    {
        var (target, slow) = (latency.Target, config.Slow);
        return Exceeds(latency.P50Ms, target.P50Ms, best?.P50Ms, slow.P50)
            || Exceeds(latency.P95Ms, target.P95Ms, best?.P95Ms, slow.P95)
            || Exceeds(latency.P99Ms, target.P99Ms, best?.P99Ms, slow.P99);
    }

    private static bool Exceeds(float observedMs, int? targetMs, float? bestMs, double ratio) =>
        targetMs is { } target && observedMs >= ratio * Math.Max(target, bestMs ?? 0);

    /// <summary>If the two were measured at different times, the target may have become slower in
    /// between.</summary>
    private static bool Overlap(RequestLatency a, RequestLatency b) =>
        a.From > b.Until && b.From > a.Until;

    private static RequestLatency Best(RequestLatency a, RequestLatency b) => a with
    {
        P50Ms = Math.Min(a.P50Ms, b.P50Ms),
        P95Ms = Math.Min(a.P95Ms, b.P95Ms),
        P99Ms = Math.Min(a.P99Ms, b.P99Ms),
    };

    private bool IsSlowEverywhere(Known known, Instant now)
    {
        var slow = 0;
        foreach (var target in known.Targets.Keys)
        {
            var standing = StandingOf(known, target, now);
            if (standing is TargetStanding.Met or TargetStanding.Alike) return false;
            if (standing == TargetStanding.Slow) slow++;
        }

        return slow >= SlowEverywhereMin;
    }

    private IReadOnlyList<string> SlowTargets(Known known, Instant now) =>
        [.. known.Targets.Keys.Where(target => StandingOf(known, target, now) == TargetStanding.Slow)];

    private TargetStanding StandingOf(Known known, string target, Instant now)
    {
        if (!known.Targets.TryGetValue(target, out var judged)) return TargetStanding.Unknown;
        if (judged.Standing != TargetStanding.Uncompared)
            return now - judged.At < HoldsFor ? judged.Standing : TargetStanding.Unknown;
        var isAsked = judged.AskedAt is { } at && now - at < HoldsFor;
        return !isAsked && config.IsFresh(now - judged.At) ? judged.Standing : TargetStanding.Unknown;
    }

    private Known? FreshOf(string datacenter, Instant now) =>
        _known.TryGetValue(datacenter, out var known) && IsFresh(known, now) ? known : null;

    private bool IsFresh(Known known, Instant now) => config.IsFresh(now - known.HeardAt);

    /// <param name="At">When it was last judged.</param>
    /// <param name="AskedAt">When a job last went elsewhere to compare it; null if never.</param>
    private readonly record struct Judged(TargetStanding Standing, Instant At, Instant? AskedAt);

    /// <summary>The state of a datacenter.</summary>
    private sealed class Known
    {
        public DatacenterSlo? Slo { get; set; }

        public Instant HeardAt { get; set; }

        public SortedMap<string, Judged> Targets { get; } = [];

        /// <summary>The strictest target of each request, and when a job last had it.</summary>
        public SortedMap<string, (LatencySlo Target, Instant At)> Wanted { get; } = [];

        /// <summary>Targets that were reported as slow.</summary>
        public IReadOnlyList<string> ToldSlow { get; set; } = [];

        /// <summary>Stores a result. A missing comparison does not replace an earlier one.</summary>
        public void Note(string target, TargetStanding standing, Instant now)
        {
            var before = Targets.GetValueOrDefault(target);
            var isCompared = before.Standing is TargetStanding.Alike or TargetStanding.Slow;
            if (standing == TargetStanding.Uncompared && isCompared && now - before.At < HoldsFor) return;
            Targets[target] = new Judged(standing, now, before.AskedAt);
            if (Targets.Count > TargetsMax) Targets.Remove(Targets.MinBy(one => one.Value.At).Key);
        }

        /// <summary>The target that a request is judged by. A job with a weaker target does not relax it for
        /// the others.</summary>
        public LatencySlo Want(RequestLatency told, Instant now)
        {
            var (strictest, at) = (told.Target, now);
            if (Wanted.TryGetValue(told.Request, out var before) && now - before.At < HoldsFor)
                strictest = strictest.Strictest(before.Target);
            if (strictest != told.Target) at = before.At;
            Wanted[told.Request] = (strictest, at);
            if (Wanted.Count > RequestsMax) Wanted.Remove(Wanted.MinBy(one => one.Value.At).Key);
            return strictest;
        }

        public void Forget(Instant now)
        {
            List<string> old =
                [.. Targets.Where(one => now - one.Value.At >= HoldsFor).Select(one => one.Key)];
            foreach (var target in old) Targets.Remove(target);
            old = [.. Wanted.Where(one => now - one.Value.At >= HoldsFor).Select(one => one.Key)];
            foreach (var request in old) Wanted.Remove(request);
        }
    }
}

/// <summary>A target became slow for a datacenter, or recovered.</summary>
public readonly record struct TargetFinding(string Datacenter, string Target, bool IsSlow);

/// <summary>A datacenter's latencies as a gate sees them.</summary>
/// <param name="Summary">With its age.</param>
/// <param name="Level">By the gate's own bounds; null without latencies.</param>
/// <param name="SlowTargets">Targets that answer it slower than others.</param>
/// <param name="Left">How much longer this is valid.</param>
public sealed record SloView(
    SloSummary Summary, SloLevel? Level, IReadOnlyList<string> SlowTargets, Duration Left);

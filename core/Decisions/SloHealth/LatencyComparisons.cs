using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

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
[Fingerprinted]
public sealed partial class LatencyComparisons(SloConfig config)
    : IMachine<SloInput, TargetFinding, SloVerdict>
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

    /// <summary>It has no timers: what it knows ages by the time at which it is read.</summary>
    public Instant NextDeadline => Instant.Never;

    /// <summary>The standing of a datacenter for a job with these targets. It is slow if one of them is, or
    /// if all targets that could be compared are slow.</summary>
    public TargetStanding StandingOf(string datacenter, IReadOnlyList<string> targets, Instant now)
    {
        if (!_known.TryGetValue(datacenter, out var known)) return TargetStanding.Unknown;
        if (BlameOf(known, now) is not null) return TargetStanding.Slow;
        var worst = TargetStanding.Unknown;
        foreach (var target in targets)
            if (StandingOf(known, target, now) is var standing && standing > worst) worst = standing;
        return worst;
    }

    /// <summary>How many times slower a datacenter is for all jobs, and the worst rule that this has
    /// broken.</summary>
    public (SlowRatios Blamed, SloRule Broken) HealthOf(string datacenter, Instant now) =>
        _known.TryGetValue(datacenter, out var known)
            ? (BlameOf(known, now) ?? default, known.Health.Broken)
            : default;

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

    public SloVerdict Step(SloInput input, Instant now, Outbox<TargetFinding> outbox) => input switch
    {
        SloInput.Reported reported => OnReported(reported.Datacenter, reported.Latencies, now, outbox),
        SloInput.SentElsewhere { HasSlo: false } => SloVerdict.Unknown,
        SloInput.SentElsewhere sent => OnSentElsewhere(sent.Datacenter, sent.Targets, now),
        _ => throw new UnreachableException($"unhandled {input}"),
    };

    public void CheckInvariants()
    {
        foreach (var known in _known.Values)
        {
            Invariant.Holds(known.Targets.Count <= TargetsMax);
            Invariant.Holds(known.Wanted.Count <= RequestsMax);
        }
    }

    private SloVerdict OnReported(
        string datacenter, DatacenterSlo slo, Instant now, Outbox<TargetFinding> outbox)
    {
        if (!config.IsEnabled) return SloVerdict.Unknown;
        if (!_known.TryGetValue(datacenter, out var known)) _known.Add(datacenter, known = new Known(config));
        (known.Slo, known.HeardAt) = (slo, now);
        Judge(datacenter, known, slo, now);
        known.Forget(now);
        known.Health.Observe(BlameOf(known, now) ?? default, now);
        var (before, after) = (known.ToldSlow, SlowTargets(known, now));
        known.ToldSlow = after;
        foreach (var target in after.Except(before)) outbox.Emit(new(datacenter, target, IsSlow: true));
        foreach (var target in before.Except(after)) outbox.Emit(new(datacenter, target, IsSlow: false));
        return SloVerdict.Accepted;
    }

    /// <summary>No second job is needed for the comparison.</summary>
    private SloVerdict OnSentElsewhere(string datacenter, IReadOnlyList<string> targets, Instant now)
    {
        if (!_known.TryGetValue(datacenter, out var known)) return SloVerdict.Unknown;
        foreach (var target in targets)
            if (StandingOf(known, target, now) == TargetStanding.Uncompared)
                known.Targets[target] = known.Targets[target] with { AskedAt = now };
        return SloVerdict.Accepted;
    }

    private void Judge(string datacenter, Known known, DatacenterSlo slo, Instant now)
    {
        var found = new SortedMap<string, (TargetStanding Standing, SlowRatios Ratios)>();
        foreach (var latency in slo.Requests)
        {
            var target = RequestName.TargetOf(latency.Request);
            var judged = latency with { Target = known.Want(latency, now) };
            var standing = Compare(datacenter, judged, now, out var ratios);
            if (standing == TargetStanding.Unknown) continue;
            var (worst, highest) = found.GetValueOrDefault(target);
            found[target] = (standing > worst ? standing : worst, SlowRatios.Higher(highest, ratios));
        }

        foreach (var (target, (standing, ratios)) in found) known.Note(target, standing, ratios, now);
    }

    /// <param name="ratios">All 0 without a comparison.</param>
    private TargetStanding Compare(
        string datacenter, RequestLatency latency, Instant now, out SlowRatios ratios)
    {
        ratios = default;
        if (latency.Samples < config.MinSampleCount) return TargetStanding.Unknown;
        if (!IsSlow(RatiosOf(latency, null))) return TargetStanding.Met;
        RequestLatency? best = null;
        foreach (var (name, other) in _known)
        {
            if (name == datacenter || !IsFresh(other, now)) continue;
            if (other.Slo?.Find(latency.Request) is not { } there) continue;
            if (there.Samples < config.MinSampleCount || !Overlap(latency, there)) continue;
            best = best is null ? there : Best(best, there);
        }

        if (best is null) return TargetStanding.Uncompared;
        ratios = RatiosOf(latency, best);
        return IsSlow(ratios) ? TargetStanding.Slow : TargetStanding.Alike;
    }

    private bool IsSlow(SlowRatios ratios) =>
        ratios.P50 >= config.Slow.P50 || ratios.P95 >= config.Slow.P95 || ratios.P99 >= config.Slow.P99;

    /// <summary>Each percentile by its target, or by the best latency of the others if that is higher; 0
    /// without a target.</summary>
    private static SlowRatios RatiosOf(RequestLatency latency, RequestLatency? best) => new(
        RatioOf(latency.P50Ms, latency.Target.P50Ms, best?.P50Ms),
        RatioOf(latency.P95Ms, latency.Target.P95Ms, best?.P95Ms),
        RatioOf(latency.P99Ms, latency.Target.P99Ms, best?.P99Ms));

    private static double RatioOf(float observedMs, int? targetMs, float? bestMs) =>
        targetMs is { } target ? observedMs / (double)Math.Max(target, bestMs ?? 0) : 0;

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

    /// <summary>The ratios that all its targets reach; null unless it is slow for all of them.</summary>
    private SlowRatios? BlameOf(Known known, Instant now)
    {
        var (slow, least) = (0, default(SlowRatios));
        foreach (var (target, judged) in known.Targets)
        {
            var standing = StandingOf(known, target, now);
            if (standing is TargetStanding.Met or TargetStanding.Alike) return null;
            if (standing == TargetStanding.Slow)
                least = slow++ == 0 ? judged.Ratios : SlowRatios.Lower(least, judged.Ratios);
        }

        return slow >= SlowEverywhereMin ? least : null;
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
    private readonly record struct Judged(
        TargetStanding Standing, SlowRatios Ratios, Instant At, Instant? AskedAt);

    /// <summary>The state of a datacenter.</summary>
    private sealed class Known(SloConfig config)
    {
        public SloHealthClassifier Health { get; } = new(config);

        public DatacenterSlo? Slo { get; set; }

        public Instant HeardAt { get; set; }

        public SortedMap<string, Judged> Targets { get; } = [];

        /// <summary>The strictest target of each request, and when a job last had it.</summary>
        public SortedMap<string, (LatencySlo Target, Instant At)> Wanted { get; } = [];

        /// <summary>Targets that were reported as slow.</summary>
        public IReadOnlyList<string> ToldSlow { get; set; } = [];

        /// <summary>Stores a result. A missing comparison does not replace an earlier one.</summary>
        public void Note(string target, TargetStanding standing, SlowRatios ratios, Instant now)
        {
            var before = Targets.GetValueOrDefault(target);
            var isCompared = before.Standing is TargetStanding.Alike or TargetStanding.Slow;
            if (standing == TargetStanding.Uncompared && isCompared && now - before.At < HoldsFor) return;
            Targets[target] = new Judged(standing, ratios, now, before.AskedAt);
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

/// <summary>A datacenter's latencies as a gate sees them.</summary>
/// <param name="Summary">With its age.</param>
/// <param name="Level">By the gate's own bounds; null without latencies.</param>
/// <param name="SlowTargets">Targets that answer it slower than others.</param>
/// <param name="Left">How much longer this is valid.</param>
public sealed record SloView(
    SloSummary Summary, SloLevel? Level, IReadOnlyList<string> SlowTargets, Duration Left);

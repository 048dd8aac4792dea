using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Finds slow datacenters. Comparing the same request between datacenters shows whether the
/// datacenter or the target is slow, or fails.</summary>
/// <remarks>A result is valid for <see cref="HoldsFor"/> after its latencies were measured.</remarks>
[Fingerprinted]
public sealed partial class LatencyComparisons(SloConfig config)
    : IMachine<SloInput, TargetFinding, SloVerdict>
{
    public static readonly Duration HoldsFor = Duration.FromMinutes(30);

    // The parts of a job do not end together, and gates hear of them at different times.
    private static readonly Duration SameTimeWithin = Duration.FromSeconds(15);

    private readonly SortedMap<string, DatacenterFindings> _known = [];

    /// <summary>It has no timers: what it knows ages by the time at which it is read.</summary>
    public Instant NextDeadline => Instant.Never;

    /// <summary>Whether it knows no request of any datacenter.</summary>
    public bool IsEmpty => _known.Values.All(known => known.Requests.Count == 0);

    /// <inheritdoc cref="DatacenterFindings.GetStanding"/>
    public TargetStanding StandingOf(string datacenter, IReadOnlyList<string> names, Instant now) =>
        _known.GetValueOrDefault(datacenter)?.GetStanding(names, now) ?? TargetStanding.Unknown;

    /// <inheritdoc cref="DatacenterFindings.ListSlowTargets"/>
    public IReadOnlyList<SlowTarget> ListSlowTargets(
        string datacenter, IReadOnlyList<string>? names, Instant now) =>
        _known.GetValueOrDefault(datacenter)?.ListSlowTargets(names, now) ?? [];

    /// <summary>How many times slower a datacenter is for all jobs, and the worst rule that this has
    /// broken.</summary>
    public (SlowRatios Blamed, SloRule Broken) HealthOf(string datacenter, Instant now) =>
        _known.TryGetValue(datacenter, out var known)
            ? (known.FindBlame(now) ?? default, known.Health.Broken)
            : default;

    /// <summary>The latencies of a datacenter and their age; null if there are none or they are too
    /// old.</summary>
    public SloView? ViewOf(string datacenter, Instant now) =>
        FindFresh(datacenter, now) is { Slo: { } slo } known
            ? new SloView(
                slo.Summary with { Age = now - known.HeardAt },
                slo.Summary.Samples > 0
                    ? SloComplianceScore.LevelOf(slo.Summary.Score, config.Levels)
                    : null,
                known.ListSlowTargets(names: null, now),
                config.SummaryTtl - (now - known.HeardAt))
            : null;

    /// <summary>The requests in a datacenter's last heartbeat; none if that is too old.</summary>
    public IReadOnlyList<RequestLatency> ListRecent(string datacenter, Instant now) =>
        FindFresh(datacenter, now)?.Slo?.Requests ?? [];

    /// <summary>What the other gates should know. Requests that miss their targets come first.</summary>
    public IReadOnlyList<SharedFinding> Share(Instant now) =>
    [
        .. (from known in _known
            from finding in known.Value.Requests.Values
            where finding.GetStanding(now) != TargetStanding.Unknown
            orderby finding.IsMissed descending, finding.Until descending
            let last = now - finding.Last?.At < HoldsFor ? finding.Last : null
            select new SharedFinding(known.Key, finding.GetLatency(now))
            {
                ComparedAge = now - last?.At,
                Better = last?.Better,
            }).Take(SloLimits.FindingsMax),
    ];

    public SloVerdict Step(SloInput input, Instant now, Outbox<TargetFinding> outbox)
    {
        if (!config.IsEnabled) return SloVerdict.Unknown;
        var isChanged = input switch
        {
            SloInput.Reported reported => OnReported(reported.Datacenter, reported.Latencies, now),
            SloInput.FindingsHeard heard => OnFindingsHeard(heard.Findings, now),
            _ => throw new UnreachableException($"unhandled {input}"),
        };
        foreach (var (datacenter, known) in _known)
            if (isChanged || known.ToldSlow.Count > 0) Tell(datacenter, known, now, outbox);
        return SloVerdict.Accepted;
    }

    public void CheckInvariants()
    {
        foreach (var known in _known.Values) Invariant.Holds(known.Requests.Count <= SloLimits.FindingsMax);
    }

    private bool OnReported(string datacenter, DatacenterSlo slo, Instant now)
    {
        var known = GetOrAdd(datacenter);
        (known.Slo, known.HeardAt) = (slo, now);
        known.Forget(now);
        var isChanged = false;
        foreach (var latency in slo.Requests.Where(one => one.Samples >= config.MinSampleCount))
        {
            known.Put(Renew(known.Requests.GetValueOrDefault(latency.Request), latency, now));
            isChanged |= CompareAll(known, latency, now);
        }

        known.Health.Observe(known.FindBlame(now) ?? default, now);
        return isChanged;
    }

    /// <summary>All gates hear the same heartbeats, so this only fills what a restart or a cut has left
    /// out.</summary>
    private bool OnFindingsHeard(IReadOnlyList<SharedFinding> findings, Instant now)
    {
        foreach (var told in findings)
        {
            var known = GetOrAdd(told.Datacenter);
            var own = known.Requests.GetValueOrDefault(told.Latency.Request);
            var last = now - told.ComparedAge is { } at ? new Compared(told.Latency, at, told.Better) : null;
            var lead = now - told.Latency.Until - own?.Until;
            if (own is null || lead > SameTimeWithin)
                known.Put(Renew(own, told.Latency, now) with { Last = last });
            else if (own.GetStanding(now) == TargetStanding.Uncompared && last is not null)
                known.Put(own with { Last = last });
        }

        return true;
    }

    /// <summary>A job with a weaker target does not relax the target of the others.</summary>
    private RequestFinding Renew(RequestFinding? before, RequestLatency latency, Instant now)
    {
        var strictest = now - before?.WantedAt < HoldsFor
            ? latency.Target.Strictest(before?.Latency.Target ?? default)
            : latency.Target;
        var wantedAt = strictest == latency.Target ? now : before?.WantedAt ?? now;
        latency = latency with { Target = strictest };
        var isMissed = RequestComparison.Of(latency, other: null, config).IsWorse;
        var from = now - latency.From;
        return new RequestFinding(latency, now, wantedAt)
        {
            IsMissed = isMissed,
            MissedSince = before is null ? from
                : before.IsMissed ? before.MissedSince
                : Instant.Later(from, before.Until),
            Last = isMissed ? before?.Last : null,
        };
    }

    /// <summary>A new measurement can also decide about the earlier ones of other datacenters.</summary>
    /// <returns>Whether the request misses its targets anywhere.</returns>
    private bool CompareAll(DatacenterFindings reporter, RequestLatency latency, Instant now)
    {
        var all = (from known in _known.Values
                   let finding = known.Requests.GetValueOrDefault(latency.Request)
                   where finding is not null && finding.GetStanding(now) != TargetStanding.Unknown
                   select (Known: known, Finding: finding)).ToList();
        foreach (var (known, own) in all.Where(one => one.Finding.IsMissed))
        {
            if (known != reporter && !MayChange(own, latency, now)) continue;
            var others = all.Where(one => one.Known != known).Select(one => one.Finding).ToList();
            known.Put(own with { Last = Compare(own, others, now) });
        }

        return all.Exists(one => one.Finding.IsMissed);
    }

    // Otherwise each heartbeat would compare every datacenter with every other one.
    private bool MayChange(RequestFinding finding, RequestLatency other, Instant now) =>
        finding.GetStanding(now) switch
        {
            TargetStanding.Uncompared => true,
            TargetStanding.Alike => RequestComparison.Of(finding.Latency, other, config).IsWorse,
            TargetStanding.Unknown or TargetStanding.Met or TargetStanding.Slow => false,
        };

    /// <summary>Only a measurement that is at least as new, and lies mostly after the trouble began, can
    /// blame a datacenter. Another one may be from before the target became slow for all, but it can excuse.
    /// </summary>
    private Compared? Compare(RequestFinding own, List<RequestFinding> others, Instant now)
    {
        var standing = own.GetStanding(now);
        // When a target recovers, the datacenter that shows it first must not blame the others.
        var isExcused = standing == TargetStanding.Alike
            && !RequestComparison.Of(own.Latency, own.Last?.Own, config).IsWorse;
        var witnesses = others.FindAll(other => other.Until + SameTimeWithin >= own.Until
            && other.Middle >= own.MissedSince
            && (!isExcused || other.From <= own.From + SameTimeWithin));
        if (witnesses.Count > 0) return new Compared(own.Latency, own.Until, FindBetter(witnesses));
        if (isExcused || standing == TargetStanding.Slow) return own.Last;
        return others.Count > 0 && FindBetter(others) is null
            ? new Compared(own.Latency, others.Max(other => other.Until), Better: null)
            : null;

        RequestLatency? FindBetter(List<RequestFinding> among) =>
            RequestComparison.FindBetter(own.Latency, among.Select(other => other.Latency), config);
    }

    private static void Tell(
        string datacenter, DatacenterFindings known, Instant now, Outbox<TargetFinding> outbox)
    {
        var before = known.ToldSlow;
        var after = known.ToldSlow = [.. known.ListSlowTargets(names: null, now).Select(one => one.Target)];
        foreach (var target in after.Except(before)) outbox.Emit(new(datacenter, target, IsSlow: true));
        foreach (var target in before.Except(after)) outbox.Emit(new(datacenter, target, IsSlow: false));
    }

    private DatacenterFindings GetOrAdd(string datacenter)
    {
        if (!_known.TryGetValue(datacenter, out var known)) _known.Add(datacenter, known = new(config));
        return known;
    }

    private DatacenterFindings? FindFresh(string datacenter, Instant now) =>
        _known.TryGetValue(datacenter, out var known) && config.IsFresh(now - known.HeardAt) ? known : null;
}

/// <summary>A datacenter's latencies as a gate sees them.</summary>
/// <param name="Summary">With its age.</param>
/// <param name="Level">By the gate's own bounds; null without latencies.</param>
/// <param name="SlowTargets">Targets that treat it worse than others.</param>
/// <param name="Left">How much longer this is valid.</param>
public sealed record SloView(
    SloSummary Summary, SloLevel? Level, IReadOnlyList<SlowTarget> SlowTargets, Duration Left);

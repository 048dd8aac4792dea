using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Blames a datacenter for a target only on evidence: it differs from another one at the same time,
/// or the same work is bad there before and after it was good elsewhere. Any other bad job is only a hint.
/// </summary>
/// <remarks>Both hold for <see cref="HoldsFor"/> after they were measured.</remarks>
[Fingerprinted]
public sealed partial class LatencyComparisons(SloConfig config)
    : IMachine<SloInput, TargetFinding, SloVerdict>
{
    public static readonly Duration HoldsFor = Duration.FromMinutes(30);

    private readonly SortedMap<string, DatacenterFindings> _known = [];
    private readonly WorkRuns _runs = new(config);

    /// <summary>It has no timers: what it knows ages by the time at which it is read.</summary>
    public Instant NextDeadline => Instant.Never;

    /// <summary>Whether it knows nothing that is worth telling.</summary>
    public bool IsEmpty(Instant now) =>
        _runs.IsEmpty(now) && _known.Values.All(known => known.Requests.Count == 0);

    /// <param name="work">See <see cref="RequestLatency.Work"/>.</param>
    public WorkHint GetHint(long work, string datacenter, Instant now) =>
        _runs.GetHint(work, datacenter, now);

    /// <inheritdoc cref="DatacenterFindings.GetStanding"/>
    public TargetStanding StandingOf(string datacenter, IReadOnlyList<string> names, Instant now) =>
        _known.GetValueOrDefault(datacenter)?.GetStanding(names, now) ?? TargetStanding.Unblamed;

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

    /// <summary>What the other gates should know. Blame comes first.</summary>
    public IReadOnlyList<SharedFinding> ShareFindings(Instant now) =>
    [
        .. (from known in _known
            from finding in known.Value.Requests.Values
            where finding.Holds(now)
            orderby finding.Better is null, finding.Own.Until descending
            select new SharedFinding(known.Key, finding.Own.GetLatency(now)) { Better = finding.Better })
        .Take(config.FindingsMax),
    ];

    /// <inheritdoc cref="WorkRuns.Share"/>
    public IReadOnlyList<SharedRun> ShareRuns(Instant now) => [.. _runs.Share(now)];

    public SloVerdict Step(SloInput input, Instant now, Outbox<TargetFinding> outbox)
    {
        if (!config.IsEnabled) return SloVerdict.Unknown;
        var verdict = input switch
        {
            SloInput.Reported reported => OnReported(reported.Datacenter, reported.Latencies, now),
            SloInput.Ended ended => OnEnded(ended.Run, now),
            SloInput.FindingsHeard heard => OnFindingsHeard(heard.Findings, now),
            _ => throw new UnreachableException($"unhandled {input}"),
        };
        foreach (var (datacenter, known) in _known)
            if (known.HasNewBlame || known.ToldSlow.Count > 0) Tell(datacenter, known, now, outbox);
        return verdict;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_runs.Count <= SloLimits.WorksMax);
        foreach (var known in _known.Values)
        {
            Invariant.Holds(known.Requests.Count <= config.FindingsMax);
            Invariant.Holds(known.Batches.Count <= SloLimits.RequestsMax);
        }
    }

    private SloVerdict OnReported(string datacenter, DatacenterSlo slo, Instant now)
    {
        var known = GetOrAdd(datacenter);
        var before = known.Batches;
        (known.Slo, known.HeardAt, known.Batches) = (slo, now, []);
        known.Forget(now);
        foreach (var measured in slo.Requests.Select(one => new Measurement(one, now)))
        {
            var batches = before.GetValueOrDefault(measured.Request);
            var isWhole = config.IsWholeBatch(measured.Latency.Samples, measured.Length);
            if (isWhole) batches ??= new RequestBatches();
            if (batches is null) continue;
            known.Batches[measured.Request] = batches;
            if (isWhole && batches.Add(measured)) Compare(known, batches, now);
        }

        known.Health.Observe(known.FindBlame(now) ?? default, now);
        return SloVerdict.Accepted;
    }

    private SloVerdict OnEnded(SharedRun run, Instant now)
    {
        if (_runs.Add(run, now) is not { } proven) return SloVerdict.Duplicate;
        foreach (var latency in run.Requests)
            GetOrAdd(run.Datacenter).Clear(new Measurement(latency, now), now);
        foreach (var (datacenter, evidence) in proven) GetOrAdd(datacenter).Blame(evidence);
        return SloVerdict.Accepted;
    }

    /// <summary>All gates hear the same heartbeats and runs, so this only fills what a restart or a cut has
    /// left out.</summary>
    private SloVerdict OnFindingsHeard(IReadOnlyList<SharedFinding> findings, Instant now)
    {
        foreach (var told in findings)
        {
            var (known, measured) = (GetOrAdd(told.Datacenter), new Measurement(told.Latency, now));
            if (told.Better is null) known.Clear(measured, now);
            else known.Blame(new RequestFinding(measured, told.Better));
        }

        return SloVerdict.Accepted;
    }

    /// <summary>A new batch can also decide about another datacenter.</summary>
    private void Compare(DatacenterFindings known, RequestBatches batches, Instant now)
    {
        known.Clear(batches.Newest, now);
        foreach (var other in _known.Values.Where(one => one != known))
        {
            if (!other.Batches.TryGetValue(batches.Newest.Request, out var there)) continue;
            if (batches.FindEvidence(there, config) is { } own) known.Blame(own);
            if (there.FindEvidence(batches, config) is { } theirs) other.Blame(theirs);
        }
    }

    private static void Tell(
        string datacenter, DatacenterFindings known, Instant now, Outbox<TargetFinding> outbox)
    {
        var before = known.ToldSlow;
        known.HasNewBlame = false;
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

using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Compares how the same work does in different datacenters, and keeps the findings (AD-42).
/// </summary>
[Fingerprinted]
public sealed partial class PartComparisons(SloConfig config) : IMachine<SloInput, SloEffect, SloVerdict>
{
    private readonly SortedMap<string, KnownDatacenter> _known = [];
    private readonly RecentParts _parts = new();

    /// <summary>It has no timers: what it knows ages by the time at which it is read.</summary>
    public Instant NextDeadline => Instant.Never;

    public bool HasFindings => _known.Values.Any(known => known.Findings.All.Count > 0);

    /// <summary>Whether it knows nothing that is worth telling.</summary>
    public bool IsEmpty(Instant now) => !HasFindings && !_parts.ListAll(now).Any();

    /// <summary>The findings that apply to the job there.</summary>
    public IReadOnlyList<BlamedTarget> ListFindings(string datacenter, JobWorkload job, Instant now) =>
        _known.GetValueOrDefault(datacenter)?.Findings.Describe(job, now) ?? [];

    public RecentFault? FindRecentFault(string datacenter, long work, Instant now) =>
        _parts.FindLast(work, datacenter) is { Part.IsBad: true } last
        && now - last.Ended < Finding.FirstTrialAfter
            ? new RecentFault(last.Part.Grade, now - last.Ended)
            : null;

    /// <summary>How many times slower a datacenter is for several targets, and the worst rule that this has
    /// broken.</summary>
    public (SlowRatios Blamed, SloRule Broken) HealthOf(string datacenter, Instant now) =>
        _known.TryGetValue(datacenter, out var known)
            ? (known.Findings.FindSlowness(now), known.Health.Broken)
            : default;

    /// <summary>The latencies of a datacenter and their age; null if there are none or they are too
    /// old.</summary>
    public SloView? ViewOf(string datacenter, Instant now)
    {
        if (_known.GetValueOrDefault(datacenter) is not { Summary: { } summary } known) return null;
        var age = now - known.HeardAt;
        if (!config.IsFresh(age)) return null;

        SloLevel? level =
            summary.Samples > 0 ? SloComplianceScore.LevelOf(summary.Score, config.Levels) : null;
        return new SloView(
            summary with { Age = age }, level, known.Findings.Describe(job: null, now),
            config.SummaryTtl - age);
    }

    /// <summary>The newest findings, for the other gates.</summary>
    public IReadOnlyList<SharedFinding> ShareFindings(Instant now) =>
    [
        .. _known.Values.SelectMany(known => known.Findings.All)
            .OrderByDescending(finding => Instant.Later(finding.BadAt, finding.TriedAt ?? finding.BadAt))
            .Take(config.FindingsMax).Select(finding => finding.Share(now)),
    ];

    /// <summary>The newest parts, for the other gates.</summary>
    public IReadOnlyList<JobPart> ShareParts(Instant now) =>
    [
        .. _parts.ListAll(now).OrderBy(part => part.Ended).TakeLast(SloLimits.SharedPartsMax)
            .Select(part => part.Part with { Age = now - part.Ended }),
    ];

    public SloVerdict Step(SloInput input, Instant now, Outbox<SloEffect> outbox)
    {
        if (!config.IsEnabled) return SloVerdict.Unknown;
        return input switch
        {
            SloInput.Reported reported => OnReported(reported, now, outbox),
            SloInput.Ended ended => OnEnded(ended.Part, now, outbox),
            SloInput.Chosen chosen => OnChosen(chosen, now),
            SloInput.FindingHeard heard => OnFindingHeard(heard.Finding, now, outbox),
            _ => throw new UnreachableException($"unhandled {input}"),
        };
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_parts.WorkCount <= SloLimits.WorksMax);
        foreach (var known in _known.Values)
        {
            Invariant.Holds(known.Findings.All.Count <= config.FindingsMax);
            Invariant.Holds(known.Findings.All.All(finding => finding.Part.IsBad));
        }
    }

    private SloVerdict OnReported(SloInput.Reported reported, Instant now, Outbox<SloEffect> outbox)
    {
        var known = GetOrAdd(reported.Datacenter);
        known.Summary = reported.Latencies.Summary;
        known.HeardAt = now;
        known.Findings.Forget(now);
        known.Health.Observe(known.Findings.FindSlowness(now), now);
        TellChanges(reported.Datacenter, outbox);
        return SloVerdict.Accepted;
    }

    private SloVerdict OnEnded(JobPart told, Instant now, Outbox<SloEffect> outbox)
    {
        var part = new EndedPart(told, now - told.Age);
        if (!_parts.Add(part, now)) return SloVerdict.Duplicate;

        var findings = GetOrAdd(part.Datacenter).Findings;
        findings.OnGoodPart(part);
        if (told.IsBad && findings.OnBadPart(part)) outbox.Emit(new SloEffect.Evacuate(part.Datacenter));
        foreach (var proven in _parts.ListProven(part, now))
            Add(new Finding(proven.Part, proven.Ended), now, outbox);
        TellChanges(part.Datacenter, outbox);
        return SloVerdict.Accepted;
    }

    private SloVerdict OnChosen(SloInput.Chosen chosen, Instant now) =>
        _known.GetValueOrDefault(chosen.Datacenter)?.Findings.OnChosen(chosen.Job, now) == true
            ? SloVerdict.Trial
            : SloVerdict.Accepted;

    private SloVerdict OnFindingHeard(SharedFinding told, Instant now, Outbox<SloEffect> outbox)
    {
        var finding = Finding.Of(told, now);
        if (!told.Part.IsBad || finding.IsForgotten(now)) return SloVerdict.Duplicate;
        Add(finding, now, outbox);
        return SloVerdict.Accepted;
    }

    private void Add(Finding finding, Instant now, Outbox<SloEffect> outbox)
    {
        var datacenter = finding.Part.Datacenter;
        var findings = GetOrAdd(datacenter).Findings;
        if (!findings.Add(finding)) return;

        // Parts and findings come in any order.
        foreach (var part in _parts.ListAll(now).Where(part => part.Datacenter == datacenter))
            if (part.Ended > finding.BadAt) findings.OnGoodPart(part);
        outbox.Emit(new SloEffect.Evacuate(datacenter));
        TellChanges(datacenter, outbox);
    }

    private void TellChanges(string datacenter, Outbox<SloEffect> outbox)
    {
        var known = _known[datacenter];
        var before = known.ToldTargets;
        if (before.Count + known.Findings.All.Count == 0) return;

        known.ToldTargets = [.. known.Findings.All.Select(finding => finding.Target).Distinct()];
        foreach (var target in known.ToldTargets.Except(before))
            outbox.Emit(new SloEffect.Tell(datacenter, target, IsBlamed: true));
        foreach (var target in before.Except(known.ToldTargets))
            outbox.Emit(new SloEffect.Tell(datacenter, target, IsBlamed: false));
    }

    private KnownDatacenter GetOrAdd(string datacenter)
    {
        if (!_known.TryGetValue(datacenter, out var known))
            _known.Add(datacenter, known = new KnownDatacenter(config));
        return known;
    }

    [Fingerprinted]
    private sealed partial class KnownDatacenter(SloConfig config)
    {
        public DatacenterFindings Findings { get; } = new(config);

        public SloHealthClassifier Health { get; } = new(config);

        /// <summary>Of its last heartbeat; null if this gate knows it only from other gates.</summary>
        public SloSummary? Summary { get; set; }

        public Instant HeardAt { get; set; }

        /// <summary>The targets with findings that operators were told of.</summary>
        public IReadOnlyList<string> ToldTargets { get; set; } = [];
    }
}

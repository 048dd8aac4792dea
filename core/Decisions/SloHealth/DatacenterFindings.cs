using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>The findings against one datacenter.</summary>
[Fingerprinted]
internal sealed partial class DatacenterFindings(SloConfig config)
{
    // One work may be bad for reasons of its own, and one target may just be far away.
    private const int AgreeingMin = 2;

    private readonly SortedMap<(long Work, PartGrade Fault), Finding> _findings = [];

    public IReadOnlyCollection<Finding> All => _findings.Values;

    /// <summary>Returns whether the work had no such finding yet.</summary>
    public bool Add(Finding finding)
    {
        var known = _findings.GetValueOrDefault(KeyOf(finding));
        Put(known?.Merge(finding) ?? finding);
        if (_findings.Count > config.FindingsMax)
            _findings.Remove(_findings.MinBy(entry => entry.Value.BadAt).Key);
        return known is null;
    }

    /// <summary>A good part ends the finding of its work, and the one for all jobs on its targets.</summary>
    public void OnGoodPart(EndedPart good)
    {
        var refuted = All.Where(finding => good.Part.IsFreeOf(finding.Fault) && good.Ended > finding.BadAt);
        foreach (var finding in refuted.ToList())
        {
            if (finding.Part.Work == good.Work)
                _findings.Remove(KeyOf(finding));
            else if (good.Part.Targets.Contains(finding.Target) && !(finding.OtherGoodAt >= good.Ended))
                Put(finding with { OtherGoodAt = good.Ended });
        }
    }

    /// <summary>A bad part renews the findings that apply to it. Returns whether there are some.</summary>
    public bool OnBadPart(EndedPart bad)
    {
        var renewed = ListApplying(new JobWorkload(bad.Work, [bad.Target], HasSlo: true))
            .FindAll(finding => finding.Fault == bad.Part.Grade);
        foreach (var finding in renewed) Put(finding.WithBadPart(bad.Ended));
        return renewed.Count > 0;
    }

    /// <summary>Returns whether the job is a trial.</summary>
    public bool OnChosen(JobWorkload job, Instant now)
    {
        var applying = ListApplying(job);
        if (applying.Count == 0 || applying.Exists(finding => finding.TrialAt > now)) return false;
        foreach (var finding in applying) Put(finding with { TriedAt = now });
        return true;
    }

    public void Forget(Instant now)
    {
        foreach (var old in All.Where(finding => finding.IsForgotten(now)).ToList())
            _findings.Remove(KeyOf(old));
    }

    /// <param name="job">Null for the findings of all jobs.</param>
    public IReadOnlyList<BlamedTarget> Describe(JobWorkload? job, Instant now) =>
    [
        .. from finding in job is null ? All : ListApplying(job)
           group finding by (finding.Target, finding.Fault) into same
           let trialAt = same.Max(finding => finding.TrialAt)
           select new BlamedTarget(
               same.Key.Target,
               same.Key.Fault == PartGrade.Failing,
               [.. same.Select(DescribeWork).Distinct()],
               IsForAll(same.First()),
               Duration.Longer(trialAt - now, Duration.Zero)),
    ];

    /// <summary>How many times its goals the latencies of several targets are; all 0 unless several are slow.
    /// </summary>
    public SlowRatios FindSlowness(Instant now)
    {
        var targets = All.Where(finding => finding is { Fault: PartGrade.Slow, SpeaksForOthers: true })
            .Where(finding => finding.TrialAt > now)
            .GroupBy(finding => finding.Target, finding => finding.Part.Worst.Ratios)
            .Select(target => target.Aggregate(SlowRatios.Higher))
            .ToList();
        return targets.Count < AgreeingMin ? default : targets.Aggregate(SlowRatios.Lower);
    }

    private static (long, PartGrade) KeyOf(Finding finding) => (finding.Part.Work, finding.Fault);

    private static string DescribeWork(Finding finding)
    {
        var request = finding.Part.Worst.Request.Replace(finding.Target, "", StringComparison.Ordinal);
        return request.StartsWith('-') ? finding.Part.JobName : $"{finding.Part.JobName} ({request})";
    }

    private List<Finding> ListApplying(JobWorkload job) =>
    [
        .. All.Where(finding => finding.Part.Work == job.Work
            || (job.Targets.Contains(finding.Target) && (finding.Fault == PartGrade.Failing || job.HasSlo)
                && finding.SpeaksForOthers && IsForAll(finding))),
    ];

    private bool IsForAll(Finding finding) => All
        .Where(other => other.Target == finding.Target && other.Fault == finding.Fault)
        .Where(other => other.SpeaksForOthers)
        .Skip(AgreeingMin - 1).Any();

    private void Put(Finding finding) => _findings[KeyOf(finding)] = finding;
}

using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

/// <summary>A gate's comparisons, with short ways to tell it of parts. Times are in minutes.</summary>
internal sealed class SloBench
{
    public const string Shop = "http://shop:80";
    public const string Mail = "http://mail:80";

    private long _jobs;

    public PartComparisons Slo { get; } = new(SloConfig.Default);

    public List<SloEffect> Effects { get; } = [];

    public static Instant At(int minutes) => Instant.Zero + Duration.FromMinutes(minutes);

    /// <summary>Half a minute of a new job that wants a p95 of 200 ms.</summary>
    public JobPart Part(string datacenter, PartGrade grade, int work = 1, string target = Shop)
    {
        var p95Ms = grade == PartGrade.Slow ? 900 : 20;
        var length = Duration.FromSeconds(30);
        var request = RequestLatency.Of(
            $"GET {target}/pay", new LatencySlo(null, 200, null), new(p95Ms / 2, p95Ms, p95Ms, 100),
            failed: 0,
            (length, Duration.Zero), SloConfig.Default);
        return new JobPart(
            new JobId(0, ++_jobs), $"work-{work}", datacenter, work, grade, request, [target], length,
            default)
        {
            FailedMillionths = grade == PartGrade.Failing ? 90_000 : 0,
        };
    }

    public SloBench End(int at, string datacenter, PartGrade grade, int work = 1, string target = Shop)
    {
        Step(new SloInput.Ended(Part(datacenter, grade, work, target)), at);
        return this;
    }

    /// <summary>One job is bad in the east and good in the west.</summary>
    public SloBench Prove(int at, PartGrade grade = PartGrade.Failing, int work = 1, string target = Shop)
    {
        var bad = Part("east", grade, work, target);
        Step(new SloInput.Ended(bad), at);
        Step(new SloInput.Ended(Part("west", PartGrade.MetSlo, work, target) with { Job = bad.Job }), at);
        return this;
    }

    /// <summary>The minutes for which a job keeps out of the east; null without a finding.</summary>
    public long? FindHold(int at, int work = 1, bool hasSlo = true, string target = Shop) =>
        Slo.ListFindings("east", new JobWorkload(work, [target], hasSlo), At(at))
            .Max(finding => (long?)finding.TrialIn.Milliseconds / 60_000);

    public SloVerdict Choose(int at, int work = 1) =>
        Step(new SloInput.Chosen("east", new JobWorkload(work, [Shop], HasSlo: true)), at);

    public void Hear(int at) => Step(new SloInput.Reported("east", new(new(1, 1, 1, 100, 1, default))), at);

    public void Tell(SloBench other, int at)
    {
        foreach (var part in Slo.ShareParts(At(at))) other.Step(new SloInput.Ended(part), at);
        foreach (var finding in Slo.ShareFindings(At(at))) other.Step(new SloInput.FindingHeard(finding), at);
    }

    public SloVerdict Step(SloInput input, int at)
    {
        var effects = new Outbox<SloEffect>();
        var verdict = Slo.Step(input, At(at), effects);
        Slo.CheckInvariants();
        Effects.AddRange(effects.Effects);
        return verdict;
    }
}

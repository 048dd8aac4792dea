using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

/// <summary>A gate's comparisons, with short ways to tell it of batches and runs.</summary>
internal sealed class SloBench
{
    public const string Shop = "http://shop:80";
    public const string Mail = "http://mail:80";

    private long _jobs;

    public LatencyComparisons Slo { get; } = new(SloConfig.Default);

    public List<TargetFinding> Told { get; } = [];

    /// <summary>Ten seconds of a request whose job wants a p95 of 200 ms.</summary>
    public static RequestLatency Met(
        float p95, int failed = 0, int samples = 100, string target = Shop, int work = 1) =>
        RequestLatency.Of(
            $"GET {target}/", new LatencySlo(null, 200, null), new(p95 / 2, p95, p95, samples - failed),
            failed,
            (Duration.FromSeconds(10), Duration.Zero), SloConfig.Default) with
        {
            Work = work,
        };

    public static Instant At(int seconds) => Instant.Zero + Duration.FromSeconds(seconds);

    /// <summary>A heartbeat with these batches.</summary>
    public void Hear(string datacenter, int at, params RequestLatency[] requests) => Step(
        new SloInput.Reported(datacenter, new(new(1, 1, 1, 100, 1, Duration.Zero), requests)), at);

    /// <summary>A job ends there.</summary>
    public void Run(string datacenter, int at, params RequestLatency[] requests) =>
        Step(new SloInput.Ended(new(new JobId(0, ++_jobs), datacenter, requests)), at);

    /// <summary>The same job ends in both.</summary>
    public void RunBoth(int at, RequestLatency east, RequestLatency west) => RunBoth(at, [east], [west]);

    /// <param name="later">How many seconds later it ends in the west.</param>
    public void RunBoth(int at, RequestLatency[] east, RequestLatency[] west, int later = 0)
    {
        Run("east", at, east);
        Step(new SloInput.Ended(new(new JobId(0, _jobs), "west", west)), at + later);
    }

    public TargetStanding StandingOf(string datacenter, int at, string target = Shop) =>
        Slo.StandingOf(datacenter, [target], At(at));

    public HintKind HintOf(string datacenter, int at, int work = 1) =>
        Slo.GetHint(work, datacenter, At(at)).Kind;

    public SloVerdict Step(SloInput input, int at)
    {
        var told = new Outbox<TargetFinding>();
        var verdict = Slo.Step(input, At(at), told);
        Slo.CheckInvariants();
        Told.AddRange(told.Effects);
        return verdict;
    }
}

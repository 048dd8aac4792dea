using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>How the hosts of the day answer.</summary>
internal static class DayTargets
{
    public const int UsualMs = 60;

    private const int ExportMs = 600;
    private const int SlowRouteMs = 500;

    public static (bool IsServed, Duration Latency) Answer(
        DayPlan plan, string datacenter, string url, Instant now, Rng rng)
    {
        var host = url[..url.IndexOf('/', "http://".Length)];
        if (plan.Has(TroubleKind.Refusal, datacenter, host, now))
            return (false, Duration.FromMilliseconds(3));
        var usual = url.EndsWith("/export", StringComparison.Ordinal) ? ExportMs : UsualMs;
        var latency = Duration.FromMilliseconds(usual) * rng.Between(70, 130) / 100;
        if (rng.Chance(1, 50)) latency *= 3;
        if (plan.Has(TroubleKind.SlowRoute, datacenter, host, now))
            latency += Duration.FromMilliseconds(SlowRouteMs);
        // Healthy services fail now and then.
        return (!rng.Chance(1, 100), latency);
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Servers;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <param name="IsTargetUnwell">Whether a red build or an overload has made it worse.</param>
internal readonly record struct DayAnswer(bool IsServed, Duration Latency, bool IsTargetUnwell);

/// <summary>How the targets of the day answer.</summary>
internal sealed class DayTargets(DayPlan plan)
{
    public static readonly Duration Slowness = Duration.FromMilliseconds(500);

    // Servers work on many requests at once, so a burst of so much work waits for nothing.
    private static readonly Duration BurstMax = Duration.FromMilliseconds(500);

    private readonly List<ServerQueue> _queues =
        [.. plan.Targets.Select(one => new ServerQueue(one.Servers))];

    /// <param name="isLogin">Whether it is a step of <c>setup</c> or <c>before</c>.</param>
    public DayAnswer Answer(DayTarget target, string datacenter, bool isLogin, Instant now, Rng rng)
    {
        if (plan.Has(TroubleKind.Refusal, datacenter, target, now))
            return new(IsServed: false, Duration.FromMilliseconds(3), IsTargetUnwell: false);

        var fault = target.FindFault(now);
        var waited =
            Duration.Longer(_queues[target.Number].Admit(now)!.Value - now - BurstMax, Duration.Zero);
        var latency = target.Servers.Latency + rng.Between(Duration.Zero, target.Servers.Spread);
        if (rng.Chance(1, 50)) latency *= 3;
        if (fault == BuildFault.Slowness) latency += Slowness;
        if (plan.Has(TroubleKind.SlowRoute, datacenter, target, now)) latency += Slowness;
        var isBroken = fault == BuildFault.Errors || (fault == BuildFault.Logins && isLogin);
        // Healthy services fail now and then.
        return new(
            !isBroken && !rng.Chance(1, 300), latency + waited,
            isBroken || fault == BuildFault.Slowness || waited > Duration.Zero);
    }
}

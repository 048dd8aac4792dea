using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Servers;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <param name="IsTargetUnwell">Whether something has made it worse that is not the datacenter's fault: a red
/// build, an overload, a rate limit or a broken token.</param>
internal readonly record struct DayAnswer(bool IsServed, Duration Latency, bool IsTargetUnwell);

/// <summary>How the targets of the day answer.</summary>
internal sealed class DayTargets(DayPlan plan)
{
    public static readonly Duration Slowness = Duration.FromMilliseconds(500);

    private static readonly Duration RefusalTime = Duration.FromMilliseconds(3);

    // Servers work on many requests at once, so a burst of so much work waits for nothing.
    private static readonly Duration BurstMax = Duration.FromMilliseconds(500);

    private readonly List<ServerQueue> _queues =
        [.. plan.Targets.Select(one => new ServerQueue(one.Servers))];

    // The requests of each datacenter in the current second.
    private readonly Dictionary<(DayTarget Target, string Datacenter), (long Second, int Count)> _rates = [];

    /// <param name="isLogin">Whether it is a step of <c>setup</c> or <c>before</c>.</param>
    public DayAnswer Answer(DayWork work, string datacenter, bool isLogin, Instant now, Rng rng)
    {
        var target = work.Target;
        var hasBrokenToken =
            plan.BrokenTokens.Any(token => token.Work == work && token.From <= now && now < token.Until);
        if (hasBrokenToken || IsOverRateLimit(target, datacenter, now))
            return new(IsServed: false, RefusalTime, IsTargetUnwell: true);
        if (plan.Has(TroubleKind.Refusal, datacenter, target, now))
            return new(IsServed: false, RefusalTime, IsTargetUnwell: false);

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

    /// <summary>Every second target lets one client address use half of its capacity.</summary>
    private bool IsOverRateLimit(DayTarget target, string datacenter, Instant now)
    {
        if (target.Number % 2 == 1) return false;
        var second = (now - Instant.Zero).Milliseconds / 1000;
        var last = _rates.GetValueOrDefault((target, datacenter));
        var count = last.Second == second ? last.Count + 1 : 1;
        _rates[(target, datacenter)] = (second, count);
        return count > target.Servers.Capacity / 2;
    }
}

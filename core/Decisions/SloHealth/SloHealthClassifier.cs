using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>Turns the latencies of a datacenter that is slow for several targets into its health
/// (AD-42).</summary>
/// <remarks>A ratio must last for some time before it counts, and be gone for as long before the datacenter
/// recovers. Each rule has its own timer, so a p99 that is just bad lends no time to a terrible
/// one.</remarks>
[Fingerprinted]
public sealed partial class SloHealthClassifier(SloConfig config)
{
    // By rule, as SloRule numbers them: whether it is broken, and since when its ratio says otherwise.
    private readonly (bool IsBroken, Instant? OtherwiseSince)[] _rules =
        new (bool, Instant?)[(int)SloRule.P99Unhealthy + 1];

    /// <summary>The worst rule that is broken.</summary>
    public SloRule Broken => (SloRule)Math.Max(0, Array.FindLastIndex(_rules, rule => rule.IsBroken));

    /// <param name="ratios">How many times slower it is than expected; 0 where it is not to blame.</param>
    public void Observe(SlowRatios ratios, Instant now)
    {
        var (slow, lasts) = (config.Slow, config.Sustained);
        Observe(SloRule.P50Busy, ratios.P50 >= slow.P50, lasts.Busy, now);
        Observe(SloRule.P95Degraded, ratios.P95 >= slow.P95, lasts.Degraded, now);
        Observe(SloRule.P99Degraded, ratios.P99 >= slow.P99, lasts.Degraded, now);
        Observe(SloRule.P99Unhealthy, ratios.P99 >= config.UnhealthyP99Ratio, lasts.Unhealthy, now);
    }

    public static DatacenterHealth HealthOf(SloRule broken) => broken switch
    {
        SloRule.None => DatacenterHealth.Healthy,
        SloRule.P50Busy => DatacenterHealth.Busy,
        SloRule.P95Degraded or SloRule.P99Degraded => DatacenterHealth.Degraded,
        SloRule.P99Unhealthy => DatacenterHealth.Unhealthy,
    };

    private void Observe(SloRule rule, bool isOver, Duration sustained, Instant now)
    {
        var (isBroken, since) = _rules[(int)rule];
        since = isOver == isBroken ? null : since ?? now;
        _rules[(int)rule] = now - since >= sustained ? (isOver, null) : (isBroken, since);
    }
}

/// <summary>Why latencies make a datacenter less healthy, from the mildest rule to the worst.</summary>
public enum SloRule : byte { None, P50Busy, P95Degraded, P99Degraded, P99Unhealthy }

using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

public sealed class SloHealthClassifierTests
{
    private readonly SloHealthClassifier _health = new(SloConfig.Default);

    [Theory]
    [InlineData(1.5, 0, 0, 60, SloRule.P50Busy)]
    [InlineData(0, 2, 0, 180, SloRule.P95Degraded)]
    [InlineData(0, 0, 3, 180, SloRule.P99Degraded)]
    [InlineData(0, 0, 5, 300, SloRule.P99Unhealthy)]
    public void A_ratio_counts_once_it_has_lasted_and_until_it_has_been_gone_for_as_long(
        double p50, double p95, double p99, int seconds, SloRule rule)
    {
        var slow = new SlowRatios(p50, p95, p99);

        Assert.Equal(SloRule.None, When(slow, at: 0));
        Assert.NotEqual(rule, When(slow, at: seconds - 1));
        Assert.Equal(rule, When(slow, at: seconds));
        Assert.Equal(rule, When(default, at: 1000));
        Assert.Equal(rule, When(default, at: 1000 + seconds - 1));
        Assert.Equal(SloRule.None, When(default, at: 1000 + seconds));
    }

    [Fact]
    public void A_good_moment_starts_the_time_again()
    {
        When(new SlowRatios(2, 0, 0), at: 0);
        When(new SlowRatios(1.49, 1.99, 2.99), at: 50);
        When(new SlowRatios(2, 0, 0), at: 55);

        Assert.Equal(SloRule.None, When(new SlowRatios(2, 0, 0), at: 114));
    }

    [Fact]
    public void A_bad_ratio_lends_no_time_to_a_terrible_one()
    {
        When(new SlowRatios(0, 0, 3), at: 0);

        Assert.Equal(SloRule.P99Degraded, When(new SlowRatios(0, 0, 50), at: 1000));
    }

    private SloRule When(SlowRatios ratios, int at)
    {
        _health.Observe(ratios, Instant.Zero + Duration.FromSeconds(at));
        return _health.Broken;
    }
}

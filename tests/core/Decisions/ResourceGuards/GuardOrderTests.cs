using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.ResourceGuards;

/// <summary>How guards step down, and how often they give orders.</summary>
public sealed class GuardOrderTests
{
    private readonly GuardBench _bench = new();

    [Fact]
    public void A_gap_below_a_level_counts_as_one_interval_of_it()
    {
        for (var i = 0; i < 7; i++) _bench.Look(memory: 0.78);
        Assert.Equal(GuardLevel.Warn, _bench.Guard.Level);

        _bench.Look(memory: 0.1);
        for (var i = 0; i < 60; i++) _bench.Pass();
        for (var i = 0; i < 3; i++) _bench.Look(memory: 0.1);
        Assert.Equal(GuardLevel.Warn, _bench.Guard.Level);

        for (var i = 0; i < 2; i++) _bench.Look(memory: 0.1);
        Assert.Equal(GuardLevel.None, _bench.Guard.Level);
    }

    [Fact]
    public void An_order_that_hardly_differs_from_the_last_one_is_not_given()
    {
        for (var i = 0; i < 7; i++) _bench.Look(cpu: 1.2);
        Assert.Equal(GuardLevel.Throttle, _bench.Guard.Level);
        var before = Orders();

        // Held at its target, it is off by up to a percent.
        for (var i = 0; i < 30; i++) _bench.Look(cpu: 0.95 + (0.01 * ((i % 3) - 1)));
        Assert.InRange(Orders() - before, 0, 3);
    }

    /// <summary>A worker that stood still has samples from before its order to look at yet.</summary>
    [Fact]
    public void What_was_used_before_the_order_to_hold_it_kills_nothing_however_late_it_is_heard_of()
    {
        var late = Duration.FromSeconds(60);
        for (var second = 1; second <= 30; second++) _bench.HearOf(second, cpu: 1.5, late);

        Assert.Equal(GuardLevel.Throttle, _bench.Guard.LevelOf(GuardDimension.Cpu));
        for (var second = 31; second <= 100; second++) _bench.HearOf(second, cpu: 1.5, late: Duration.Zero);
        Assert.Equal(GuardLevel.Kill, _bench.Guard.LevelOf(GuardDimension.Cpu));
    }

    [Fact]
    public void The_first_sample_tells_the_peak_of_memory()
    {
        Assert.Null(_bench.Guard.PeakMemoryBytes);

        _bench.Look(memory: 0.5);

        Assert.Equal(GuardBench.Limits.MemoryBytes / 2, _bench.Guard.PeakMemoryBytes);
    }

    [Fact]
    public void A_workload_a_little_above_its_budget_keeps_most_of_its_time()
    {
        while (Orders() == 0) _bench.Look(cpu: 1.25);

        Assert.InRange(LastOrder.RunPermille, 750, 770);
    }

    [Fact]
    public void The_quota_still_rises_when_a_workload_may_run_all_the_time()
    {
        while (Orders() == 0) _bench.Look(cpu: 0.92);
        var first = LastOrder;

        _bench.Look(cpu: 0.9);

        Assert.Equal((1000, 1000), (first.RunPermille, LastOrder.RunPermille));
        Assert.True(LastOrder.CpuPercent > first.CpuPercent);
    }

    private ThrottleOrder LastOrder => _bench.History.OfType<GuardEffect.Throttle>().Last().Order;

    private int Orders() => _bench.History.Count(effect => effect is GuardEffect.Throttle);
}

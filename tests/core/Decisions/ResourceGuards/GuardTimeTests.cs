using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.ResourceGuards;

public sealed class GuardTimeTests
{
    [Fact]
    public void A_guard_counts_the_time_at_each_level()
    {
        var bench = new GuardBench();
        while (bench.Guard.Level < GuardLevel.Throttle) bench.Look(memory: 0.93);
        var before = bench.Guard.Times.SingleOrDefault()?.Warned ?? Duration.Zero;

        for (var i = 0; i < 3; i++) bench.Look(memory: 0.93);

        var time = Duration.FromSeconds(3);
        Assert.Equal([new GuardTime(GuardDimension.Memory, before + time, time)], bench.Guard.Times);
    }

    [Fact]
    public void A_throttle_that_late_samples_cause_has_not_lasted_for_their_time()
    {
        var bench = new GuardBench();

        for (var second = 1; second <= 10; second++)
            bench.HearOf(second, cpu: 0.93, late: Duration.FromSeconds(10 - second));

        Assert.Equal(GuardLevel.Throttle, bench.Guard.Level);
        Assert.Empty(bench.Guard.Times);
    }
}

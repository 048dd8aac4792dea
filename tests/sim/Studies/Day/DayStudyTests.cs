using Hyperscale.Det.Sim.Studies.Day;

namespace Hyperscale.Det.Tests.Sim.Studies.Day;

public sealed class DayStudyTests
{
    [Fact]
    public void In_the_first_hour_jobs_leave_a_slow_route_and_nobody_else_is_blamed()
    {
        var with = DayStudy.Measure(seed: 1, DayVariant.Ordinary, hours: 1);
        var without = DayStudy.Measure(seed: 1, DayVariant.WithoutSlo, hours: 1);

        Assert.InRange(with.InBadDatacenter, 1, without.InBadDatacenter - 1);
        Assert.Equal((0, 0, 0), (with.DoubleLoads, with.Spoiled, with.LostSeconds));
        Assert.Empty(with.FalseAlarms);
    }

    [Fact(Explicit = true)]
    public void On_a_day_without_trouble_nobody_is_blamed_throttled_or_killed() =>
        Assert.Empty(DayStudy.Measure(seed: 1, DayVariant.Calm).FalseAlarms);
}

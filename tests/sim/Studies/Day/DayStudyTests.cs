using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Studies.Day;

namespace Hyperscale.Det.Tests.Sim.Studies.Day;

public sealed class DayStudyTests
{
    [Fact]
    [Slow]
    public void In_a_busy_morning_jobs_leave_troubles_and_nobody_is_blamed_without_cause()
    {
        var study = new DayStudy(firstSeed: 2, seeds: 1, variants: [], hours: 3);

        Assert.Empty(study.FalseBlames);
        var (left, entered, _) = study.CountMoves(DecisionNote.Slo);
        Assert.InRange(left, (5 * entered) + 1, int.MaxValue);
    }

    [Fact(Explicit = true)]
    public void On_two_days_each_decision_improves_what_it_is_for()
    {
        var study = new DayStudy(firstSeed: 101, seeds: 2, Enum.GetValues<DayVariant>());

        var all = study.Sum(DayVariant.Ordinary);
        Assert.InRange(study.FalseBlames.Count(), 0, 2);
        Assert.Equal(0, all.Doubled);
        Assert.NotEqual(0, study.Sum(DayVariant.WithoutKeys).Doubled);
        Assert.True(all.Spoiled < study.Sum(DayVariant.WithoutGuards).Spoiled);
        Assert.True(all.Spoiled < study.Sum(DayVariant.WithoutSlo).Spoiled);
        Assert.True(all.Spoiled < study.Sum(DayVariant.WithoutRetries).Spoiled);
        Assert.True(all.MeanWaitSeconds < study.Sum(DayVariant.WithoutSpillover).MeanWaitSeconds);
        Assert.True(all.Delayed < study.Sum(DayVariant.WithoutLearning).Delayed);
    }
}

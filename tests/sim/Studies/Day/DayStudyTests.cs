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

    // The days of the manual. They are too few to show the gains of the other decisions.
    [Fact(Explicit = true)]
    public void On_two_days_keys_findings_and_spillover_improve_what_they_are_for()
    {
        DayVariant[] variants = [DayVariant.WithoutKeys, DayVariant.WithoutSlo, DayVariant.WithoutSpillover];

        var study = new DayStudy(firstSeed: 27011, seeds: 2, variants);

        var all = study.Sum(DayVariant.Ordinary);
        Assert.InRange(study.FalseBlames.Count(), 0, 2);
        Assert.Equal(0, all.Doubled);
        Assert.NotEqual(0, study.Sum(DayVariant.WithoutKeys).Doubled);
        Assert.True(all.Spoiled < study.Sum(DayVariant.WithoutSlo).Spoiled);
        Assert.True(all.MeanWaitSeconds < study.Sum(DayVariant.WithoutSpillover).MeanWaitSeconds);
    }
}

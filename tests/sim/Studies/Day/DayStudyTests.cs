using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Studies.Day;

namespace Hyperscale.Det.Tests.Sim.Studies.Day;

public sealed class DayStudyTests
{
    [Fact]
    public void In_a_busy_morning_AD_42_helps_and_nobody_is_blamed_without_cause()
    {
        var study = new DayStudy(firstSeed: 2, seeds: 1, [DecisionNote.Slo], hours: 3);

        Assert.Empty(study.FalseBlames);
        var effect = Assert.Single(study.Effects);
        Assert.InRange(effect.Helped, (2 * effect.Harmed) + 1, int.MaxValue);
    }

    [Fact(Explicit = true)]
    public void On_three_days_each_decision_helps_more_jobs_than_it_harms()
    {
        var study = new DayStudy(firstSeed: 101, seeds: 3, decisions: []);

        Assert.Empty(study.FalseBlames);
        Assert.All(study.Effects, effect => Assert.InRange(effect.Helped, effect.Harmed + 1, int.MaxValue));
    }
}

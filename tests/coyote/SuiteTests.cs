using Hyperscale.Det.Sim.Coyote;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary>The real nodes keep the rules in every suite.</summary>
public sealed class SuiteTests
{
    [Theory]
    [InlineData("duplicate-submissions", 12)]
    [InlineData("view-changes", 24)]
    [InlineData("failures", 32)]
    [InlineData("gossip-delays", 8)]
    public void A_suite_keeps_the_rules_and_reaches_its_goals(string name, int schedules)
    {
        var suite = Suite.All.Single(one => one.Name == name);

        var result = SuiteRunner.Explore(suite, null, Strategy.Portfolio, schedules, seed: 1);

        Assert.True(
            result.Violation is null,
            $"{result.Violation}\nhyperscale-sim explore --coyote --suite {name} --iterations {schedules}");
        Assert.Equal(schedules, result.Schedules);
        Assert.Empty(suite.Goals.Where((_, goal) => result.Reached[goal] == 0).Select(goal => goal.Name));
    }
}

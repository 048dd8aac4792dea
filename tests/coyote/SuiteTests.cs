using Hyperscale.Det.Sim.Coyote;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary>The real nodes keep the rules in every suite.</summary>
public sealed class SuiteTests
{
    [Theory]
    [InlineData("duplicate-submissions", 12)]
    [InlineData("view-changes", 20)]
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

    [Fact]
    public void A_complete_search_ends_and_keeps_the_rules()
    {
        var result = SuiteRunner.Explore(Suite.Complete(1), null, Strategy.DepthFirst, int.MaxValue, seed: 0);

        Assert.Null(result.Violation);
        Assert.InRange(result.Schedules, 200, 2000);
    }

    [Fact]
    public void A_complete_search_finds_a_bug_that_needs_one_crash()
    {
        var bug = PlantedBug.ForgetfulLeader;

        var result = SuiteRunner.Explore(Suite.Complete(1), bug, Strategy.DepthFirst, int.MaxValue, seed: 0);

        Assert.Contains(bug.Breaks, result.Violation, StringComparison.Ordinal);
        var saved = Schedule.Read(result.Broken!.ToText(), out _)!;
        Assert.Equal(result.Violation, SuiteRunner.Replay(saved, TextWriter.Null, out _));
    }
}

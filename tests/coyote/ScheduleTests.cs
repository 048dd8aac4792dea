using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary>Planted bugs are found, and their saved schedules show them again.</summary>
public sealed class ScheduleTests
{
    public static TheoryData<string> Bugs => AtNight.AllBut(
        PlantedBug.HastyGate.Name, Suite.All.SelectMany(suite => suite.Bugs).Select(bug => bug.Name));

    public static TheoryData<string> Strategies =>
        AtNight.AllBut("fair-pct", Strategy.All.Select(strategy => strategy.Name));

    [Theory]
    [MemberData(nameof(Bugs))]
    public void A_suite_finds_its_planted_bug_and_replays_it(string name) => FindAndReplay(name, null);

    [Theory]
    [MemberData(nameof(Strategies))]
    public void Every_strategy_finds_a_bug_and_replays_it(string name) =>
        FindAndReplay(PlantedBug.HastyGate.Name, Strategy.All.Single(one => one.Name == name));

    [Fact]
    public void A_shrunk_schedule_breaks_the_same_rule()
    {
        var found = FindAndReplay(PlantedBug.HastyGate.Name, null);

        var shrunk = found.Shrink(TimeSpan.FromSeconds(1))!;

        Assert.Equal(found.Run().Failure!.Checker, shrunk.Plan.Run().Failure?.Checker);
    }

    private static SmallPlan FindAndReplay(string name, Strategy? strategy)
    {
        var suite = Suite.All.Single(one => one.Bugs.Any(bug => bug.Name == name));
        var planted = suite.Bugs.Single(bug => bug.Name == name);

        var found = SuiteRunner.Run(SuiteRunner.BatchesOf(suite, 1000, seed: 1, strategy, planted), jobs: 1);

        Assert.Contains(found.Failure?.Checker, planted.Breaks);
        var saved = (SmallPlan)AllProfiles.ReadPlan(found.Broken!.Write(), out _)!;
        Assert.Equal(found.Failure!.Message, saved.Run().Failure?.Message);
        return saved;
    }
}

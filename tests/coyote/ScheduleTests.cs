using CsCheck;
using Hyperscale.Det.Sim.Coyote;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary>Planted bugs are found, and their saved schedules show them again.</summary>
public sealed class ScheduleTests
{
    public static TheoryData<string> Bugs =>
        [.. Suite.All.SelectMany(suite => suite.Bugs).Select(bug => bug.Name)];

    public static TheoryData<string> Strategies => [.. Strategy.All.Select(strategy => strategy.Name)];

    [Theory]
    [MemberData(nameof(Bugs))]
    public void A_suite_finds_its_planted_bug_and_replays_it(string name) =>
        FindAndReplay(name, Strategy.Portfolio);

    [Theory]
    [MemberData(nameof(Strategies))]
    public void Every_strategy_finds_a_bug_and_replays_it(string name) =>
        FindAndReplay(PlantedBug.GreedyManager.Name, Strategy.All.Single(one => one.Name == name));

    [Fact]
    public void A_schedule_that_the_nodes_leave_proves_nothing()
    {
        var found = FindAndReplay(PlantedBug.HastyGate.Name, Strategy.Portfolio);

        Assert.Null(SuiteRunner.Replay(found with { Bug = null }, TextWriter.Null, out var fits));
        Assert.False(fits);
    }

    [Fact]
    public void Only_an_unchanged_text_is_a_schedule()
    {
        var all = Suite.All.SelectMany(suite => suite.Setups).ToList();
        var setups = Gen.Int[0, all.Count - 1].Select(index => all[index]);
        Gen.Select(setups, Gen.Int[0, 1000], Gen.String).Sample((setup, at, end) =>
        {
            var schedule = new Schedule(setup, null, "{\n}");
            var text = schedule.ToText();
            var changed = text[..(at % text.Length)] + end;

            Assert.Equal(schedule, Schedule.Read(text, out _));
            Assert.Equal(changed.ReplaceLineEndings("\n") == text, Schedule.Read(changed, out _) is not null);
        });
    }

    private static Schedule FindAndReplay(string name, Strategy strategy)
    {
        var suite = Suite.All.Single(one => one.Bugs.Any(bug => bug.Name == name));
        var planted = suite.Bugs.Single(bug => bug.Name == name);

        var found = SuiteRunner.Explore(suite, planted, strategy, iterations: 100, seed: 1);

        Assert.Contains(planted.Breaks, found.Violation, StringComparison.Ordinal);
        var saved = Schedule.Read(found.Broken!.ToText(), out _)!;
        Assert.Equal(found.Violation, SuiteRunner.Replay(saved, TextWriter.Null, out _));
        return saved;
    }
}

using System.Reflection;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Coyote.Suites;
using Hyperscale.Det.Sim.Search.Monitors;
using Hyperscale.Det.Tests.Architecture;
using Microsoft.Coyote;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary>How Coyote searches a program.</summary>
[Slow]
public sealed class SearchTests
{
    public static TheoryData<string> Strategies => [.. Strategy.All.Select(strategy => strategy.Name)];

    [Fact]
    public void A_complete_search_ends_in_every_order_of_its_sources()
    {
        var program = new Letters("aab", "x");

        var result = Batch.Complete(program, faults: 0).Run();

        Assert.Null(result.Failure);
        Assert.Equal(["aabx", "aaxb", "axab", "xaab"], program.Ends);
    }

    [Fact]
    public void A_complete_search_goes_on_from_each_state_only_once()
    {
        // 90 orders pass 27 states, over 54 steps. Each schedule but the first takes one of the 28 steps that
        // lead to a known state.
        var result = Batch.Complete(new Letters("aa", "bb", "cc") { StateOf = Sorted }, faults: 0).Run();

        Assert.Equal((null, 27, 29), (result.Failure, result.States, result.Schedules));
    }

    [Fact]
    public void An_event_that_another_one_takes_away_does_not_happen()
    {
        var program =
            new Letters("ab", "x", "y") { MayFollow = (made, next) => next < 'x' || !made.Contains('a') };

        Assert.Null(Batch.Complete(program, faults: 0).Run().Failure);
        Assert.Equal(["ab", "xab", "xyab", "yab", "yxab"], program.Ends);
    }

    [Fact]
    public void A_program_that_draws_numbers_of_its_own_fails()
    {
        var program = new Letters("a") { StateOf = _ => $"{Guid.NewGuid()}" };

        Assert.Equal("uncontrolled", new Batch(program, Configuration.Create()).Run().Failure?.Checker);
    }

    [Fact]
    public void A_complete_search_notices_such_numbers_in_any_order()
    {
        var program = new Letters("aa", "bb") { StateOf = made => made == "b" ? $"{Guid.NewGuid()}" : made };

        Assert.Equal("uncontrolled", Batch.Complete(program, faults: 0).Run().Failure?.Checker);
    }

    [Fact]
    public void A_replay_says_when_it_goes_on_beyond_its_trace()
    {
        var broken = new Letters("aa", "bb") { OnEvent = _ => throw new InvalidOperationException() };
        var saved = Batch.Complete(broken, faults: 0).Run().Broken!;
        List<string> steps = [];

        var mended = saved with { Program = broken with { OnEvent = null } };
        Assert.Null(mended.Replay(new() { Reader = steps.Add }));
        Assert.StartsWith("the trace ends after 1 choices", steps[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_call_from_a_thread_that_Coyote_does_not_control_fails()
    {
        var program = new Letters("a")
        {
            OnEvent = stage =>
            {
                var thread = new Thread(() => stage.Below(2));
                thread.Start();
                thread.Join();
            },
        };

        var failure = new Batch(program, Configuration.Create()).Run().Failure;

        Assert.Contains("is not intercepted and controlled", failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_schedule_that_a_bound_cuts_short_does_not_pass()
    {
        var bounded = Configuration.Create().WithMaxSchedulingSteps(2, 2);

        Assert.Equal(EngineRun.Unfinished, new Batch(new Letters("aaaa"), bounded).Run().Failure?.Checker);
    }

    [Fact]
    public void Coyote_alone_gives_calm_clusters_many_orders()
    {
        var calm = DuplicateSubmissions.Clusters with { Gates = [3], Faults = [], Requests = [] };

        var result = new Batch(calm, Configuration.Create().WithTestingIterations(10)).Run();

        Assert.Equal((null, 10), (result.Failure, result.Orders));
    }

    [Theory]
    [MemberData(nameof(Strategies))]
    public void Every_strategy_finds_a_bug_and_replays_it(string name)
    {
        var (bug, strategy) = (DuplicateSubmissions.HastyGate, Strategy.All.Single(one => one.Name == name));

        var found = SuiteRunner.Run(SuiteRunner.Hunt(bug, schedules: 500, seed: 1, strategy), jobs: 1);

        Assert.Equal(bug.Breaks, found.Failure?.Checker);
        Assert.Equal(found.Failure!.Message, found.Broken!.Replay(new())?.Message);
    }

    [Fact]
    public void The_result_does_not_depend_on_the_number_of_threads()
    {
        var batches = SuiteRunner.Hunt(DuplicateSubmissions.HastyGate, schedules: 750, seed: 1);

        var (one, three) = (SuiteRunner.Run(batches, jobs: 1), SuiteRunner.Run(batches, jobs: 3));

        Assert.Equal((one.Schedules, one.Broken!.Write()), (three.Schedules, three.Broken!.Write()));
    }

    [Fact]
    public void Every_monitor_has_a_planted_bug() => Assert.Equal(
        typeof(Promise).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Promise)))
            .Select(type => type.Name).Append("right-beliefs").Order(),
        Suite.All.SelectMany(suite => suite.Bugs).Select(bug => bug.Breaks).Distinct().Order());

    [Fact]
    public void Every_suite_is_a_method_for_the_tool_of_Coyote() => Assert.All(
        Suite.All, suite => Assert.NotNull(typeof(CoyoteMethods).GetMethod(suite.MethodName)));

    // Only these tests search them in CI.
    [Fact]
    public void Every_program_of_decisions_has_a_quick_test()
    {
        var tested =
            from type in typeof(SuiteTests).Assembly.GetTypes()
            from test in type.GetMethods()
            where test.GetCustomAttribute<FactAttribute>() is { Explicit: false }
            let mentions = MethodBodies.MentionsIn(test).Select(mention => mention.Member).ToList()
            where mentions.Exists(member => member.Name == "EveryScheduleHolds")
            from field in mentions.OfType<FieldInfo>()
            select (field.GetValue(null) as TestProgram)?.Name;

        Assert.Empty(Suite.All.SelectMany(suite => suite.Decisions).Select(one => one.Name).Except(tested));
    }

    [Fact]
    public void A_saved_schedule_names_only_one_program() =>
        Assert.Distinct(Suite.AllPrograms.Select(program => program.Name));

    [Fact]
    public void A_cluster_has_formed_when_its_jobs_come()
    {
        var cluster = new SmallCluster(Gates: 5, Managers: [5, 3]);
        var program = DuplicateSubmissions.Twice with { Cluster = cluster };
        var world = new World(program.CreatePlan(seed: 1), AllCheckers.Create());

        world.RunUntil(Instant.Zero + SmallCluster.Formed + Duration.FromMilliseconds(100));

        Assert.NotEmpty(world.Clients.Accepted);
    }

    private static string Sorted(string made) => string.Concat(made.Order());
}

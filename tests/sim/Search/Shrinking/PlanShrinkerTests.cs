using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Shrinking;

namespace Hyperscale.Det.Tests.Sim.Search.Shrinking;

public sealed class PlanShrinkerTests
{
    private static readonly Plan Large = PlanGenerator.Generate(6, Profile.Swarm);

    [Fact]
    public void A_list_keeps_only_what_the_failure_needs()
    {
        var tries = 0;
        var kept = ListReduction.Reduce([.. Enumerable.Range(0, 100)], list =>
        {
            tries++;
            return list.Contains(17) && list.Contains(80);
        });

        Assert.Equal([17, 80], kept);
        Assert.InRange(tries, 1, 100);
    }

    [Fact]
    public void A_plan_keeps_the_crash_the_job_and_the_nodes_that_break_the_rule()
    {
        var crash = Large.Faults.OfType<PlannedFault.Crash>().First();
        var submit = Large.Operations.OfType<PlannedOperation.Submit>().Last();
        var shrunk = new PlanShrinker(
            TimeSpan.FromMinutes(10),
            plan => Judged(
                plan, plan.Faults.Contains(crash) && plan.Operations.Any(one => one.At == submit.At)))
            .Shrink(Large)!;

        Assert.Equal([crash], shrunk.Plan.Faults);
        Assert.Equal(submit.At, Assert.Single(shrunk.Plan.Operations).At);
        Assert.True(WorldNames.Of(shrunk.Plan.Topology).Count() < WorldNames.Of(Large.Topology).Count());
        Assert.Null(PlanCheck.Fault(shrunk.Plan));
    }

    [Fact]
    public void A_pause_is_halved_for_as_long_as_the_rule_stays_broken()
    {
        var pause = new PlannedFault.Pause(Duration.Zero, "gate-1", Duration.FromSeconds(32));
        var shrunk = new PlanShrinker(
            TimeSpan.FromMinutes(10),
            plan => Judged(plan, plan.Faults is [PlannedFault.Pause { Length.Nanoseconds: > 3_000_000_000 }]))
            .Shrink(Large with { Faults = [pause], FaultsEnd = Duration.FromSeconds(4) })!;

        Assert.Equal([pause with { Length = Duration.FromSeconds(4) }], shrunk.Plan.Faults);
    }

    [Fact]
    public void A_race_that_most_cuts_hide_becomes_small_too()
    {
        var crashes = Large.Faults.OfType<PlannedFault.Crash>().Take(2).ToList();
        static bool IsRaceLost(Plan plan) =>
            Rng.HashText(string.Join(' ', plan.Faults.Select(fault => fault.At))) % 16 != 0;

        var shrunk = new PlanShrinker(
            TimeSpan.FromMinutes(10),
            plan => Judged(plan, plan == Large || (crashes.All(plan.Faults.Contains) && !IsRaceLost(plan))))
            .Shrink(Large)!;

        Assert.InRange(shrunk.Items, crashes.Count, PlanShrinker.ReadableItemsMax);
    }

    [Fact]
    public void Time_that_is_cut_out_shortens_a_fault_and_brings_later_ones_forward()
    {
        static PlannedFault.Pause Pause(int at, int length) =>
            new(Duration.FromSeconds(at), "gate-1", Duration.FromSeconds(length));
        var plan = Large with { Faults = [Pause(5, 30), Pause(15, 1), Pause(40, 3)] };

        var shorter = PlanTimes.Without(plan, Duration.FromSeconds(10), Duration.FromSeconds(30))!;

        Assert.Equal([Pause(5, 10), Pause(20, 3)], shorter.Faults);
        Assert.Equal(plan.FaultsEnd - Duration.FromSeconds(20), shorter.FaultsEnd);
    }

    [Fact]
    public void A_run_that_is_cut_off_does_not_fail_for_its_open_jobs()
    {
        var result = PlanRunner.Run(Large, giveUpAt: Instant.Zero + Duration.FromSeconds(10));

        Assert.Null(result.Failure);
        Assert.InRange(result.Simulated.Milliseconds, 10_000, 11_000);
    }

    [Fact]
    public void A_written_test_holds_the_whole_plan()
    {
        var test = RegressionTest.Write("LargeTests", new ShrunkPlan(Large, new RunFailure("rule", "", "")));

        var plan = ShortPlan.Read(test.Split("\"\"\"")[1], out _);

        Assert.Equal(PlanFile.Write(Large), PlanFile.Write(plan!));
    }

    [Fact]
    public void Another_broken_rule_is_no_smaller_version_of_the_failure()
    {
        var shrunk = new PlanShrinker(
            TimeSpan.FromMinutes(10),
            plan => Judged(plan, true, plan.Faults.SequenceEqual(Large.Faults) ? "first" : "other"))
            .Shrink(Large)!;

        Assert.Equal(Large.Faults, shrunk.Plan.Faults);
        Assert.Equal("first", shrunk.Failure.Checker);
    }

    [Fact]
    public void A_plan_that_breaks_no_rule_is_left_alone() =>
        Assert.Null(new PlanShrinker(TimeSpan.Zero, plan => Judged(plan, false)).Shrink(Large));

    [Theory]
    [InlineData("totals", 10_300_000_098)]
    [InlineData("lasting", 1)]
    public void Job_files_that_a_profile_writes_by_itself_get_simpler_too(string profile, ulong seed)
    {
        var plan = PlanGenerator.Generate(seed, Profile.All.Single(one => one.Name == profile));

        var simpler = plan.Operations.OfType<PlannedOperation.Submit>().SelectMany(PlanParts.SimplerThan);

        Assert.NotEqual(0, simpler.Count(submit => submit.Job.Written is not null));
    }

    [Fact]
    public void A_checker_that_throws_at_the_end_fails_only_its_seed() => Assert.Equal(
        "no-exception", PlanRunner.Run(CalmPlan.Smallest, checkers: [new Throwing()]).Failure?.Checker);

    private sealed class Throwing() : Checker("throwing", CheckerViews.None)
    {
        public override void OnEnd() => throw new InvalidOperationException();
    }

    private static RunResult Judged(Plan plan, bool fails, string rule = "rule") => new(
        plan, fails ? new RunFailure(rule, "broken", "") : null, Hash: 0, Events: 0, Large.FaultsEnd,
        new CoverageBoard(), RunFigures.None);
}

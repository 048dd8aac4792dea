using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Coverage;
using Hyperscale.Det.Sim.Plans;
using Hyperscale.Det.Sim.Runs;
using Hyperscale.Det.Sim.Shrinking;

namespace Hyperscale.Det.Tests.Sim.Shrinking;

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
            plan => Judged(
                plan, plan.Faults.Contains(crash) && plan.Operations.Any(one => one.At == submit.At)),
            TimeSpan.FromMinutes(1)).Shrink(Large)!;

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
            plan => Judged(plan, plan.Faults is [PlannedFault.Pause { Length.Nanoseconds: > 3_000_000_000 }]),
            TimeSpan.FromMinutes(1)).Shrink(Large with { Faults = [pause] })!;

        Assert.Equal([pause with { Length = Duration.FromSeconds(4) }], shrunk.Plan.Faults);
    }

    [Fact]
    public void Another_broken_rule_is_no_smaller_version_of_the_failure()
    {
        var shrunk = new PlanShrinker(
            plan => Judged(plan, true, plan.Faults.SequenceEqual(Large.Faults) ? "first" : "other"),
            TimeSpan.FromMinutes(1)).Shrink(Large)!;

        Assert.Equal(Large.Faults, shrunk.Plan.Faults);
        Assert.Equal("first", shrunk.Failure.Checker);
    }

    [Fact]
    public void A_plan_that_breaks_no_rule_is_left_alone() =>
        Assert.Null(new PlanShrinker(plan => Judged(plan, false), TimeSpan.Zero).Shrink(Large));

    private static RunResult Judged(Plan plan, bool fails, string rule = "rule") => new(
        plan, fails ? new RunFailure(rule, "broken", "") : null, Hash: 0, Events: 0, Large.FaultsEnd,
        new CoverageBoard(), RunFigures.None);
}

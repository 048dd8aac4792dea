using Hyperscale.Det.Sim.Coverage;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Plans;
using Hyperscale.Det.Sim.Runs;
using static Hyperscale.Det.Tests.Sim.Faults.FaultWorld;

namespace Hyperscale.Det.Tests.Sim.Faults;

public sealed class RecoveryTests
{
    [Fact]
    public void Jobs_end_while_one_of_three_gates_stays_down()
    {
        var plan = PlanOf(new PlannedFault.StaysDown(Second * 11, Gate)) with { FaultsEnd = Second * 13 };
        var world = new World(plan);

        world.Run();

        Assert.Equal(2, world.Clients.Accepted.Values.Count(job => job.EndedAt <= world.Faults.AllUpAt));
        Assert.Equal(1, world.Coverage.Count(FaultFamily.StaysDown));
    }

    [Fact]
    public void The_only_manager_cannot_stay_down_and_that_is_counted()
    {
        var result = PlanRunner.Run(PlanOf(new PlannedFault.StaysDown(Second * 11, Manager)));

        Assert.Null(result.Failure?.Message);
        Assert.Equal(1, result.Coverage.Count(Probe.ExcusedReplicaNeeded));
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(5, "goodput-returns")]
    public void Jobs_that_stay_slow_are_noticed(int times, string? broken)
    {
        var plan = PlanOf(new PlannedFault.Straggler(default, Second * 99, Worker, times)) with
        {
            Goodput = new PlannedGoodput(From: Second * 10, Within: Second * 3),
        };

        Assert.Equal(broken, PlanRunner.Run(plan).Failure?.Checker);
    }

    [Theory(Explicit = true)]
    [InlineData("harsh", 40)]
    [InlineData("beyond", 20)]
    [InlineData("metastable", 4)]
    public void The_profile_breaks_no_rule(string profile, int seeds) => Assert.Empty(
        new SeedRuns(Profile.Named(profile)!, Environment.ProcessorCount, twiceEvery: 10)
            .Run(1, seeds).Failures);
}

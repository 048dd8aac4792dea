using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Runs;
using static Hyperscale.Det.Tests.Sim.Cluster.Faults.FaultWorld;

namespace Hyperscale.Det.Tests.Sim.Cluster.Faults;

[Slow]
public sealed class RecoveryTests
{
    [Fact]
    public void Jobs_end_while_one_of_three_gates_stays_down()
    {
        var plan = PlanOf(new PlannedFault.StaysDown(Second * 11, Gate)) with { FaultsEnd = Second * 13 };
        var world = new World(plan, AllCheckers.Create());

        world.Run();

        Assert.Equal(2, world.Clients.Accepted.Values.Count(job => job.EndedAt <= world.Faults.AllUpAt));
        Assert.Equal(0, world.Coverage.Count(Probe.ExcusedReplicaNeeded));
        Assert.NotEqual(0, world.Coverage.Count(FaultFamily.StaysDown));
    }

    [Fact]
    public void The_only_manager_comes_back_in_the_end_and_that_is_counted()
    {
        var result = PlanRunner.Run(PlanOf(new PlannedFault.StaysDown(Second * 11, Manager)));

        Assert.Null(result.Failure?.Message);
        Assert.Equal(1, result.Coverage.Count(Probe.ExcusedReplicaNeeded));
    }

    [Fact]
    public void Messages_do_not_pile_up_behind_a_disk_that_hangs_during_a_view_change()
    {
        var hang = Second * 180;
        var plan = CalmPlan.Smallest.With(
            new PlannedFault.DiskStall(Second * 5, hang, Gate, PerSync: hang),
            new PlannedFault.Crash(Second * 6, "gate-2", CrashPoint.Anywhere, CrashExtent.Process, Second));
        plan = plan.With(CalmPlan.Host with { InvariantsEvery = 1000 })
            .With(CalmPlan.Network with { QueueMax = 4096 });
        var topology = plan.Topology with { Gates = 2, LedgerGroups = 64 };

        var result = PlanRunner.Run(plan with { Topology = topology, FaultsEnd = hang });

        // They stop coming when the gate notices its disk, long before the queue is full.
        Assert.InRange(result.Figures.HeldMax, 1, 2000);
        Assert.Null(result.Failure?.Message);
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
}

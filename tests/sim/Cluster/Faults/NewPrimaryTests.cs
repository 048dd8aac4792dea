using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Tests.Sim.Cluster.Faults;

/// <summary>A job arrives while the primary manager is down. The rule <c>workers-found</c> judges the next
/// primary.</summary>
public sealed class NewPrimaryTests
{
    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration CrashAt = Second * 12;

    [Theory]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(9)]
    [InlineData(10)]
    public void Workers_find_their_only_manager_soon_after_its_restart(int secondsDown) =>
        Assert.Equal(1, CountAttempts(new("dc-a", 1, [2, 2, 2]), Crash("dc-a/manager-1", secondsDown)));

    [Fact]
    public void A_new_primary_waits_for_the_only_large_worker_while_it_stalls()
    {
        var stall = new PlannedFault.Pause(CrashAt, "dc-a/worker-1", Second * 7);

        // The second manager leads the first view.
        Assert.Equal(1, CountAttempts(new("dc-a", 3, [2, 1]), Crash("dc-a/manager-2", 15), stall));
    }

    private static PlannedFault.Crash Crash(string manager, int secondsDown) =>
        new(CrashAt, manager, CrashPoint.Anywhere, CrashExtent.Process, Second * secondsDown);

    private static long CountAttempts(PlanDatacenter datacenter, params PlannedFault[] faults)
    {
        var job = new PlannedJob(
            "short", 1, [], [], null, null, null,
            [new PlannedWorkflow(WorkflowKind.Http, Cores: 2, Second, Second * 10, [])]);
        var plan = CalmPlan.Smallest with
        {
            Topology = CalmPlan.Smallest.Topology with { Datacenters = [datacenter] },
            Faults = faults,
            FaultsEnd = Second * 30,
            Operations = [new PlannedOperation.Submit(CrashAt, 0, job, Watches: true)],
        };
        var world = new World(plan, AllCheckers.Create());
        world.Run();
        return world.Processes.StartedCount;
    }
}

using Hyperscale.Det.Foundations.Links;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Tests.Sim.Cluster.Faults;

/// <summary>All connections drop their packets at once and nobody is told, as behind a firewall that has
/// restarted. New connections work.</summary>
public sealed class ForgottenConnectionTests
{
    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration Lease = ManagerConfig.Default.LeaseTerm;

    [Fact]
    public void A_workflow_goes_on_if_hosts_dial_again_in_time() =>
        Assert.Equal(1, AttemptsWith(LinkConfig.For(Lease).SilenceMax));

    [Fact]
    public void A_workflow_is_tried_again_if_hosts_wait_as_long_as_the_lease() =>
        Assert.Equal(2, AttemptsWith(Lease));

    private static long AttemptsWith(Duration silenceMax)
    {
        var job = new PlannedJob(
            "long", 1, [], [], null, null, null,
            [new PlannedWorkflow(WorkflowKind.Http, 1, Second * 25, Second * 10, [])]);
        var plan = CalmPlan.Smallest.With(CalmPlan.Network with { StallLimit = silenceMax }) with
        {
            Topology = CalmPlan.Smallest.Topology with { Datacenters = [new PlanDatacenter("dc-a", 3, [2])] },
            FaultsEnd = Second * 30,
            Operations = [new PlannedOperation.Submit(Second * 5, 0, job, Watches: true)],
        };
        var world = new World(plan, AllCheckers.Create());
        world.RunUntil(Instant.Zero + (Second * 10));

        world.Network.ForgetConnections();
        // No plan has this fault, so the checkers must be told.
        foreach (var place in world.Places) world.Faults.Hits.AddOutage(place, place, world.Now + silenceMax);

        world.Run();
        return world.Processes.StartedCount;
    }
}

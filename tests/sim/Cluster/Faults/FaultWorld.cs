using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Tests.Sim.Cluster.Faults;

/// <summary>A calm cluster of three gates that runs two short jobs.</summary>
internal static class FaultWorld
{
    public const string Gate = "gate-1";
    public const string Manager = "dc-a/manager-1";
    public const string Worker = "dc-a/worker-1";

    public static readonly Duration Second = Duration.FromSeconds(1);

    public static Plan PlanOf(params PlannedFault[] faults) => CalmPlan.Smallest.With(faults) with
    {
        Topology = CalmPlan.Smallest.Topology with { Gates = 3 },
        FaultsEnd = Second * 15,
        Operations = [Submit(3), Submit(12)],
    };

    public static PlannedOperation.Submit Submit(int second) => new(
        Second * second,
        Client: 0,
        new PlannedJob(
            $"job-{second}", 1, [], [], null, null, null,
            [new PlannedWorkflow(WorkflowKind.Http, 1, Second, Second * 10, [])]),
        Watches: true,
        $"key {second}");
}

using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>Jobs that come one after another to a gate with a datacenter beside it and one far away, of which
/// the near one has a slow worker for a while (AD-45).</summary>
public sealed class SlowDatacenterTests
{
    private const string Near = "dc-a";
    private const string Far = "dc-b";

    // Numbers of jobs: one comes each second. By the first of these the gate knows how far away both are.
    private const int SlowFrom = 120;
    private const int SlowUntil = 240;

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration FirstJob = Second * 10;

    [Fact(Explicit = true)]
    public void How_long_work_takes_says_nothing_of_a_datacenter()
    {
        var decisions = Run();

        Assert.All(decisions[(SlowFrom - 20)..SlowUntil], decision => GoesTo(Near, decision));
    }

    private static void GoesTo(string datacenter, RoutingDecision decision) =>
        Assert.Equal([datacenter], decision.Primaries);

    /// <summary>What the gate decided about each job in turn.</summary>
    private static List<RoutingDecision> Run()
    {
        var slow = new PlannedFault.SlowProcess(
            FirstJob + (Second * SlowFrom), FirstJob + (Second * SlowUntil), "dc-a/worker-1", Second);
        var far = Duration.FromMilliseconds(50);
        var jobs = Enumerable.Range(0, SlowUntil).Select(i => new PlannedOperation.Submit(
            FirstJob + (Second * i), Client: 0, JobOf($"job-{i}"), Watches: false));
        var calm = CalmPlan.Smallest.With(
            CalmPlan.Network with { WanLatencyMin = far, WanLatencyMax = far });
        var world = new World(calm.With(slow) with
        {
            Options = calm.Options with
            {
                Gate = GateConfig.Default,
                Host = CalmPlan.Host with { InvariantsEvery = 100 },
            },
            Topology = new PlanTopology(
                1, 1, [new PlanDatacenter(Near, 1, [64]), new PlanDatacenter(Far, 1, [64])], Clients: 1),
            FaultsEnd = FirstJob + (Second * (SlowUntil + 10)),
            Operations = [.. jobs],
        }, AllCheckers.Create());

        world.Run();

        var node = (GateNode)world.HostOf("gate-1").Node!;
        return [.. world.Clients.Accepted.Keys.Select(job => node.RoutingOf(job)!)];
    }

    private static PlannedJob JobOf(string name) => new(
        name, 1, [], [], null, null, null,
        [new PlannedWorkflow(WorkflowKind.Exec, 1, Second, Second * 10, [])]);
}

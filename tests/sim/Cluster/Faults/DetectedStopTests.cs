using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Runs;
using static Hyperscale.Det.Tests.Sim.Cluster.Faults.FaultWorld;

namespace Hyperscale.Det.Tests.Sim.Cluster.Faults;

public sealed class DetectedStopTests
{
    [Theory]
    [InlineData(Probe.ExcusedQuorumLost, "gate-1 gate-2")]
    [InlineData(Probe.ExcusedQuorumLost, "gate-1 gate-2 gate-3")]
    [InlineData(Probe.ExcusedStartRefused, Manager)]
    public void A_ledger_that_lost_its_quorum_stops_and_takes_no_job(Probe excuse, string nodes)
    {
        var result = PlanRunner.Run(Losing(nodes));

        Assert.Null(result.Failure?.Message);
        Assert.Equal(1, result.Coverage.Count(excuse));
        Assert.Equal(1, result.Figures.Jobs);
    }

    [Fact]
    public void A_ledger_that_keeps_its_quorum_has_no_excuse()
    {
        var result = PlanRunner.Run(Losing(Gate));

        Assert.Null(result.Failure?.Message);
        Assert.Equal(0, result.Coverage.Count(Probe.ExcusedQuorumLost));
        Assert.Equal(2, result.Figures.Jobs);
    }

    [Fact]
    public void Gates_that_lose_a_job_silently_are_noticed()
    {
        var plan = Losing("gate-1 gate-2 gate-3") with { Operations = [Submit(3)] };
        var topology = WorldNames.Configured(plan.Topology);
        var started = new HashSet<NodePlace>();
        // After the loss, each gate runs without a ledger and reports nothing.
        INode Create(NodePlace place) => started.Add(place)
            ? place.CreateNode(topology, plan.Options)
            : new ScriptedNode(place.Id, new Script());

        var failure = PlanRunner.Run(plan, createNode: Create, checkers: [new DetectedStop()]).Failure;

        Assert.Contains("was acknowledged and no gate has it", failure?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_job_that_a_stopped_ledger_accepts_is_noticed()
    {
        var checker = new DetectedStop();
        var world = new World(Losing("gate-1 gate-2"), checkers: [checker]);
        world.RunUntil(Instant.Zero + (Second * 13));
        var request = new ClientRequest.SubmitJob(Submit(13).Job.ToSpec(), null);
        var accepted =
            new ClientResponse.Accepted(new JobId(0, 99), WasDuplicate: false, IsDeduplicated: false);

        var broken = Assert.Throws<CheckFailedException>(
            () => checker.OnAnswer(world.HostOf("client-1"), request, accepted, world.Now));

        Assert.Contains("no quorum of disks", broken.Message, StringComparison.Ordinal);
    }

    private static Plan Losing(string nodes) => PlanOf([.. nodes.Split(' ').Select(Loss)]);

    private static PlannedFault.DiskLoss Loss(string node) =>
        new(Second * 8, node, DiskLossKind.Everything, Second) { PartOf = FaultFamily.QuorumLoss };
}

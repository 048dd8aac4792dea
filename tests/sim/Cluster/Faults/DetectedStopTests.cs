using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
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

    private static Plan Losing(string nodes) => PlanOf([.. nodes.Split(' ').Select(Loss)]);

    private static PlannedFault.DiskLoss Loss(string node) =>
        new(Second * 8, node, DiskLossKind.Everything, Second) { PartOf = FaultFamily.QuorumLoss };
}

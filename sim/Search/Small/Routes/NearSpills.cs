using Hyperscale.Det.Decisions.RouteLearning;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

/// <summary>A job leaves its preferred datacenter only for one that is near.</summary>
internal static class NearSpills
{
    public const string Rule = "spills-near";

    public static void Judge(RoutingDecision decision, Rules rules)
    {
        foreach (var spill in decision.Spillovers.Where(spillover => spillover.ShouldSpill))
        {
            var farther = DistanceOf(spill.SpilloverDatacenter) - DistanceOf(spill.PrimaryDatacenter);
            rules.Require(
                Rule, farther <= 100,
                () => $"a job spills to {spill.SpilloverDatacenter}, which is {farther:0} ms farther away");
        }

        double DistanceOf(string? name) =>
            decision.View.Datacenters.First(candidate => candidate.Name.Text == name).RttMs;
    }
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Draws a rolling upgrade from another build to this one.</summary>
internal static class UpgradeGenerator
{
    public static IEnumerable<PlannedFault> Generate(ulong seed, PlanTopology topology, Duration end)
    {
        var areWorkersLast = Rng.Stream(seed, "order of the upgrade").Chance(1, 2);
        foreach (var node in WorldNames.Of(topology))
        {
            var rng = Rng.Stream(seed, "upgrade", node);
            var at = rng.Between(end / 10, end / 2);
            if (areWorkersLast && node.Contains("/worker-", StringComparison.Ordinal)) at += end * 2 / 5;
            yield return StopOf(node, at, rng);
        }
    }

    private static PlannedFault.Stop StopOf(string node, Duration at, Rng rng) => new(
        at,
        node,
        rng.Between(Duration.Zero, Duration.FromSeconds(10)),
        rng.Between(Duration.FromMilliseconds(10), Duration.FromSeconds(3)));
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Versions;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Draws a rolling upgrade from another build to this one. If the two share their data, some nodes
/// go back once.</summary>
internal static class UpgradeGenerator
{
    public static IEnumerable<PlannedFault> Generate(
        ulong seed, string build, PlanTopology topology, Duration end)
    {
        var canGoBack = CoreBuild.Named(build).SharesData;
        var areWorkersLast = !canGoBack && Rng.Stream(seed, "order of the upgrade").Chance(1, 2);
        foreach (var node in WorldNames.Of(topology))
        {
            var rng = Rng.Stream(seed, "upgrade", node);
            var at = rng.Between(end / 10, end / 2);
            if (areWorkersLast && node.Contains("/worker-", StringComparison.Ordinal)) at += end * 2 / 5;
            yield return StopOf(node, at, rng);
            if (!canGoBack || !rng.Chance(1, 3)) continue;
            yield return StopOf(node, rng.Between(at, end * 2 / 3), rng) with { Build = build };
            yield return StopOf(node, rng.Between(end * 2 / 3, end), rng);
        }
    }

    /// <summary>Lets some jobs use what older nodes do not know.</summary>
    public static IReadOnlyList<PlannedOperation> WithNewFields(
        ulong seed, IReadOnlyList<PlannedOperation> operations) =>
    [
        .. operations.Select(operation => operation is not PlannedOperation.Submit submit ? operation
            : Rng.Stream(seed, "web socket", submit.Job.Name).Below(3) switch
            {
                0 => submit with { Job = submit.Job with { UsesWebSocket = true } },
                1 => submit with { Job = submit.Job with { Iterations = 1_000_000 } },
                _ => submit,
            }),
    ];

    private static PlannedFault.Stop StopOf(string node, Duration at, Rng rng) => new(
        at,
        node,
        rng.Between(Duration.Zero, Duration.FromSeconds(10)),
        rng.Between(Duration.FromMilliseconds(10), Duration.FromSeconds(3)));
}

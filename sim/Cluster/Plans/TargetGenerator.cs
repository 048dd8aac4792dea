using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Draws the targets, and which job uses which. Each one has its own random stream.</summary>
internal static class TargetGenerator
{
    private const int SpellsMax = 3;

    public static IReadOnlyList<PlannedTarget> Generate(ulong seed, Profile profile, PlanTopology topology)
    {
        var count = (int)CountOf(seed, profile);
        return [.. Enumerable.Range(0, count).Select(i => TargetOf(i, seed, profile, topology))];
    }

    /// <summary>Host name of a job's target.</summary>
    public static string HostOf(ulong seed, Profile profile, string job) =>
        AnyOf(seed, profile, Rng.Stream(seed, "target of a job", job));

    /// <summary>Host name of a random target.</summary>
    public static string AnyOf(ulong seed, Profile profile, Rng rng) =>
        NameOf((int)rng.Below(CountOf(seed, profile)));

    private static long CountOf(ulong seed, Profile profile) =>
        Rng.Stream(seed, "targets").Between(1, profile.TargetsMax);

    private static string NameOf(int number) => $"target-{number + 1}.test";

    private static PlannedTarget TargetOf(int number, ulong seed, Profile profile, PlanTopology topology)
    {
        var steady = PlannedTarget.Standard with { Host = NameOf(number) };
        if (!profile.HasMoodyTargets) return steady;
        var rng = Rng.Stream(seed, "target", steady.Host);
        return steady with
        {
            RequestsPerSecondMax = rng.Pick([steady.RequestsPerSecondMax, 50_000, 10_000]),
            SaturatedTimes = rng.Pick([1, 20, 300]),
            LatencyPerThousand = rng.Pick([500, 1000, 1000, 5000]),
            ErrorsPerThousand = rng.Chance(1, 3) ? (int)rng.Below(200) : 0,
            Distances = [.. topology.Datacenters.Where(_ => rng.Chance(1, 4)).Select(datacenter =>
                new TargetDistance(
                    datacenter.Name,
                    rng.Between(Duration.FromMilliseconds(5), Duration.FromMilliseconds(150))))],
            Spells = rng.Chance(1, 2)
                ? [.. Enumerable.Range(0, (int)rng.Between(1, SpellsMax)).Select(_ => SpellOf(rng, profile))]
                : [],
        };
    }

    private static TargetSpell SpellOf(Rng rng, Profile profile)
    {
        var at = rng.Between(Duration.Zero, profile.FaultsEnd);
        var until = rng.Between(at, profile.FaultsEnd);
        return rng.Below(4) switch
        {
            0 => new TargetSpell(at, until, Times: 1, (int)rng.Between(1, 1000), UnansweredPerThousand: 0),
            1 => new TargetSpell(at, until, Times: 1, ErrorsPerThousand: 0, (int)rng.Between(1, 1000)),
            _ => new TargetSpell(
                at, until, rng.Pick([3, 30, 300]), ErrorsPerThousand: 0, UnansweredPerThousand: 0),
        };
    }
}

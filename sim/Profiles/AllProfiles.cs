using Hyperscale.Det.Sim.Load.Runs;
using Hyperscale.Det.Sim.Plans;
using Hyperscale.Det.Sim.Runs;

namespace Hyperscale.Det.Sim.Profiles;

/// <summary>The profiles of every kind of worlds.</summary>
public static class AllProfiles
{
    public static IReadOnlyList<IProfile> List { get; } =
        [.. Profile.All.Select(profile => new ClusterProfile(profile)), new LoadProfile()];

    /// <summary>The seeds that CI runs, each from 1.</summary>
    public static IReadOnlyList<(string Profile, int Seeds)> InCi =>
    [
        ("smoke", 100), ("swarm", 30), ("users", 40), ("harsh", 40), ("archive", 10), ("ledgers", 80),
        ("one-fault", 60), ("guards", 60), ("once", 20), ("load", 400),
    ];

    /// <summary>Null if there is no such profile.</summary>
    public static IProfile? Named(string name) => List.FirstOrDefault(profile => profile.Name == name);

    /// <summary>Reads the plan of any profile; null, with a fault, if it is invalid.</summary>
    public static IWorldPlan? ReadPlan(string text, out string fault)
    {
        if (LoadPlanFile.IsOne(text))
            return LoadPlanFile.Read(text, out fault) is { } load ? new LoadCasePlan(load) : null;
        return PlanFile.Read(text, out fault) is { } plan ? new ClusterPlan(plan) : null;
    }
}

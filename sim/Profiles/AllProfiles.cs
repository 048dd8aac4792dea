using Hyperscale.Det.Sim.Coyote;
using Hyperscale.Det.Sim.Load.Runs;
using Hyperscale.Det.Sim.Plans;
using Hyperscale.Det.Sim.Runs;
using Hyperscale.Det.Sim.Small;

namespace Hyperscale.Det.Sim.Profiles;

/// <summary>The profiles of every kind of worlds.</summary>
public static class AllProfiles
{
    public static IReadOnlyList<IProfile> List { get; } =
        [.. Profile.All.Select(one => new ClusterProfile(one)), new LoadProfile(), .. SmallProfile.All];

    /// <summary>The seeds that CI runs, each from 1.</summary>
    public static IReadOnlyList<(string Profile, int Seeds)> InCi =>
    [
        ("smoke", 100), ("swarm", 30), ("users", 40), ("harsh", 40), ("archive", 10), ("ledgers", 80),
        ("one-fault", 60), ("guards", 60), ("once", 20), ("beyond", 10), ("metastable", 2), ("jobs", 100),
        ("files", 30), ("load", 400), ("vsr", 3000), ("swim", 300), ("cores", 500), ("dispatch", 200),
        ("guard", 1000), ("router", 100),
    ];

    /// <summary>Null if there is no such profile.</summary>
    public static IProfile? Named(string name) => List.FirstOrDefault(profile => profile.Name == name);

    /// <summary>Reads the plan of any profile; null, with a fault, if it is invalid.</summary>
    public static IWorldPlan? ReadPlan(string text, out string fault)
    {
        var profile = PlanFile.ProfileIn(text);
        if ((Named(profile) ?? Suite.WorldsNamed(profile)) is SmallProfile small)
            return SmallPlan.Read(small, text, out fault);
        if (profile == LoadPlanFile.ProfileName)
            return LoadPlanFile.Read(text, out fault) is { } load ? new LoadCasePlan(load) : null;
        return PlanFile.Read(text, out fault) is { } plan ? new ClusterPlan(plan) : null;
    }
}

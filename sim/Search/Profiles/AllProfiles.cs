using System.Text.Json;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Load.Runs;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Sim.Search.Profiles;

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
        ("guard", 1000), ("router", 100), ("totals", 30),
    ];

    /// <summary>Null if there is no such profile.</summary>
    public static IProfile? Named(string name) => List.FirstOrDefault(profile => profile.Name == name);

    /// <summary>Reads the plan of any profile; null, with a fault, if it is invalid.</summary>
    public static IWorldPlan? ReadPlan(string text, out string fault)
    {
        if (HeadOf(text, out fault) is not var (profile, hasMoves)) return null;
        if ((Named(profile) ?? Suite.WorldsNamed(profile)) is SmallProfile small)
            return SmallPlan.Read(small, text, out fault);
        if (hasMoves)
        {
            var names = string.Join(", ", SmallProfile.All.Select(one => one.Name));
            fault = $"profile: there is no small world '{profile}'; use one of {names}";
            return null;
        }

        if (profile == LoadPlanFile.ProfileName)
            return LoadPlanFile.Read(text, out fault) is { } load ? new LoadCasePlan(load) : null;
        return PlanFile.Read(text, out fault) is { } plan ? new ClusterPlan(plan) : null;
    }

    /// <summary>What tells the kind of a plan; null, with a fault, if the text is no JSON.</summary>
    private static (string Profile, bool HasMoves)? HeadOf(string text, out string fault)
    {
        fault = "";
        try
        {
            using var json = JsonDocument.Parse(text);
            if (json.RootElement is not { ValueKind: JsonValueKind.Object } plan) return ("", false);
            var profile = plan.TryGetProperty("profile", out var name) ? $"{name}" : "";
            return (profile, plan.TryGetProperty("moves", out _));
        }
        catch (JsonException e)
        {
            // The library's own message ends with a position that counts from 0.
            fault = $"line {e.LineNumber + 1} is not valid JSON: {e.Message.Split(" LineNumber:")[0]}";
            return null;
        }
    }
}

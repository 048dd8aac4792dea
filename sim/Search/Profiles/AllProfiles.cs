using System.Text.Json;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Load.Runs;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Sim.Search.Profiles;

/// <summary>The profiles of every kind of worlds.</summary>
public static class AllProfiles
{
    public static IReadOnlyList<IProfile> List { get; } =
        [.. Profile.All.Select(one => new ClusterProfile(one)), new LoadProfile(), .. SmallProfile.All];

    /// <summary>The seeds that CI runs: the first ones, and rare ones that have shown a bug.</summary>
    public static IReadOnlyList<(string Profile, IReadOnlyList<ulong> Seeds)> InCi =>
    [
        ("smoke", First(100)), ("swarm", First(30)), ("liveness", First(4)), ("users", First(40)),
        ("harsh", [.. RareHarsh, .. First(40)]), ("archive", First(10)), ("ledgers", First(105)),
        ("one-fault", [.. RareOneFault, .. First(60)]),
        ("guards", First(60)), ("once", First(20)), ("beyond", First(10)),
        ("metastable", First(2)), ("jobs", [.. RareJobs, .. First(50)]),
        ("files", [.. RareFiles, .. First(30)]), ("load", First(1200)),
        ("vsr", First(3000)), ("swim", First(300)), ("cores", First(500)), ("dispatch", First(200)),
        ("guard", First(1000)), ("router", First(100)), ("keys", First(1000)), ("retries", First(1000)),
        ("completion", First(2000)), ("totals", [.. RareTotals, .. First(10)]),
        ("lasting", [.. RareLasting, .. First(90)]), ("half-broken", First(40)), ("operators", First(40)),
        ("emergencies", [.. RareEmergencies, .. First(60)]),
    ];

    private static ulong[] RareJobs =>
    [
        10_400_000_205, // A load that is killed in its last iterations must say that requests are missing.
        10_400_000_392, // A rate that lacks users must not keep cores idle in other datacenters.
    ];

    private static ulong[] RareFiles =>
    [
        10_400_000_430, // An upload must start again if its gate has lost the beginning.
    ];

    private static ulong[] RareLasting =>
    [
        10_400_000_500, // A part must not start late because a question to its gate left at the same instant.
        10_400_000_563, // A gate is not cut off because a manager keeps restarting.
    ];

    private static ulong[] RareOneFault =>
    [
        10_400_000_362, // A gate that stops must not call the other gates silent.
    ];

    private static ulong[] RareEmergencies =>
    [
        10_400_000_396, // A promised wait must not count on the core of 'after' steps.
    ];

    private static ulong[] RareHarsh =>
    [
        7_000_525, // A job that fits only one datacenter must start there after the faults.
        53, // A datacenter that has refused a slot for its limit of slots is no place for it.
        8030, // A gate must get a lease although the only other one has restarted and drains.
        9_200_112, // A primary that returns on an old disk must learn that, also if the first answer is lost.
        10_400_000_064, // A job must leave drained workers, also without spillover.
    ];

    private static ulong[] RareTotals =>
    [
        700_921, // A late question must not delay a part that has stopped.
        34, // A long job must not pass without a part of its spike.
        130, // The gap of a retry includes the wait for a gate.
        173, // Best effort must not end a part that has moved.
        700_752, // A moved part keeps its steps if its first worker had completed.
        700_830, // A cluster without retries accepts no job that must move.
        810_479, // A load that is killed before its first report is unknown.
    ];

    /// <summary>Null if there is no such profile.</summary>
    public static IProfile? Named(string name) => List.FirstOrDefault(profile => profile.Name == name);

    /// <summary>Reads the plan of any profile; null, with a fault, if it is invalid.</summary>
    public static IWorldPlan? ReadPlan(string text, out string fault)
    {
        if (HeadOf(text, out fault) is not var (profile, hasMoves)) return null;
        if (Named(profile) is SmallProfile small)
            return SmallPlan.Read(small, text, out fault);
        if (hasMoves)
        {
            var names = string.Join(", ", SmallProfile.All.Select(one => one.Name));
            fault = $"profile: there is no small world '{profile}'; use one of {names}. "
                + "If Coyote saved this file in an older release, search again with explore --coyote";
            return null;
        }

        if (profile == LoadPlanFile.ProfileName)
            return LoadPlanFile.Read(text, out fault) is { } load ? new LoadCasePlan(load) : null;
        return PlanFile.Read(text, out fault) is { } plan ? new ClusterPlan(plan) : null;
    }

    private static ulong[] First(int count) => [.. Enumerable.Range(1, count).Select(seed => (ulong)seed)];

    /// <summary>What tells the kind of a plan; null, with a fault, if the text is no plan at all.</summary>
    private static (string Profile, bool HasMoves)? HeadOf(string text, out string fault)
    {
        fault = "";
        try
        {
            using var json = JsonDocument.Parse(text);
            if (json.RootElement is not { ValueKind: JsonValueKind.Object } plan) return ("", false);
            if (plan.TryGetProperty("CoyoteVersion", out _))
            {
                fault = "is a trace of Coyote; follow it with explore --coyote --replay";
                return null;
            }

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

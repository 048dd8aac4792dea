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
        Seeds("smoke", 100), Seeds("swarm", 30), Seeds("liveness", 4), Seeds("users", 40), Seeds("harsh", 40),
        Seeds("archive", 10), Seeds("ledgers", 105), Seeds("one-fault", 60), Seeds("guards", 60),
        Seeds("once", 20), Seeds("beyond", 10), Seeds("metastable", 2), Seeds("jobs", 50), Seeds("files", 30),
        Seeds("load", 1200), Seeds("vsr", 3000), Seeds("swim", 300), Seeds("cores", 500),
        Seeds("dispatch", 200), Seeds("guard", 1000), Seeds("router", 100), Seeds("keys", 1000),
        Seeds("retries", 1000), Seeds("completion", 2000), Seeds("totals", 10), Seeds("lasting", 90),
        Seeds("half-broken", 40), Seeds("operators", 40), Seeds("emergencies", 60),
        Seeds("replacements", 16), Seeds("hosts", 72),
    ];

    public static IReadOnlyList<(string Profile, ulong Seed)> RareSeeds =>
    [
        // A load that is cancelled before its first request does not decide where the after steps run.
        ("users", 15_885_164_000_000_001),
        // A crowd can have more keys than a small cache holds.
        ("users", 15_885_164_000_000_040),
        // A run does not end while a late result is on its way.
        ("half-broken", 15_885_164_000_000_064),
        // The load of a job that has stopped its manager is unknown since its last saved numbers.
        ("emergencies", 20_089_634_200_000_055),
        // A throttle that follows from late samples has not lasted for their time.
        ("emergencies", 399),
        // A lost attempt has no numbers, although its process has made an empty first report.
        ("jobs", 88_269_300_000_000),
        // The result can also show that report, without its steps.
        ("totals", 18),
        // A worker does not count a sample that a newer one has overtaken.
        ("jobs", 88_269_300_000_019),
        // A backup that was interrupted twice can still be repeated.
        ("operators", 88_269_300_000_076),
        // A job on an unknown host shares no target with a job on the one that stands in for it.
        ("jobs", 88_269_300_000_098),
        // A gate whose small log stays full in a surge may withdraw a job.
        ("metastable", 88_269_300_000_088),
        // Before steps wait if the load of their job fits no datacenter that answers.
        ("once", 20_089_634_200_000_049),
        // A gate on a slow link is not ready just because nobody has answered for a moment.
        ("replacements", 14_920_828_600_000_034),
        // A worker that is lost with its only request under way leaves an unknown number, not 0.
        ("jobs", 14_920_828_600_000_018),
        // A gate with a new history learns no delays from the others.
        ("hosts", 14_920_828_600_000_023),
        // The cancellation of a trial ends only its after steps, which have no worker.
        ("emergencies", 9132),
        // A promised wait must not count on the core of 'after' steps.
        ("emergencies", 10_400_000_396),
        // A job may start early in a gap that the plan took for too short.
        ("once", 71_700_019),
        // A leader that has lost its disk counts its heartbeats anew, and gates must take them.
        ("ledgers", 5022),
        // An upload must start again if its gate has lost the beginning.
        ("files", 10_400_000_430),
        // A job that fits only one datacenter must start there after the faults.
        ("harsh", 7_000_525),
        // A datacenter that has refused a slot for its limit of slots is no place for it.
        ("harsh", 53),
        // A gate must get a lease although the only other one has restarted and drains.
        ("harsh", 8030),
        // A primary that returns on an old disk must learn that, also if the first answer is lost.
        ("harsh", 9_200_112),
        // A job must leave drained workers, also without spillover.
        ("harsh", 10_400_000_064),
        // An old disk must not start a view that its later life has led.
        ("harsh", 10_400_000_240),
        // A load that is killed in its last iterations must say that requests are missing.
        ("jobs", 10_400_000_205),
        // A rate that lacks users must not keep cores idle in other datacenters.
        ("jobs", 10_400_000_392),
        // A part must not start late because a question to its gate left at the same instant.
        ("lasting", 10_400_000_500),
        // A gate is not cut off because a manager keeps restarting.
        ("lasting", 10_400_000_563),
        // A manager that keeps restarting must not hold a part without load.
        ("lasting", 337),
        // The same with a workflow that cannot be tried again there.
        ("lasting", 14_750_731_600_000_126),
        // A report can tell of such a workflow before its part moves.
        ("lasting", 96),
        // A gate that stops must not call the other gates silent.
        ("one-fault", 10_400_000_362),
        // Gates that lead nothing must not pass a submission back and forth.
        ("operators", 10_700_000_133),
        // Cores whose start finds the log full are not free.
        ("swarm", 10_400_000_761),
        // A late question must not delay a part that has stopped.
        ("totals", 700_921),
        // A long job must not pass without a part of its spike.
        ("totals", 34),
        // The gap of a retry includes the wait for a gate.
        ("totals", 130),
        // Best effort must not end a part that has moved.
        ("totals", 173),
        // A moved part keeps its steps if its first worker had completed.
        ("totals", 700_752),
        // A cluster without retries accepts no job that must move.
        ("totals", 700_830),
        // A load that is killed before its first report is unknown.
        ("totals", 810_479),
        // So is a load that crashes before its first report.
        ("totals", 10_600_000_031),
        // A gate must keep its jobs if only the last heartbeat of a lost datacenter has missed it.
        ("totals", 10_700_000_133),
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
            fault = $"profile: there is no small world '{profile}'; use one of {names}";
            return null;
        }

        if (profile == LoadPlanFile.ProfileName)
            return LoadPlanFile.Read(text, out fault) is { } load ? new LoadCasePlan(load) : null;
        return PlanFile.Read(text, out fault) is { } plan ? new ClusterPlan(plan) : null;
    }

    private static (string, IReadOnlyList<ulong>) Seeds(string profile, int first)
    {
        var rare = RareSeeds.Where(one => one.Profile == profile).Select(one => one.Seed);
        return (profile, [.. rare, .. Enumerable.Range(1, first).Select(seed => (ulong)seed)]);
    }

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

using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>The rows of the manual's tables on lost hosts. From <see cref="AllManagersMadeAnew"/> on, a
/// ledger loses its quorum.</summary>
public enum HostStory : byte
{
    OneMadeAnew,
    SecondProcess,
    NoWorkers,
    AllManagersMadeAnew,
    MostManagersMadeAnew,
    MostManagersLost,
    MostGatesMadeAnew,
    MostGatesLost,
    AllGatesMadeAnew,
}

/// <summary>Hosts are lost or built again under load, and an operator does what the manual says.</summary>
internal static class HostPlans
{
    public const string Name = "hosts";

    /// <summary>When the hosts are hit, at the earliest.</summary>
    public static readonly Duration StrikeMin = Duration.FromSeconds(16);

    /// <summary>From then until the operator acts.</summary>
    public static readonly Duration Delay = Duration.FromSeconds(30);

    /// <summary>From the loss of all workers until the operator dismisses them.</summary>
    public static readonly Duration Dismissal = Duration.FromSeconds(18);

    /// <summary>A job that is submitted then, and may wait for new ones.</summary>
    public const string Patient = "patient";

    private const string Managers = "dc-a/manager-";

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly HostStory[] Stories = Enum.GetValues<HostStory>();

    public static readonly Profile Profile = Profile.Smoke with
    {
        Name = Name,
        About = "hosts are lost, built again or cloned, and an operator does what the manual says",
        Subject = [Probe.LoadWentOnUnderNewManagers, Probe.TwoHistoriesNamed, Probe.ClusterRestored],
        GatesMin = 3,
        GatesMax = 3,
        DatacentersMin = 1,
        DatacentersMax = 2,
        ManagersMin = 3,
        ManagersMax = 3,
        WorkersMin = 2,
        WorkersMax = 3,
        ClientsMax = 1,
        LedgerGroups = [1, 4],
        FaultsEnd = Second * 80,
        Beat = Second * 60,
        HasMoodyTargets = false,
        Families = [FaultFamily.Crash, FaultFamily.Partition, FaultFamily.ConnectionLoss],
    };

    /// <summary>Two thirds of the worlds have no other faults, so that times can be judged.</summary>
    public static bool IsQuiet(ulong seed) => seed / (ulong)Stories.Length % 3 != 2;

    /// <summary>Whether the workers are replaced with their managers. The earlier hosts may then only be cut
    /// off, and go on until the operator shuts them down.</summary>
    public static bool IsRebuilt(Plan plan) =>
        plan.Story == HostStory.AllManagersMadeAnew && Rng.Draw(plan.Seed, "rebuilt") % 2 == 0;

    public static Plan AddTo(Plan plan)
    {
        var (rng, story) = (Rng.Stream(plan.Seed, Name), Stories[plan.Seed % (ulong)Stories.Length]);
        var at = StrikeMin + rng.Between(Duration.Zero, Second * 10);
        var isSole = story == HostStory.AllManagersMadeAnew && IsQuiet(plan.Seed) && rng.Chance(1, 2);
        var datacenters = plan.Topology.Datacenters.Select(one => one with
        {
            Managers = isSole ? 1 : one.Managers,
            WorkerCores = [.. one.WorkerCores.Select(_ => 8)],
        });
        plan = plan with { Topology = plan.Topology with { Datacenters = [.. datacenters] }, Story = story };
        var hitsGates = story >= HostStory.MostGatesMadeAnew
            || (story <= HostStory.SecondProcess && rng.Chance(1, 2));
        var nodes = rng.Shuffle(WorldNames.Of(plan.Topology)
            .Where(name => name.StartsWith(hitsGates ? "gate-" : Managers, StringComparison.Ordinal)));
        var rebuild = story is HostStory.MostGatesMadeAnew or HostStory.MostGatesLost
            ? new PlannedRebuild(Gates: 3, Managers: 3, at - (Second * 2)) { Survivor = nodes[0] }
            : null;
        return plan with
        {
            Faults = [.. plan.Faults, .. ListFaults(plan, at, nodes, rng)],
            Operations = [.. ListOperations(plan, at, new Dice(rng.Next()))],
            Rebuild = rebuild,
            Options = plan.Options with
            {
                Workload = plan.Options.Workload with { HasLoadMachines = true },
                // Keys must outlive a restore, so that the same submissions find their jobs.
                Gate = plan.Options.Gate with
                {
                    Idempotency = GateConfig.Default.Idempotency,
                    RetryBudget = GateConfig.Default.RetryBudget,
                },
                Manager = plan.Options.Manager with { Idempotency = ManagerConfig.Default.Idempotency },
            },
        };
    }

    private static IEnumerable<PlannedFault> ListFaults(Plan plan, Duration at, List<string> nodes, Rng rng)
    {
        var (survivor, most) = (nodes[0], nodes[1..]);
        return plan.Story switch
        {
            HostStory.OneMadeAnew => [Wipe(survivor, DiskLossKind.MadeAnew) with { IsAllowed = false }],
            HostStory.SecondProcess => [new PlannedFault.Cloned(at, survivor)],
            HostStory.NoWorkers => ListWorkers(plan).Select(worker => new PlannedFault.Crash(
                at, worker, CrashPoint.Anywhere, CrashExtent.Machine, rng.Between(Delay, Delay * 9 / 8))),
            HostStory.AllManagersMadeAnew when IsRebuilt(plan) =>
            [
                .. Anew(nodes),
                .. ListWorkers(plan).Select(worker =>
                    new PlannedFault.Crash(at, worker, CrashPoint.Anywhere, CrashExtent.Machine, Second)),
            ],
            HostStory.MostManagersMadeAnew when rng.Chance(1, 2) =>
                [.. Anew(most), new PlannedFault.Restored(at + Delay, survivor)],
            HostStory.MostManagersMadeAnew =>
                [.. Anew(most), Wipe(survivor, DiskLossKind.Everything) with { At = at + Delay }],
            HostStory.MostManagersLost => [.. Lose(most), new PlannedFault.Restored(at + Delay, survivor)],
            HostStory.MostGatesMadeAnew => Anew(most),
            HostStory.MostGatesLost => Lose(most),
            _ => Anew(nodes),
        };

        IEnumerable<PlannedFault> Anew(List<string> some) =>
            some.ConvertAll(node => Wipe(node, DiskLossKind.MadeAnew));

        IEnumerable<PlannedFault> Lose(List<string> some) =>
            some.ConvertAll(node => Wipe(node, DiskLossKind.Everything));

        PlannedFault.DiskLoss Wipe(string node, DiskLossKind kind) =>
            new(at, node, kind, rng.Between(Second / 10, Second * 6)) { IsAllowed = true };
    }

    private static IEnumerable<string> ListWorkers(Plan plan) =>
        WorldNames.Of(plan.Topology).Where(name => name.StartsWith("dc-a/worker-", StringComparison.Ordinal));

    private static IEnumerable<PlannedOperation> ListOperations(Plan plan, Duration at, Dice dice)
    {
        for (var i = 0; i < 3; i++)
            yield return Submit(Second * (7 + i), $"early-{i}", CreateJob(plan, dice));
        for (var time = Second * 12; time < plan.FaultsEnd; time += Second * 4)
            yield return new PlannedOperation.ClusterStatus(time, Client: 0);
        if (plan.Story == HostStory.NoWorkers)
        {
            foreach (var worker in ListWorkers(plan))
                yield return new PlannedOperation.Drain(at + Dismissal, Client: 0, worker, IsDraining: true);
            yield return Submit(at + Dismissal, Patient, dice.Json(
                "{'maxWait':'5m','datacenters':{'only':['dc-a']},'workflows':[{'name':'load','kind':'exec',"
                + "'duration':'5s','cores':3,'exec':{'command':['run']}}]}"));
        }

        foreach (var operation in IsRebuilt(plan) ? ListAfterRebuild(plan, at) : []) yield return operation;
        // No key makes a second job, as long as one gate has its disk.
        if (plan.Story != HostStory.AllGatesMadeAnew)
            foreach (var job in Enumerable.Range(0, 3))
                yield return new PlannedOperation.Repeat(at + (Second * 15), Client: 0, job, IsOther: false);
        if (plan.Story < HostStory.MostGatesMadeAnew)
        {
            yield return Submit(at + Delay + (Second * 15), "late", CreateJob(plan, dice));
            yield break;
        }

        yield return new PlannedOperation.List(at + (Second * 20), Client: 0, Limit: 10, LocalOnly: false);
        yield return new PlannedOperation.CancelAll(at + (Second * 21), Client: 0, Target: null, Owner: null);

        PlannedOperation Submit(Duration when, string name, JsonNode job)
        {
            job["name"] = name;
            var planned = new PlannedJob(name, 1, [], [], null, null, null, Workflows: [])
            {
                Written = new LoadJob(JobWriter.Text(job.AsObject()), new Dictionary<string, string>()),
                Target = plan.Targets[0].Host,
            };
            return new PlannedOperation.Submit(when, Client: 0, planned, Watches: true, Key: name);
        }
    }

    private static IEnumerable<PlannedOperation> ListAfterRebuild(Plan plan, Duration at)
    {
        if (Rng.Draw(plan.Seed, "stop after a rebuild") % 3 == 0)
            yield return new PlannedOperation.CancelAll(
                at + (Second * 12), Client: 0, Target: null, Owner: null);
        // The command repeats itself until the gates have stored the dismissal.
        for (var time = at + Delay; time < at + Delay + (Second * 8); time += Second * 2)
            yield return new PlannedOperation.Dismiss(time, Client: 0, "dc-a");
    }

    private static JsonNode CreateJob(Plan plan, Dice dice)
    {
        var count = dice.Between(1, plan.Topology.Datacenters.Count);
        var load = dice.Json(
            "{'rate':5,'duration':'50s'}", "{'rate':5,'duration':'70s','workers':2}",
            "{'vus':4,'pace':'1s','duration':'60s','ramp':'10s'}", "{'rate':5,'duration':'3s'}",
            "{'rate':5,'duration':'40s','onRetry':'restart'}");
        (load["name"], load["kind"]) = ("load", "http");
        load["http"] = new JsonObject { ["url"] = "${TARGET}/" + dice.Pick("", "", "${serial}") };
        var job = dice.Json("{'variables':{'serial':{'counter':1}}}");
        if (!load.ToJsonString().Contains("serial", StringComparison.Ordinal)) job = new JsonObject();
        var more = dice.Pick("", "", ",'load':'total'", ",'onLoss':'move'");
        job["datacenters"] = dice.Json($"{{'count':{count},'preferred':['dc-a']{more}}}");
        var workflows = new JsonArray(load);
        if (dice.Pick(true, false, false))
            workflows.Add(dice.Json(
                "{'name':'next','kind':'exec','duration':'5s','dependsOn':['load'],"
                + "'exec':{'command':['run']}}"));
        job["workflows"] = workflows;
        return job;
    }
}

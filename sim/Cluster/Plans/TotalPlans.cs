using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Gives a plan jobs with one total load, and kills or cuts off whole datacenters under it.
/// </summary>
internal static class TotalPlans
{
    public const string Name = "totals";

    private const int Rows = 6000;

    private static readonly Duration Second = Duration.FromSeconds(1);

    public static readonly Profile Profile = Profile.Smoke with
    {
        Name = Name,
        About = "datacenters share one total load, and are killed or cut off under it",
        Subject = [Probe.PartMoved],
        DatacentersMin = 2,
        DatacentersMax = 4,
        ManagersMax = 3,
        WorkersMin = 2,
        JobsMin = 1,
        JobsMax = 2,
        LedgerGroups = [1, 2],
        FaultsEnd = Second * 100,
        Beat = Second * 90,
    };

    /// <summary>Whether the plan's only fault is the loss of one datacenter, and the others have free cores.
    /// </summary>
    public static bool HasOneLoss(Plan plan) => plan is { Profile: Name, Options.Families.Count: 0 };

    /// <summary>A third of the worlds have no other faults, so that times can be judged.</summary>
    public static bool IsQuiet(ulong seed) => Rng.Stream(seed, "quiet total").Chance(1, 3);

    public static Plan AddTo(Plan plan)
    {
        var rng = Rng.Stream(plan.Seed, "totals");
        List<string> names = [.. plan.Topology.Datacenters.Select(datacenter => datacenter.Name)];
        List<PlannedOperation> operations = [];
        var isSmall = Rng.Stream(plan.Seed, "small spike").Chance(1, 2);
        for (var left = rng.Between(1, 2); left > 0; left--)
        {
            Func<Dice, JsonNode> load = !HasOneLoss(plan) || left < 2 ? Load : isSmall ? SmallSpike : Spike;
            var job = new PlannedJob($"total-{left}", 1, [], [], null, null, null, Workflows: [])
            {
                Written = Job(names, new Dice(rng.Next()), load),
                Target = plan.Targets[0].Host,
            };
            var (index, key) = (operations.Count, rng.Chance(1, 2) ? job.Name : null);
            operations.Add(new PlannedOperation.Submit(Second * rng.Between(7, 9), 0, job, true, key));
            operations.Add(new PlannedOperation.Get(Later(rng), 0, index) { Asks = JobQuestion.Explain });
            if (rng.Chance(1, 10)) operations.Add(new PlannedOperation.Cancel(Later(rng), 0, index));
        }

        var isQuiet = HasOneLoss(plan);
        var losses = Enumerable.Range(0, isQuiet ? 1 : (int)rng.Between(1, 3))
            .SelectMany(_ => Loss(plan, rng.Pick(names), rng));
        var roomy = plan.Topology.Datacenters.Select(one => one with { WorkerCores = [.. Room(one)] });
        var hasRoom = isQuiet || rng.Chance(1, 2);
        return plan with
        {
            Topology = hasRoom ? plan.Topology with { Datacenters = [.. roomy] } : plan.Topology,
            Operations = operations,
            Faults = [.. plan.Faults, .. losses],
            Options = plan.Options with { Workload = plan.Options.Workload with { HasLoadMachines = true } },
        };
    }

    /// <summary>It goes on after a cut-off datacenter must have stopped.</summary>
    public static LoadJob Smallest(int datacenters, int retries, Duration duration) => new(
        $$"""
        { "name": "total", "datacenters": { "count": {{datacenters}}, "load": "total", "onLoss": "move" },
          "retryBudget": {{retries}}, "retryBudgetPerWorkflow": {{retries}},
          "variables": { "serial": { "counter": 1 } },
          "workflows": [ { "name": "load", "kind": "http", "rate": 2, "duration": "{{duration}}",
            "http": { "url": "${TARGET}/${serial}" } } ] }
        """, new Dictionary<string, string>());

    private static IEnumerable<int> Room(PlanDatacenter datacenter) => datacenter.WorkerCores.Select(_ => 16);

    private static Duration Later(Rng rng) => rng.Between(Second * 10, Second * 95);

    private static LoadJob Job(List<string> datacenters, Dice dice, Func<Dice, JsonNode> load)
    {
        var job = dice.Json("""
            {'name':'total','seed':1,'variables':{'serial':{'counter':1},'uuid':{'uuid':true}},
             'thresholds':['rate > 0.1']}
            """);
        job["datacenters"] = Places(datacenters, dice);
        var workflows = job["workflows"] = new JsonArray(Workflow("first", dice, load));
        if (dice.Pick(true, false)) workflows.AsArray().Add(Another(dice));
        if (dice.Between(1, 6) == 1) job["retryBudget"] = 1;
        if (dice.Between(1, 8) == 1)
        {
            var bestEffort = job["bestEffort"] = dice.Json("{'minDcs':1,'deadline':'8m'}");
            // A job that moves must wait by itself.
            if (job["datacenters"]!["onLoss"] is null) bestEffort["waitForAll"] = true;
        }

        if (dice.Between(1, 8) == 1) job["after"] = dice.Json("[{'url':'${TARGET}/reset'}]");
        Dictionary<string, string> files = [];
        if (job.ToJsonString().Contains("${rows", StringComparison.Ordinal))
        {
            job["data"] = dice.Json("{'rows':{'file':'rows.csv','pick':'unique'}}");
            files["rows.csv"] = $"id\n{string.Join('\n', Enumerable.Range(0, Rows))}\n";
            job["files"] = new JsonArray(ClusterFields.Listed("rows.csv", files["rows.csv"]));
        }

        return new LoadJob(JobWriter.Text(job.AsObject()), files);

        static JsonNode Another(Dice dice)
        {
            var second = dice.Between(1, 3) > 1 ? Workflow("second", dice, Load) : dice.Json(
                "{'name':'second','kind':'exec','duration':'5s','exec':{'command':['run']}}",
                "{'name':'second','kind':'wrk','duration':'40s','vus':20,'tool':{'url':'${TARGET}/'}}");
            if (dice.Pick(true, false)) second["dependsOn"] = new JsonArray("first");
            return second;
        }
    }

    private static JsonNode Places(List<string> datacenters, Dice dice)
    {
        var load = dice.Pick("total", "total", "each");
        var places = dice.Json(
            $"{{'count':{dice.Between(1, datacenters.Count)},'load':'{load}'}}",
            $"{{'count':{datacenters.Count},'shares':{{'{dice.Pick(datacenters)}':'40%'}}}}",
            datacenters.Count > 2
                ? "{'shares':{'dc-a':'30%','dc-b':'50%','dc-c':'20%'}}"
                : "{'shares':{'dc-a':'12.5%','dc-b':'87.5%'}}");
        if (dice.Between(1, 6) > 1) places["onLoss"] = "move";
        return places;
    }

    private static JsonNode Workflow(string name, Dice dice, Func<Dice, JsonNode> load)
    {
        var workflow = load(dice);
        (workflow["name"], workflow["kind"], workflow["workers"]) = (name, "http", dice.Pick(1, 1, 2));
        var value = dice.Pick("", "${serial}", "${serial}", "${uuid}", "${rows.id}");
        workflow["http"] = new JsonObject { ["url"] = "${TARGET}/" + value, ["timeout"] = "1s" };
        return workflow;
    }

    private static JsonNode Load(Dice dice) => dice.Json(
        "{'rate':10,'duration':'60s'}", "{'rate':7.5,'duration':'12s'}",
        "{'rate':10,'duration':'50s','warmUp':'8s'}", "{'rate':10,'duration':'70s','iterations':601}",
        "{'rate':10,'duration':'40s','onRetry':'restart'}",
        "{'stages':[{'duration':'20s','rate':12},{'duration':'40s','rate':3}]}",
        "{'vus':17,'pace':'2s','duration':'60s','ramp':'20s'}",
        "{'vus':13,'pace':'2s','duration':'90s','iterations':333}",
        "{'pace':'2s','stages':[{'duration':'15s','vus':19},{'duration':'35s','vus':19}]}");

    // The spike is little of this load, too.
    private static JsonNode SmallSpike(Dice dice) => dice.Json("""
        {'stages':[{'duration':'45s','rate':0.2},{'duration':0,'rate':20},{'duration':'3s','rate':20},
          {'duration':0,'rate':0.2},{'duration':'40s','rate':0.2},{'duration':'320s','rate':8}]}
        """);

    // The pause of a part is little of this time, and can be much of this load.
    private static JsonNode Spike(Dice dice) => dice.Json($$"""
        { {{dice.Pick("", "", "'iterations':300,")}} 'stages':[{'duration':'45s','rate':0.2},
          {'duration':'4s','rate':70},{'duration':'4s','rate':0.2},{'duration':'250s','rate':0.2}]}
        """);

    private static IEnumerable<PlannedFault> Loss(Plan plan, string datacenter, Rng rng)
    {
        var (all, isQuiet) = (WorldNames.Of(plan.Topology).ToList(), HasOneLoss(plan));
        var nodes = all.FindAll(node => node.StartsWith($"{datacenter}/", StringComparison.Ordinal));
        var workers = nodes.FindAll(node => node.Contains("/worker-", StringComparison.Ordinal));
        var at = isQuiet ? rng.Between(Second * 12, Second * 50) : rng.Between(Second * 7, Second * 65);
        var length = Duration.Shorter(Second * rng.Pick([14, 18, 26, 40, 90]), plan.FaultsEnd - at);
        // A gate often stands in a datacenter.
        if (!isQuiet && rng.Chance(1, 3)) nodes.Add($"gate-{rng.Between(1, plan.Topology.Gates)}");
        var cut = new PlannedFault.Partition(at, at + length, nodes, [.. all.Except(nodes)], OneWay: false);
        var within = at + rng.Between(Duration.Zero, Second * 15);
        return rng.Below(isQuiet ? 2 : 7) switch
        {
            0 => [cut],
            1 => nodes.Select(node => Crash(at, node, length)),
            2 => workers.Select(node => Crash(at, node, length)),
            3 => [cut with { From = cut.To, To = nodes, OneWay = true }],
            4 => [cut, .. workers.Select(node => new PlannedFault.Pause(within, node, Second * 18))],
            5 => [cut, new PlannedFault.Stop(within, rng.Pick(nodes), Second * 2, Second)],
            _ => [cut, .. nodes.Except(workers).Select(node => Crash(within, node, Second))],
        };
    }

    private static PlannedFault.Crash Crash(Duration at, string node, Duration length) =>
        new(at, node, CrashPoint.Anywhere, CrashExtent.Machine, length);
}

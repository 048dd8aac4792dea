using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Gives a plan a few long jobs, and faults that stay under them.</summary>
internal static class LastingPlans
{
    public const string Name = "lasting";

    private const int Rows = 2000;

    private static readonly Duration Second = Duration.FromSeconds(1);

    public static readonly Profile Profile = Profile.Smoke with
    {
        Name = Name,
        About = "only a part of the cluster heals, and the load must go on there",
        Subject = [Probe.JobCompleted, FaultFamily.StaysDown],
        GatesMax = 4,
        DatacentersMin = 2,
        DatacentersMax = 3,
        ManagersMax = 3,
        LedgerGroups = [1, 2],
        FaultsEnd = Second * 45,
        Beat = Second * 45,
        AlwaysOff = [FaultFamily.Clock, FaultFamily.Runaway],
    };

    /// <summary>Most worlds have no other faults, so that the promised times are short.</summary>
    public static bool IsQuiet(ulong seed) => Rng.Stream(seed, "quiet lasting").Chance(3, 4);

    public static Plan AddTo(Plan plan)
    {
        var rng = Rng.Stream(plan.Seed, "lasting");
        List<string> names = [.. plan.Topology.Datacenters.Select(datacenter => datacenter.Name)];
        var story = LastingStory.Of(plan.Seed);
        List<PlannedOperation> operations = [];
        for (var left = rng.Between(1, 2); left > 0; left--)
        {
            var job = new PlannedJob($"lasting-{left}", 1, [], [], null, null, null, Workflows: [])
            {
                Written = Job(names, new Dice(rng.Next()), story),
                Target = plan.Targets[0].Host,
            };
            // Some jobs come when the faults are there already.
            var (index, at) = (operations.Count, Second * rng.Pick([8, 8, 9, 40]));
            at = story?.SubmitAt ?? at;
            operations.Add(new PlannedOperation.Submit(at, 0, job, Watches: true, Key: job.Name));
            operations.AddRange(Looks().Select(time => new PlannedOperation.Get(time, 0, index)));
            if (story?.CancelAt is { } cancel) operations.Add(new PlannedOperation.Cancel(cancel, 0, index));
        }

        operations.AddRange(Looks().Select(time => new PlannedOperation.ClusterStatus(time, Client: 0)));
        plan = plan with { Topology = WithRoom(plan.Topology, story, rng), Operations = operations };
        var strikes = new LastingStrikes(plan, rng);
        var faults = story?.Faults(strikes)
            ?? Enumerable.Range(0, rng.Pick([1, 1, 2, 3])).SelectMany(_ => strikes.Draw());
        return plan with
        {
            Faults = [.. plan.Faults, .. faults],
            Options = plan.Options with { Workload = plan.Options.Workload with { HasLoadMachines = true } },
        };
    }

    private static IEnumerable<Duration> Looks() => Enumerable.Range(2, 14).Select(i => Second * 10 * i);

    /// <summary>Each datacenter has a large worker. Without it, it may be too small.</summary>
    private static PlanTopology WithRoom(PlanTopology topology, LastingStory? story, Rng rng) => topology with
    {
        Gates = topology.Gates == 2 ? 3 : topology.Gates,
        Datacenters =
        [
            .. topology.Datacenters.Select(one => one with
            {
                Managers = story is { HasThreeManagers: true } || one.Managers == 2 ? 3 : one.Managers,
                WorkerCores = story is { HasOneLargeWorker: true }
                    ? [16, .. one.WorkerCores.Select(_ => 1)]
                    : [16, .. one.WorkerCores.Skip(1).Select(_ => rng.Pick([1, 16, 16]))],
            }),
        ],
    };

    private static LoadJob Job(List<string> datacenters, Dice dice, LastingStory? story)
    {
        var job = dice.Json("{'name':'lasting','seed':1,'variables':{'serial':{'counter':1}}}");
        var places = job["datacenters"] = dice.Json(
            "{'count':1}", "{'count':2}", "{'count':2,'load':'total'}",
            $"{{'count':1,'preferred':['{dice.Pick(datacenters)}']}}",
            "{'shares':{'dc-a':'50%','dc-b':'50%'}}");
        job["workflows"] = new JsonArray([.. Enumerable.Range(0, dice.Between(1, 3)).Select(Workflow)]);
        if (dice.Between(1, 3) > 1) places["onLoss"] = "move";
        else if (dice.Pick(true, false)) job["bestEffort"] = dice.Json("{'minDcs':1}");
        if (dice.Between(1, 4) == 1) job["retryBudget"] = dice.Between(1, 3);
        if (dice.Between(1, 4) == 1) job["after"] = dice.Json("[{'url':'${TARGET}/reset'}]");
        if (dice.Between(1, 3) == 1) job["maxWait"] = "40s";
        foreach (var (field, value) in dice.Json($"{{{story?.Fields}}}").AsObject())
        {
            if (value is null) job.AsObject().Remove(field);
            else job[field] = value.DeepClone();
        }

        Dictionary<string, string> files = [];
        if (job.ToJsonString().Contains("${rows", StringComparison.Ordinal))
        {
            job["data"] = dice.Json("{'rows':{'file':'rows.csv','pick':'unique'}}");
            files["rows.csv"] = $"id\n{string.Join('\n', Enumerable.Range(0, Rows))}\n";
            job["files"] = new JsonArray(ClusterFields.Listed("rows.csv", files["rows.csv"]));
        }

        return new LoadJob(JobWriter.Text(job.AsObject()), files);

        JsonNode Workflow(int index)
        {
            var workflow = dice.Json(
                "{'rate':4,'duration':'60s'}", "{'rate':4,'duration':'25s'}",
                "{'vus':8,'pace':'2s','duration':'50s'}");
            (workflow["name"], workflow["kind"]) = ($"w{index}", "http");
            (workflow["cores"], workflow["workers"]) = (dice.Pick(1, 2), dice.Pick(1, 1, 1, 2));
            var value = dice.Pick("", "${serial}", index == 0 ? "${rows.id}" : "");
            workflow["http"] = new JsonObject { ["url"] = "${TARGET}/" + value, ["timeout"] = "1s" };
            if (index == 2 && dice.Pick(true, false)) workflow["dependsOn"] = new JsonArray("w1");
            return workflow;
        }
    }
}

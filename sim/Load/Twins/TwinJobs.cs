using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Twins;

/// <summary>Writes jobs that visit a <see cref="TwinSite"/>, with thresholds that its troubles can leave
/// uncrossed.</summary>
internal static class TwinJobs
{
    public static readonly Duration SpikeFrom = Duration.FromSeconds(15);
    public static readonly Duration SpikeUntil = Duration.FromSeconds(18);

    private const string Workflow = "shop";

    /// <summary>The job has the steps that this trouble needs.</summary>
    public static LoadJob For(TroubleKind trouble, bool hasSpike, Rng rng)
    {
        var workflow = WithSteps(trouble, rng);
        if (hasSpike) AddSpike(workflow, rng);
        else AddLoad(workflow, rng);
        if (rng.Chance(1, 4)) workflow["gracefulStop"] = "4s";
        var job = NewJob(workflow, ThresholdsOf(rng));
        if (!hasSpike && rng.Chance(1, 6)) job["datacenters"] = new JsonObject { ["count"] = 2 };
        if (rng.Chance(1, 8)) job["maxMissingLoad"] = "25%";
        var steps = workflow["steps"]!.AsArray();
        if (trouble == TroubleKind.SendsAway || rng.Chance(1, 3)) FollowStatuses(steps);
        if (rng.Chance(1, 3)) AddGroups(job, steps, rng);
        return new LoadJob(JobWriter.Text(job), new Dictionary<string, string>());
    }

    /// <summary>For a search whose limit is a queue of exports.</summary>
    public static LoadJob ForLimit(Rng rng)
    {
        var workflow = NewWorkflow([.. ExportSteps(maxRounds: 100), NewStep(TwinSite.Pay)]);
        (workflow["rate"], workflow["duration"]) = (2, "1m");
        if (rng.Chance(1, 2)) workflow["gracefulStop"] = "30s";
        var job = NewJob(workflow, ["p95Ms < 1000", "errorRate < 0.01"]);
        return new LoadJob(JobWriter.Text(job), new Dictionary<string, string>());
    }

    private static void FollowStatuses(JsonArray steps)
    {
        foreach (var step in steps.Cast<JsonObject>())
        {
            if ((string?)step["name"] is not (TwinSite.Home or TwinSite.Poll or TwinSite.Pay)) continue;
            var wait = new JsonObject { ["header"] = "Retry-After", ["default"] = "100ms" };
            (step["extract"], step["think"]) = (new JsonObject { ["wait"] = wait }, "${wait}");
            if (step["until"] is null) continue;
            (step["url"], step["until"]) = ($"{step["url"]}/status", "${status()} == 200");
            step["check"]!["is ok"]!["status"] = new JsonArray(200, 202, 429);
        }
    }

    // The site refuses a key that it has seen.
    private static void AddGroups(JsonObject job, JsonArray steps, Rng rng)
    {
        job["variables"] = JsonNode.Parse(
            """{ "limit": 1000, "sizes": [1, 2], "key": { "uuid": true, "perRound": true } }""");
        job["thresholds"]![0] = "p50Ms < ${limit}";
        var cart = NewStep(TwinSite.Cart, ("url", "${TARGET}/cart/${md5(key)}/${round()}"));
        var loop = new JsonObject { ["steps"] = new JsonArray(cart) };
        if (rng.Chance(1, 2)) loop["repeat"] = 2;
        else loop["forEach"] = "${sizes}";
        JsonArray rest = [loop, .. steps.Skip(1).Select(step => step!.DeepClone())];
        steps.RemoveRange(1, steps.Count - 1);
        steps.Add(new JsonObject { ["if"] = "${vu} > 0", ["steps"] = rest });
    }

    private static JsonObject NewJob(JsonObject workflow, JsonArray thresholds) =>
        new() { ["name"] = "twin", ["thresholds"] = thresholds, ["workflows"] = new JsonArray(workflow) };

    private static JsonArray ThresholdsOf(Rng rng)
    {
        JsonArray all = ["p50Ms < 1000"];
        if (rng.Chance(1, 2)) all.Add(rng.Pick(["errorRate < 0.01", "errorRate < 0.05"]));
        if (rng.Chance(1, 5)) all.Add("checkRate > 0.97");
        if (rng.Chance(1, 5)) all.Add("iterationErrorRate < 0.2");
        if (rng.Chance(1, 5))
            all.Add(new JsonObject { ["condition"] = "errorRate < 0.4", ["step"] = TwinSite.Pay });
        return all;
    }

    private static void AddLoad(JsonObject workflow, Rng rng)
    {
        workflow["duration"] = $"{rng.Between(10, 13)}s";
        var model = rng.Below(7);
        workflow[model < 3 ? "rate" : "vus"] = rng.Between(4, 7);
        if (model == 3) workflow["pace"] = "1500ms";
        if (model == 4) (workflow["iterations"], workflow["duration"]) = (30, "1m");
        else if (rng.Chance(1, 6)) workflow["warmUp"] = "1s";
        if (rng.Chance(1, 6)) workflow["workers"] = 2;
    }

    private static void AddSpike(JsonObject workflow, Rng rng)
    {
        var unit = rng.Pick(["rate", "vus"]);
        workflow[unit] = 3;
        if (unit == "rate") workflow["maxVus"] = 16;
        (Duration Length, int Level)[] stages =
        [
            (SpikeFrom, 3), (default, 9), (SpikeUntil - SpikeFrom, 9), (default, 3), (SpikeFrom, 3),
        ];
        workflow["stages"] = new JsonArray(
            [.. stages.Select(one => new JsonObject { ["duration"] = $"{one.Length}", [unit] = one.Level })]);
    }

    private static JsonObject WithSteps(TroubleKind trouble, Rng rng)
    {
        JsonArray steps = [NewStep(TwinSite.Home)];
        steps[0]!["think"] = rng.Chance(1, 2) ? "200ms" : new JsonArray("100ms", "500ms");
        if (trouble is TroubleKind.NeverDone or TroubleKind.Queues or TroubleKind.SlowExports
            or TroubleKind.DoneAfterEnd || rng.Chance(1, 5))
            foreach (var step in ExportSteps(rng.Pick([12, 100]))) steps.Add(step);
        if (trouble == TroubleKind.EmptyLists || rng.Chance(1, 5))
        {
            steps.Add(NewStep(TwinSite.List, ("extract", new JsonObject { ["all"] = "$.all" })));
            steps.Add(NewStep(TwinSite.Item, ("forEach", "${all}")));
        }
        // A step that depends on an earlier one is lost with it.
        steps.Add(rng.Chance(1, 4) ? NewStep(TwinSite.Pay, ("if", "${vu} > 0")) : NewStep(TwinSite.Pay));
        if (rng.Chance(1, 5)) steps.Add(NewStep(TwinSite.Logout, ("always", true)));

        var workflow = NewWorkflow(steps);
        if (trouble == TroubleKind.RefusesLogins || rng.Chance(1, 6))
            workflow["setup"] = new JsonArray(NewStep(TwinSite.Login));
        return workflow;
    }

    private static JsonObject[] ExportSteps(int maxRounds) =>
    [
        NewStep(TwinSite.Export, ("extract", new JsonObject { ["id"] = "$.id" })),
        NewStep(
            TwinSite.Poll, ("url", "${TARGET}/poll/${id}"), ("think", "200ms"), ("maxRounds", maxRounds),
            ("extract", new JsonObject { ["done"] = "$.done" }), ("until", "${done} == 1")),
    ];

    private static JsonObject NewWorkflow(JsonArray steps) => new()
    {
        ["name"] = Workflow,
        ["kind"] = "http",
        ["http"] = new JsonObject
        {
            ["timeout"] = "3s",
            ["headers"] = new JsonObject { [JobHeaders.User] = "${vu}", [JobHeaders.Run] = "${run}" },
        },
        ["steps"] = steps,
    };

    private static JsonObject NewStep(string page, params (string Name, JsonNode Value)[] fields)
    {
        var step = new JsonObject
        {
            ["name"] = page,
            ["url"] = "${TARGET}/" + page,
            ["headers"] = new JsonObject { [LoadJob.StepHeader] = $"{Workflow}/{page}" },
            ["check"] = new JsonObject { ["is ok"] = new JsonObject { ["status"] = 200 } },
        };
        foreach (var (name, value) in fields) step[name] = value;
        return step;
    }
}

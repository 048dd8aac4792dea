using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Twins;

/// <summary>Writes jobs that visit a <see cref="TwinSite"/>, with thresholds that its troubles can leave
/// uncrossed.</summary>
internal static partial class TwinJobs
{
    public static readonly Duration SpikeFrom = Duration.FromSeconds(120);
    public static readonly Duration SpikeUntil = Duration.FromSeconds(140);

    private const string Workflow = "shop";

    /// <summary>The job has the steps that this trouble needs.</summary>
    public static LoadJob For(TroubleKind trouble, bool hasSpike, Rng rng)
    {
        var workflow = WithSteps(trouble, rng);
        if (hasSpike) AddSpike(workflow, rng);
        else AddLoad(workflow, trouble, rng);
        if (rng.Chance(1, 4)) workflow["gracefulStop"] = "15s";
        var job = NewJob(workflow, DrawThresholds(workflow, trouble, rng));
        if (!hasSpike && rng.Chance(1, 6)) job["datacenters"] = new JsonObject { ["count"] = 2 };
        if (rng.Chance(1, 8)) job["maxMissingLoad"] = "10%";
        var steps = workflow["steps"]!.AsArray();
        if (trouble == TroubleKind.SendsAway || rng.Chance(1, 3)) FollowStatuses(steps);
        if (trouble == TroubleKind.GoesSilent) steps.Add(NewFeed("12s"));
        else if (trouble == TroubleKind.BreaksSockets) steps.Add(NewChat("8s"));
        else if (rng.Chance(1, 4)) AddGroups(job, steps, rng);
        else if (workflow["pace"] is null && !trouble.IsInExports()) Lengthen(workflow, trouble, rng);
        // Only the job can say that a wait which ends with an answer is too long.
        var needsTimeLimit = trouble is TroubleKind.Pauses or TroubleKind.GoesSilent || trouble.IsInExports();
        var mayDoWithout = !needsTimeLimit && job["variables"] is null;
        if (rng.Chance(1, 5) && mayDoWithout) job["thresholds"] = new JsonArray();
        return Write(job);
    }

    /// <summary>A short, even flow. Its purchases tell exactly how much load was lost.</summary>
    public static LoadJob ForShares(bool hasRate, Rng rng)
    {
        JsonArray steps = hasRate
            ? [NewStep(TwinSite.Home), .. ExportSteps(maxRounds: 100), NewStep(TwinSite.Pay)]
            : [NewStep(TwinSite.Home, ("think", "500ms")), NewStep(TwinSite.Pay)];
        var workflow = NewWorkflow(steps);
        workflow[hasRate ? "rate" : "vus"] = hasRate ? 5 : rng.Pick([7, 11, 13]);
        workflow["duration"] = "50s";
        workflow["workers"] = rng.Between(1, 3);
        workflow["setup"] = new JsonArray(NewStep(TwinSite.Login));
        return Write(NewJob(workflow, ["p95Ms < 1000"]));
    }

    /// <summary>The same job with one change.</summary>
    public static LoadJob Change(LoadJob job, Action<JsonObject> change)
    {
        var json = JsonNode.Parse(job.Text)!.AsObject();
        change(json);
        return Write(json);
    }

    /// <summary>For a search whose limit is a queue of exports.</summary>
    public static LoadJob ForLimit(Rng rng)
    {
        var workflow = NewWorkflow([.. ExportSteps(maxRounds: 100), NewStep(TwinSite.Pay)]);
        (workflow["rate"], workflow["duration"]) = (2, "1m");
        if (rng.Chance(1, 2)) workflow["gracefulStop"] = "30s";
        return Write(NewJob(workflow, ["p95Ms < 1000", "errorRate < 0.01"]));
    }

    private static LoadJob Write(JsonObject job) =>
        new(JobWriter.Text(job), new Dictionary<string, string>());

    // Healthy iterations can be long, uneven, or longer than the load.
    private static void Lengthen(JsonObject workflow, TroubleKind trouble, Rng rng)
    {
        var steps = workflow["steps"]!.AsArray();
        var isShortOfUsers = (workflow["iterations"] ?? workflow["maxVus"]) is not null;
        if (isShortOfUsers || steps[^1]!["always"] is not null) return;
        // Users who mostly think lose hardly any time to a pause.
        var mayIdle = trouble is not (TroubleKind.Pauses or TroubleKind.Hangs or TroubleKind.SendsAway);
        switch (rng.Below(mayIdle ? 7 : 3))
        {
            case 1: steps.Add(NewChoice(percent: 2, NewStep(TwinSite.Report))); break;
            case 2 when workflow["vus"] is not null:
                JsonArray session = [.. steps.Select(step => step!.DeepClone())];
                steps.Clear();
                steps.Add(new JsonObject { ["repeat"] = 100, ["steps"] = session });
                break;
            case 2 or 3 when mayIdle:
                var browsing = NewStep(TwinSite.Logout, ("repeat", 100), ("think", "5s"));
                steps.Add(NewChoice(rng.Pick([30, 100]), browsing));
                break;
            case 4:
                steps[^1]!["think"] = new JsonArray("2s", "12s");
                steps.Add(NewStep(TwinSite.Logout));
                break;
            case 5: steps.Add(NewFeed("4s")); break;
            case 6: steps.Add(NewChat("4s")); break;
            default: break;
        }
    }

    private static JsonObject NewChoice(int percent, JsonObject step) => new()
    {
        ["choose"] = new JsonArray(
            new JsonObject { ["weight"] = 100 - percent, ["steps"] = new JsonArray() },
            new JsonObject { ["weight"] = percent, ["steps"] = new JsonArray(step) }),
    };

    private static JsonObject NewFeed(string length) =>
        NewStep(TwinSite.Feed, ("stream", new JsonObject { ["duration"] = length }));

    private static JsonObject NewChat(string length) => new()
    {
        ["name"] = TwinSite.Chat,
        ["webSocket"] = new JsonObject
        {
            ["url"] = "${TARGET}/chat",
            ["await"] = "welcome",
            ["headers"] = new JsonObject { [LoadJob.StepHeader] = $"{Workflow}/{TwinSite.Chat}" },
        },
        ["think"] = length,
    };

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
            """{ "limit": 1500, "sizes": [1, 2], "key": { "uuid": true, "perRound": true } }""");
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

    private static JsonArray DrawThresholds(JsonObject workflow, TroubleKind trouble, Rng rng)
    {
        JsonArray all = [trouble.IsInConnections() ? "p50Ms < 5000" : "p50Ms < 1500"];
        // A silent stream is one long wait among many. It stalls a user, but takes nothing from a rate.
        var plansTime = workflow["vus"] is not null && workflow["iterations"] is null;
        if (trouble == TroubleKind.GoesSilent)
            all.Add($"betweenEvents.{(plansTime ? "p95" : "max")}Ms < 1000");
        if (trouble.IsInExports() && rng.Chance(3, 4)) all.Add("run.p50Ms < 2500");
        if (rng.Chance(1, 2)) all.Add(rng.Pick(["errorRate < 0.01", "errorRate < 0.05"]));
        if (rng.Chance(1, 5)) all.Add("checkRate > 0.97");
        if (rng.Chance(1, 5)) all.Add("iterationErrorRate < 0.2");
        if (rng.Chance(1, 5))
            all.Add(new JsonObject { ["condition"] = "errorRate < 0.4", ["step"] = TwinSite.Pay });
        return all;
    }

    private static void AddLoad(JsonObject workflow, TroubleKind trouble, Rng rng)
    {
        // With vus, a queue only makes the target slower.
        var model = rng.Below(trouble == TroubleKind.Queues ? 3 : 8);
        var unit = model < 3 ? "rate" : "vus";
        var level = rng.Between(3, 6);
        var seconds = rng.Between(30, 45);
        if (rng.Chance(1, 6)) workflow["workers"] = 2;
        if (model is 0 or 7)
        {
            workflow["stages"] = new JsonArray(
                new JsonObject { ["duration"] = "15s", [unit] = level },
                new JsonObject { ["duration"] = $"{seconds - 5}s", [unit] = level });
            return;
        }

        workflow[unit] = level;
        workflow["duration"] = model == 4 ? "5m" : $"{seconds}s";
        if (model == 3 && !trouble.IsInConnections()) workflow["pace"] = "3s";
        if (model == 4) workflow["iterations"] = 30;
        else if (rng.Chance(1, 6)) workflow["warmUp"] = "1s";
    }

    private static void AddSpike(JsonObject workflow, Rng rng)
    {
        var unit = rng.Pick(["rate", "vus"]);
        workflow[unit] = 1;
        if (unit == "rate") workflow["maxVus"] = 50;
        (Duration Length, int Level)[] stages =
        [
            (SpikeFrom, 1), (default, 4), (SpikeUntil - SpikeFrom, 4), (default, 1), (SpikeFrom, 1),
        ];
        workflow["stages"] = new JsonArray(
            [.. stages.Select(one => new JsonObject { ["duration"] = $"{one.Length}", [unit] = one.Level })]);
    }

    private static JsonObject WithSteps(TroubleKind trouble, Rng rng)
    {
        JsonArray steps = [NewStep(TwinSite.Home)];
        steps[0]!["think"] = rng.Chance(1, 2) ? "400ms" : new JsonArray("100ms", "900ms");
        if (trouble.IsInExports() || rng.Chance(1, 8))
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
        if (rng.Chance(1, 2)) workflow["http"]!["timeout"] = "15s";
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

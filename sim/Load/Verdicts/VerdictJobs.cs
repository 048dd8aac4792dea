using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Verdicts;

/// <summary>Writes the jobs whose verdicts are compared. They visit the pages of <see cref="TrialSite"/> in
/// one order, so the right verdict is known.</summary>
internal static class VerdictJobs
{
    private const string Workflow = "shop";

    /// <summary>Its thresholds hold against a healthy target. Each damage leaves them far from their limits,
    /// so chance decides no conclusion.</summary>
    public static LoadJob ForWorseTarget(Rng rng)
    {
        var workflow = NewWorkflow(rng, hasSetup: rng.Chance(1, 2), thinkMs: 50, TrialSite.Pages);
        workflow["duration"] = "3s";
        workflow["http"]!["timeout"] = "600ms";
        workflow[rng.Pick(["vus", "rate"])] = rng.Between(8, 12);
        if (workflow["rate"] is not null && rng.Chance(1, 2)) workflow["maxVus"] = 6;
        string[] thresholds = ["p95Ms < 250", "errorRate < 0.05", "checkRate > 0.95"];
        var chosen = thresholds.Where(_ => rng.Chance(1, 3)).DefaultIfEmpty(rng.Pick(thresholds));
        var job = NewJob(rng, workflow, [.. chosen]);
        // These always hold. Their numbers are compared with the log.
        foreach (var page in TrialSite.Pages)
        {
            var condition = rng.Pick(["p95Ms < 9000", "avgMs < 9000", "errorRate <= 1"]);
            job["thresholds"]!.AsArray().Add(
                new JsonObject { ["condition"] = condition, ["workflow"] = Workflow, ["step"] = page });
        }

        return Write(job);
    }

    public static LoadJob WithLogins(Rng rng)
    {
        var workflow = NewWorkflow(rng, hasSetup: true, thinkMs: 50, TrialSite.Pages);
        (workflow["duration"], workflow["vus"]) = ("3s", rng.Between(4, 8));
        return Write(NewJob(rng, workflow, ["errorRate < 0.05"]));
    }

    /// <summary>The large one has so many requests that the errors of the small one cross no threshold.
    /// </summary>
    public static LoadJob BesideLargeWorkflow(Rng rng)
    {
        var small = NewWorkflow(rng, hasSetup: false, thinkMs: 0, TrialSite.Pages);
        var large = NewWorkflow(rng, hasSetup: false, thinkMs: 0, [TrialSite.Item], "large");
        (small["duration"], small["rate"], large["duration"], large["rate"]) = ("2s", 8, "2s", 60);
        var job = NewJob(rng, small, ["errorRate < 0.05"]);
        job["workflows"]!.AsArray().Add(large);
        return Write(job);
    }

    /// <summary>The first step of a chosen list thinks until the load is over.</summary>
    public static LoadJob WithListThatNeverEnds(Rng rng) =>
        WithList(rng, [NewStep(TrialSite.Pages[1], thinkMs: 3000), NewStep(TrialSite.Item, 0)]);

    /// <summary>A chosen list polls until the load is over. The runs that take the other list succeed.
    /// </summary>
    public static LoadJob WithPollThatNeverEnds(Rng rng)
    {
        var poll = NewStep(TrialSite.Pages[1], thinkMs: 500);
        poll["until"] = "${vu} == 0";
        return WithList(rng, [poll]);
    }

    /// <summary>Only its last step costs the target anything, and only for an item that is new.</summary>
    public static LoadJob ForLimit(Rng rng)
    {
        string[] pages = rng.Chance(1, 2) ? [TrialSite.Pages[0], TrialSite.Item] : [TrialSite.Item];
        var workflow = NewWorkflow(rng, hasSetup: false, thinkMs: rng.Pick([0, 1500]), pages);
        (workflow["duration"], workflow["rate"]) = ("1m", 10);
        if (rng.Chance(1, 3)) workflow["workers"] = 2;
        var job = NewJob(rng, workflow, ["p95Ms < 250", "errorRate < 0.01"]);
        if (rng.Chance(1, 2)) job["seed"] = rng.Between(0, 9);
        return Write(job);
    }

    public static LoadJob ForBaseline(Rng rng)
    {
        var workflow = NewWorkflow(rng, hasSetup: false, thinkMs: 20, TrialSite.Pages);
        workflow["duration"] = $"{rng.Between(9, 12)}s";
        if (rng.Chance(1, 2)) workflow["rate"] = rng.Between(10, 15);
        else workflow["vus"] = rng.Between(3, 4);
        return Write(NewJob(rng, workflow, []));
    }

    /// <summary>Its last stage has too few requests to show in the percentiles of the whole job.</summary>
    public static LoadJob WithQuietStage(Rng rng, Duration from)
    {
        var workflow = NewWorkflow(rng, hasSetup: false, thinkMs: 0, [TrialSite.Item]);
        workflow["rate"] = 150;
        workflow["stages"] = new JsonArray(
            new JsonObject { ["duration"] = $"{from}", ["rate"] = 150 },
            new JsonObject { ["duration"] = 0, ["rate"] = 5 },
            new JsonObject { ["duration"] = "8s", ["rate"] = 5 });
        var job = NewJob(rng, workflow, []);
        job.Remove("datacenters");
        return Write(job);
    }

    private static LoadJob WithList(Rng rng, JsonArray list)
    {
        var workflow = NewWorkflow(rng, hasSetup: false, thinkMs: 0, [TrialSite.Pages[0]]);
        (workflow["duration"], workflow["rate"]) = ("2s", 10);
        var lists = new JsonArray(
            new JsonObject { ["weight"] = 1, ["steps"] = list },
            new JsonObject { ["weight"] = 1, ["steps"] = new JsonArray() });
        workflow["steps"]!.AsArray().Add(new JsonObject { ["choose"] = lists });
        return Write(NewJob(rng, workflow, ["p95Ms < 250"]));
    }

    private static LoadJob Write(JsonObject job) =>
        new(JobWriter.Text(job), new Dictionary<string, string>());

    private static JsonObject NewJob(Rng rng, JsonObject workflow, string[] thresholds) => new()
    {
        ["name"] = "trial",
        ["datacenters"] = new JsonObject { ["count"] = rng.Pick([1, 1, 2]) },
        ["variables"] = new JsonObject
        {
            ["item"] = JsonNode.Parse(rng.Pick(
                ["""{ "counter": 1 }""", """{ "uuid": true }""", """{ "random": [1, 2000000000] }"""])),
        },
        ["thresholds"] = new JsonArray([.. thresholds.Select(text => JsonValue.Create(text))]),
        ["workflows"] = new JsonArray(workflow),
    };

    private static JsonObject NewWorkflow(
        Rng rng, bool hasSetup, int thinkMs, IReadOnlyList<string> pages, string name = Workflow)
    {
        var headers = new JsonObject { [JobHeaders.User] = "${vu}", [JobHeaders.Run] = "${run}" };
        var workflow = new JsonObject
        {
            ["name"] = name,
            ["kind"] = "http",
            ["http"] = new JsonObject { ["version"] = rng.Pick(["1.1", "2"]), ["headers"] = headers },
        };
        if (hasSetup) workflow["setup"] = new JsonArray(NewStep(TrialSite.Login, thinkMs: 0));
        workflow["steps"] =
            new JsonArray([.. pages.Select(page => NewStep(page, page == pages[^1] ? 0 : thinkMs, name))]);
        return workflow;
    }

    private static JsonObject NewStep(string page, int thinkMs, string workflow = Workflow)
    {
        var step = new JsonObject
        {
            ["name"] = page,
            ["url"] = "${TARGET}/" + page + (page == TrialSite.Item ? "/${item}" : ""),
            ["headers"] = new JsonObject { [LoadJob.StepHeader] = $"{workflow}/{page}" },
            ["check"] = new JsonObject { ["is ok"] = new JsonObject { ["status"] = 200 } },
        };
        if (thinkMs > 0) step["think"] = $"{thinkMs}ms";
        return step;
    }
}

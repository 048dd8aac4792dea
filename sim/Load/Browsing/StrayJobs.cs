using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Browsing;

/// <summary>Writes a job for the <see cref="StraySite"/>. All its steps share headers with secrets.</summary>
internal static class StrayJobs
{
    /// <summary>A header without a secret.</summary>
    public const string OpenHeader = "X-Note";

    /// <summary>The path of the step that names the listed host itself.</summary>
    public const string Direct = "/direct";

    public static readonly IReadOnlyList<(string Name, string Value)> SecretHeaders =
    [
        ("X-Api-Key", "typed"),
        ("X-Marked", "${phrase}"),
        ("X-Computed", "${base64(wrapped)}"),
        ("X-Named", "${password}"),
        ("X-Of-Before", "${early}"),
        ("X-Of-Setup", "${late}"),
    ];

    public static LoadJob Write(Rng rng)
    {
        var headers = new JsonObject { [LoadJob.StepHeader] = "w", [OpenHeader] = "user ${vu}" };
        foreach (var (name, value) in SecretHeaders) headers[name] = value;
        var workflow = new JsonObject
        {
            ["name"] = "w",
            ["kind"] = "http",
            ["vus"] = rng.Between(1, 3),
            ["iterations"] = 60,
            ["http"] = new JsonObject
            {
                ["version"] = rng.Pick(["1.1", "2"]),
                ["redirects"] = 3,
                ["headers"] = headers,
            },
            ["setup"] = new JsonArray(LogIn("late")),
            ["steps"] = new JsonArray(new JsonObject { ["choose"] = ListWays() }),
        };
        var job = new JsonObject
        {
            ["name"] = "stray",
            ["variables"] = new JsonObject
            {
                ["phrase"] = new JsonObject { ["value"] = "hush-hush", ["secret"] = true },
                ["wrapped"] = "a ${phrase}",
                ["password"] = "unmarked",
            },
            ["before"] = new JsonArray(LogIn("early")),
            ["workflows"] = new JsonArray(workflow),
        };
        return new LoadJob(JobWriter.Text(job), new Dictionary<string, string>());
    }

    private static JsonArray ListWays()
    {
        var withAssets = Get(StraySite.Page);
        withAssets["assets"] = new JsonArray(StraySite.ListedHost);
        var direct = new JsonObject { ["url"] = $"http://{StraySite.ListedHost}{Direct}" };
        return
        [
            Way(withAssets, Click("after a page")),
            Way(Get(StraySite.Away), Click("after a redirect")),
            Way(Get(StraySite.Page), AtOnce(direct), Click("after parallel steps")),
            Way(Post()),
            Way(AtOnce(Post())),
        ];
    }

    private static JsonObject Way(params JsonNode[] steps) =>
        new() { ["weight"] = 1, ["steps"] = new JsonArray(steps) };

    private static JsonObject AtOnce(JsonObject step) =>
        new() { ["parallel"] = true, ["steps"] = new JsonArray(step) };

    private static JsonObject Click(string name) => new() { ["name"] = name, ["click"] = "#go" };

    private static JsonObject Get(string path) => new() { ["url"] = JobWriter.Target + path };

    private static JsonObject Post() =>
        new() { ["url"] = JobWriter.Target + StraySite.Moved, ["body"] = "an order" };

    private static JsonObject LogIn(string value) => new()
    {
        ["url"] = JobWriter.Target + StraySite.Login,
        ["extract"] = new JsonObject { [value] = "$.v" },
    };
}

using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Browsing;

/// <summary>Writes a job for the <see cref="BrowsedSite"/>, with assets, clicks, parallel steps and timed
/// groups.</summary>
internal sealed class BrowsingJobs(Rng rng)
{
    private int _names;

    public LoadJob Write()
    {
        var http = new JsonObject
        {
            ["redirects"] = 3,
            ["assets"] = DrawAssets(),
            ["headers"] = new JsonObject { [JobHeaders.User] = "${vu}", [JobHeaders.Run] = "${run}" },
        };
        if (rng.Chance(1, 3)) http["version"] = "2";

        var workflow = new JsonObject { ["name"] = "w", ["kind"] = "http", ["http"] = http };
        if (rng.Chance(1, 4)) workflow["rate"] = rng.Between(1, 2);
        else workflow["vus"] = rng.Between(1, 3);
        if (rng.Chance(1, 2)) workflow["iterations"] = rng.Between(3, 5);
        else workflow["duration"] = $"{rng.Between(1500, 3000)}ms";
        if (rng.Chance(1, 3)) workflow["setup"] = new JsonArray(Page());

        JsonArray steps = [Page(), .. List(depth: 0)];
        if (rng.Chance(1, 3)) steps.Add((JsonNode)Step("/api/clean", ("always", true)));
        workflow["steps"] = steps;
        if (rng.Chance(1, 3)) http["skipAssets"] = new JsonArray(rng.Pick(["/a/missing/", "/a/*/1?"]));
        if (rng.Chance(1, 3)) steps[0]!["moreAssets"] = new JsonArray("/a/brief/font", "../../../a/old/1");
        if (rng.Chance(1, 3)) steps[0]!["skipAssets"] = new JsonArray("/a/brief/");
        steps[0]!["assets"] = http["assets"]!.DeepClone();

        var job = new JsonObject { ["name"] = "browse", ["variables"] = new JsonObject { ["v"] = "none" } };
        job["workflows"] = new JsonArray(workflow);
        return new LoadJob(JobWriter.Text(job), new Dictionary<string, string>());
    }

    private List<JsonNode> List(int depth) =>
        [.. Enumerable.Range(0, (int)rng.Between(1, 3)).SelectMany(_ => Some(depth))];

    private JsonNode[] Some(int depth) => rng.Below(depth < 2 ? 10 : 8) switch
    {
        0 => [Thinking(rng.Chance(1, 2) ? Page() : Page(("assets", DrawAssets())))],
        1 => [Step(null, ("click", "a.next b"))],
        2 => [Step(null, ("click", rng.Pick(["#f", "[value=go]"])),
            ("form", new JsonObject { ["text"] = "a ${v}", ["unticked"] = new JsonArray() }))],
        3 => [Page(Extract("next", "link", "a.next")), Step("${next}"), Api()],
        4 => [Step("/go/on", Extract("v", "url", true), Extract("v", "regex", "saved=(.*)"), Saved()), Api()],
        5 => [Parallel(), Api()],
        6 => [Step("/api/list", Extract("ids", "json", "$.ids")), Thinking(EachAtOnce()), Api()],
        7 => [Step($"/{rng.Pick(["api", "flaky"])}/same", ("repeat", rng.Between(2, 9)), ("parallel", true))],
        _ => [Group(depth)],
    };

    private static (string, JsonNode) Extract(string name, string source, JsonNode where) =>
        ($"extract/{name}/{source}", where);

    private static (string, JsonNode) Saved() => ("check", new JsonObject
    {
        ["saved"] = new JsonObject { ["url"] = true, ["regex"] = "/(p)/", ["is"] = "p" },
        ["has a link"] = new JsonObject { ["link"] = "a.next", ["contains"] = "http://shop.test/p/" },
    });

    private JsonObject Page(params (string, JsonNode)[] fields) => Step($"/p/{rng.Below(3)}/x/index", fields);

    private JsonNode DrawAssets() => rng.Pick<JsonNode>([true, true, false, new JsonArray(LoadJob.Hosts[1])]);

    private JsonObject Api() => Step("/api/use?v=${v}");

    private JsonObject EachAtOnce() => Step(
        "/flaky/${item}", ("forEach", "${ids}"), ("parallel", true), Extract("v", "json", "$.v"));

    private JsonObject Parallel()
    {
        List<JsonObject> steps =
        [
            .. Enumerable.Range(0, rng.Pick([2, 3, 8])).Select(_ => Step(
                $"http://{rng.Pick(LoadJob.Hosts)}/{rng.Pick(["api", "api", "api", "flaky"])}/one?v=${{v}}",
                rng.Chance(1, 2) ? [Extract("v", "json", "$.v")] : [])),
        ];
        if (rng.Chance(1, 3)) steps[0] = Step("/go/on");
        Thinking(steps[^1]);

        var group = new JsonObject { ["parallel"] = true, ["steps"] = new JsonArray([.. steps]) };
        if (rng.Chance(1, 2)) group["name"] = $"g{++_names}";
        return group;
    }

    private JsonObject Group(int depth)
    {
        var group =
            new JsonObject { ["name"] = $"g{++_names}", ["steps"] = new JsonArray([.. List(depth + 1)]) };
        if (depth == 0 && rng.Chance(1, 2)) group["repeat"] = 2;
        return group;
    }

    private JsonObject Thinking(JsonObject step)
    {
        if (rng.Chance(1, 2)) step["think"] = $"{rng.Pick([100, 700, 1200])}ms";
        return step;
    }

    /// <param name="fields">A name with slashes is that of a field within fields.</param>
    private JsonObject Step(string? url, params (string Name, JsonNode Value)[] fields)
    {
        var step = new JsonObject { ["name"] = $"s{++_names}" };
        if (url is not null) step["url"] = url.StartsWith('/') ? JobWriter.Target + url : url;
        step["headers"] = new JsonObject { [LoadJob.StepHeader] = $"w/s{_names}" };
        foreach (var (name, value) in fields)
        {
            var path = name.Split('/');
            path[..^1].Aggregate(
                (JsonNode)step, (outer, inner) => outer[inner] ??= new JsonObject())[path[^1]] = value;
        }

        return step;
    }
}

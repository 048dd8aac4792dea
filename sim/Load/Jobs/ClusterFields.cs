using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Adds the fields to a job file that only a cluster acts on.</summary>
internal static class ClusterFields
{
    public static LoadJob AddTo(LoadJob written, IReadOnlyList<string> datacenters, ulong seed)
    {
        var (dice, job) = (new Dice(seed), JsonNode.Parse(written.Text)!.AsObject());
        SortedDictionary<string, string> files = new(written.Files.ToDictionary(), StringComparer.Ordinal);
        AddPlaces(job, dice, datacenters);
        if (dice.Has("retryBudget")) job["retryBudget"] = dice.Between(0, 6);
        if (dice.Has("retryBudgetPerWorkflow")) job["retryBudgetPerWorkflow"] = dice.Between(0, 3);
        var workflows = job["workflows"]!.AsArray();
        // Most thresholds are about every workflow, and commands lack their numbers.
        if (dice.Has("command") && (job["thresholds"] ?? job["scale"]) is null)
            workflows.Add(Command(dice, files));
        foreach (var workflow in workflows) AddToWorkflow(workflow!.AsObject(), dice, files);
        ExampleFields.AddTo(job, dice);
        if (files.Count > 0)
            job["files"] = new JsonArray([.. files.Select(one => Listed(one.Key, one.Value))]);
        return new LoadJob(JobWriter.Text(job), files);
    }

    private static void AddPlaces(JsonObject job, Dice dice, IReadOnlyList<string> datacenters)
    {
        var places = job["datacenters"] ??= new JsonObject { ["count"] = 1 };
        var count = (int)places["count"]!;
        if (dice.Has("preferred")) places["preferred"] = new JsonArray(dice.Pick(datacenters));
        else if (dice.Has("only") && datacenters.Count >= count)
            places["only"] = new JsonArray([.. datacenters.TakeLast(count).Select(name => (JsonNode)name)]);
        if (dice.Has("bestEffort", 5))
        {
            job["bestEffort"] = dice.Json(
                "{'enabled':true}", "{'enabled':true,'minDcs':1,'waitForAll':true}",
                "{'enabled':true,'deadline':'20s','waitForAll':false}");
        }

        if (dice.Has("maxWait", 5)) job["maxWait"] = dice.Pick("5s", "1m");
        if (dice.Has("slo")) job["slo"] = dice.Json("{'p95Ms':4}", "{'p50Ms':10,'p95Ms':20,'p99Ms':40}");
        if (dice.Has("stopWithoutGate")) job["stopWithoutGate"] = dice.Pick("15s", "1m");
    }

    private static JsonNode Command(Dice dice, SortedDictionary<string, string> files)
    {
        var command = dice.Json(
            "{'kind':'exec','exec':{'command':['run']}}",
            "{'kind':'exec','exec':{'command':['run','--quick'],'results':'out.json'}}",
            "{'kind':'k6','vus':2,'tool':{'url':'${TARGET}/','script':'test.js','arguments':['--quiet']}}");
        (command["name"], command["duration"]) = ("command", dice.Duration(dice.Pick(1000, 3000)));
        if (command["tool"] is not null) files["test.js"] = "export default function () {}";
        return command;
    }

    private static void AddToWorkflow(JsonObject workflow, Dice dice, SortedDictionary<string, string> files)
    {
        if (dice.Uses("budget"))
        {
            workflow["budget"] = dice.Json(
                "{'retryKilled':true}", "{'memoryBytes':2000000000,'retryKilled':true}",
                "{'cpuPercent':400,'fileDescriptors':5000}");
        }

        if (workflow["http"] is not { } http) return;
        if (dice.Uses("onRetry")) workflow["onRetry"] = dice.Pick("restart", "restart", "resume");
        if (!dice.Uses("tls", 5)) return;
        var tls = http["tls"] = dice.Json(
            "{'unchecked':true}", "{'ca':'ca.pem','certificate':'me.pem','key':'key.pem'}");
        foreach (var (_, file) in tls.AsObject().Where(field => field.Key != "unchecked"))
            files[(string)file!] = $"the PEM of {file}";
    }

    public static JsonObject Listed(string name, string text)
    {
        var content = Encoding.UTF8.GetBytes(text);
        var hash = Convert.ToHexStringLower(SHA256.HashData(content));
        return new JsonObject { ["name"] = name, ["sha256"] = hash, ["bytes"] = content.Length };
    }
}

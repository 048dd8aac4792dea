using System.Globalization;
using System.Text.Json.Nodes;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Writes out what a job file says by variables, by its scale, and by templates.</summary>
internal static class WrittenOut
{
    public static void Apply(JsonNode job, IReadOnlyDictionary<string, string> files)
    {
        if (job["thresholds"] is JsonArray and [JsonValue first, ..] all)
            all[0] = UserValues.Placeholder()
                .Replace($"{first}", name => $"{job["variables"]![name.Groups[1].Value]}");
        var share = Texts.Number(((string?)job["scale"] ?? "100%")[..^1])!.Value / 100;
        foreach (var workflow in WorkflowScript.Listed(job["workflows"]))
        {
            List<JsonObject> loads = [workflow, .. WorkflowScript.Listed(workflow["stages"])];
            var steps = WorkflowScript.Flat(WorkflowScript.Listed(workflow["steps"]));
            foreach (var block in loads.Concat(steps).Append(workflow["http"]?.AsObject() ?? []).ToList())
            {
                foreach (var name in (string[])["vus", "rate", "duration", "think", "pace"])
                    if (block[name]?.ToString() is ['$', '{', .. var variable, '}']
                        && job["variables"]?[variable] is not null)
                        block[name] = job["variables"]![variable]!.DeepClone();
                if (block.Remove("bodyTemplate", out var file)) block["body"] = files[(string)file!];
            }

            var workers = workflow["rate"] is null ? (int?)workflow["workers"] ?? 1 : 1;
            foreach (var (load, name) in loads.SelectMany(all => all.Select(one => (all, one.Key))).ToList())
            {
                if (name is not ("vus" or "rate" or "iterations")) continue;
                var whole = (decimal)load[name]!;
                var part = name == "rate" ? Math.Ceiling(whole * share * 1000) / 1000
                    : Math.Max(Math.Min(whole, workers), Math.Ceiling(whole * share));
                load[name] = JsonNode.Parse(part.ToString(CultureInfo.InvariantCulture));
            }
        }
    }
}

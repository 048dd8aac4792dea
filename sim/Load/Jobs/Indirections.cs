using System.Globalization;
using System.Text.Json.Nodes;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Says the same job in other words: with a scale, with variables for its load, and with bodies in
/// files.</summary>
internal static class Indirections
{
    public static void AddTo(JsonObject job, Dice dice, IDictionary<string, string> files)
    {
        if (dice.Has("scale", 8)) job["scale"] = "25%";
        if (job["thresholds"] is JsonArray and [JsonValue first, ..] all && job["variables"] is { } known
            && dice.Has("limit by a variable", 2) && $"{first}".Split(' ') is [var what, var sign, var limit])
            (all[0], known["limit"]) = ($"{what} {sign} ${{limit}}", limit);
        var blocks = job["workflows"]!.AsArray().SelectMany(workflow => (JsonNode?[])
            [workflow, workflow!["http"], .. ListOf(workflow["stages"]), .. ListOf(workflow["steps"])]);
        foreach (var block in blocks.OfType<JsonObject>().ToList())
        {
            foreach (var name in (string[])["vus", "rate", "iterations"])
                if (job["scale"] is not null && block[name]?.ToString() is { } number and not "0")
                    block[name] = (4 * decimal.Parse(number, CultureInfo.InvariantCulture))
                        - (name == "vus" ? dice.Between(0, 3) : 0);
            if (job["variables"] is JsonObject variables) AddTo(block, variables, dice, files);
        }
    }

    private static JsonArray ListOf(JsonNode? list) => list?.AsArray() ?? [];

    private static void AddTo(
        JsonObject block, JsonObject variables, Dice dice, IDictionary<string, string> files)
    {
        foreach (var name in (string[])["vus", "rate", "duration", "think", "pace"])
        {
            if (block[name] is not JsonValue value || $"{value}" is ['$', ..]
                || !dice.Uses("load by variables", 5)) continue;
            block[name] = $"${{load{variables.Count}}}";
            variables[$"load{variables.Count}"] = value;
        }

        // The headers for drawn values follow from the job's own text.
        if (block["body"] is not JsonValue body || !dice.Has("bodyTemplate", 2)
            || $"{block["headers"]}".Contains(JobHeaders.Value, StringComparison.Ordinal)) return;
        block.Remove("body");
        block["bodyTemplate"] = $"body{files.Count}.txt";
        files[$"body{files.Count}.txt"] = $"{body}";
    }
}

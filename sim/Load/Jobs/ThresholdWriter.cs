using System.Text.Json.Nodes;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Writes thresholds. Most of them hold against a healthy target.</summary>
internal static class ThresholdWriter
{
    private static readonly IReadOnlyList<string> OfSteps =
    [
        "p95Ms < 2000", "p50Ms <= 150", "p99.9Ms < 5000", "maxMs < 1000", "avgMs < 300", "minMs >= 0",
        "errorRate < 0.01", "errorRate <= 0.5", "errorRate <= 0", "requests > 5", "requests >= 1",
        "waiting.p95Ms < 500",
    ];

    private static readonly IReadOnlyList<string> OfLoads =
        [.. OfSteps, "rate > 2", "dropped < 1", "dropRate <= 0.2", "iterationErrorRate < 0.1"];

    public static JsonArray Write(Dice dice, JsonArray workflows) =>
        [.. Enumerable.Range(0, dice.Between(1, 3)).Select(_ => One(dice, dice.Pick([.. workflows])!))];

    private static JsonNode One(Dice dice, JsonNode workflow)
    {
        if (dice.OneIn(2)) return dice.Pick(OfLoads);
        var threshold = new JsonObject
        {
            ["condition"] = dice.Pick(OfLoads),
            ["workflow"] = (string)workflow["name"]!,
        };
        var step = workflow["steps"] is JsonArray steps && !dice.OneIn(3) ? dice.Pick([.. steps]) : null;
        if (step?["name"] is { } name)
            (threshold["condition"], threshold["step"]) = (dice.Pick(OfSteps), (string)name!);
        if (step?["check"] is JsonObject checks)
        {
            threshold["condition"] = dice.Pick("checkRate > 0.5", "checkRate >= 1");
            if (dice.OneIn(2)) threshold["check"] = checks.First().Key;
        }

        if (step is null && workflow["steps"] is not null && dice.Uses("run time"))
            threshold["condition"] = "run.p95Ms < 3000";
        if (dice.Uses("abort", 4)) threshold["abort"] = true;
        return threshold;
    }
}

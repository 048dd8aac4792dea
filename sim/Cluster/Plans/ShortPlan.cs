using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>A plan without the settings that nodes have by default. Tests hold their plans in this
/// form.</summary>
public static class ShortPlan
{
    private static JsonObject Defaults => JsonSerializer.SerializeToNode(
        new
        {
            Gate = GateConfig.Default,
            Manager = ManagerConfig.Default,
            Worker = WorkerConfig.Default(cores: 1),
            Client = ClientConfig.Default,
        },
        PlanJson.Options)!.AsObject();

    public static string Write(Plan plan)
    {
        var json = JsonNode.Parse(PlanFile.Write(plan))!;
        Omit(json["options"]!.AsObject(), Defaults);
        return json.ToJsonString(PlanJson.Options);
    }

    /// <inheritdoc cref="PlanFile.Read"/>
    public static Plan? Read(string text, out string fault)
    {
        var json = JsonNode.Parse(text)!;
        Fill(json["options"]!.AsObject(), Defaults);
        return PlanFile.Read(json.ToJsonString(), out fault);
    }

    private static void Omit(JsonObject settings, JsonObject defaults)
    {
        foreach (var (name, usual) in defaults)
        {
            if (JsonNode.DeepEquals(settings[name], usual)) settings.Remove(name);
            else if (settings[name] is JsonObject inner && usual is JsonObject more) Omit(inner, more);
        }
    }

    private static void Fill(JsonObject settings, JsonObject defaults)
    {
        foreach (var (name, usual) in defaults)
        {
            if (!settings.ContainsKey(name)) settings[name] = usual?.DeepClone();
            else if (settings[name] is JsonObject inner && usual is JsonObject more) Fill(inner, more);
        }
    }
}

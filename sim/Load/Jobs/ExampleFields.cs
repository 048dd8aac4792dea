using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Gives a job some plain fields with the examples of their declarations. So a new field goes
/// through clusters before any writer knows it.</summary>
internal static class ExampleFields
{
    public static void AddTo(JsonObject job, Dice dice) => AddTo(job, JobSpecReader.Shape, dice);

    private static void AddTo(JsonNode? at, JobFileShape shape, Dice dice)
    {
        if (at is JsonArray items && shape.Has(Forms.List))
            foreach (var item in items) AddTo(item, shape.Each, dice);
        if (at is not JsonObject block) return;
        foreach (var (name, value) in block)
            if (shape.Field(name) is { } inner) AddTo(value, inner, dice);
        foreach (var field in shape.Fields.Where(one => one is { IsPlain: true, Is: not Forms.File }))
        {
            if (block.ContainsKey(field.Name) || !dice.Uses($"example of {field.Name}", 12)) continue;
            block[field.Name] = dice.Json(field.Example!);
            var job = new LoadJob(block.Root.ToJsonString(), new Dictionary<string, string>());
            if (!JobReading.IsValid(job)) block.Remove(field.Name);
        }
    }
}

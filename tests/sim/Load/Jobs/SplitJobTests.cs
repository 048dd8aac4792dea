using System.Text;
using System.Text.Json.Nodes;
using CsCheck;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Tests.Sim.Load.Jobs;

public sealed class SplitJobTests
{
    [Fact]
    public void A_job_in_parts_is_the_same_as_the_plain_job() => Gen.Int[1, int.MaxValue].Sample(
        seed =>
        {
            var drawn = JobWriter.Write((ulong)seed);
            var text = drawn.Text.Replace("${TARGET}", JobWriter.Target, StringComparison.Ordinal);
            var plain = drawn with { Text = text };

            Assert.Equal(Describe(plain), Describe(Split(plain, new Random(seed))));
        },
        iter: 200);

    /// <summary>Moves fields to included files, and runs of steps to flows in them.</summary>
    private static LoadJob Split(LoadJob plain, Random random)
    {
        var job = JsonNode.Parse(plain.Text)!.AsObject();
        var (first, second, flows) = (new JsonObject(), new JsonObject(), new JsonObject());
        foreach (var list in ListStepLists(job).Where(_ => random.Next(2) == 0).Reverse().ToList())
        {
            var start = random.Next(list.Count + 1);
            var moved = list.Skip(start).Take(random.Next(3)).ToArray();
            list.RemoveRange(start, moved.Length);
            list.Insert(start, new JsonObject { ["flow"] = $"flow {flows.Count}" });
            flows[$"flow {flows.Count}"] = new JsonArray(moved);
        }

        // An included secret that no step uses is left out, so the variables stay.
        foreach (var (name, value) in job.Where(field => field.Key != "variables").ToList())
        {
            if (random.Next(2) == 0) continue;
            job.Remove(name);
            (random.Next(2) == 0 ? first : second)[name] = value;
        }

        (second["flows"], first["include"], job["include"]) = (flows, "b.json",
            new JsonArray("a.json", "b.json"));
        var files = plain.Files.ToDictionary();
        (files["a.json"], files["b.json"]) = (first.ToJsonString(), second.ToJsonString());
        return new LoadJob(job.ToJsonString(), files);
    }

    private static IEnumerable<JsonArray> ListStepLists(JsonNode? node) => node switch
    {
        JsonArray items => items.SelectMany(ListStepLists),
        JsonObject fields => fields.SelectMany(field => field.Key switch
        {
            "steps" or "setup" or "before" or "after" =>
            ListStepLists(field.Value).Prepend(field.Value!.AsArray()),
            "workflows" or "choose" => ListStepLists(field.Value),
            _ => [],
        }),
        _ => [],
    };

    private static string Describe(LoadJob job) =>
        Encoding.UTF8.GetString(BlockWriter.ToJson(JobRun.Read(job)));
}

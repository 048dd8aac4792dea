using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs.JobFile.Parts;
using Hyperscale.Det.Sim.Load.Log;
using static System.Text.Encoding;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Writes the job file of a seed, for the pages of <see cref="Sites.Site"/>.</summary>
internal static class JobWriter
{
    /// <summary>What <c>${TARGET}</c> stands for.</summary>
    public const string Target = "http://shop.test";

    private static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static LoadJob Write(ulong seed)
    {
        var (dice, files) = (new Dice(seed), new SortedDictionary<string, string>(StringComparer.Ordinal));
        var job = new JsonObject { ["name"] = $"seed-{seed}" };
        if (dice.Has("schema", 20)) job["$schema"] = "job-file.schema.json";
        var datacenters = dice.Has("datacenters") ? dice.Between(2, 3) : 1;
        if (datacenters > 1) job["datacenters"] = new JsonObject { ["count"] = datacenters };
        var values = new ValueWriter(dice, files);
        values.AddTo(job);
        var requests = new RequestWriter(dice, files);
        var once = new Scope(dice, values.Values.Where(value => !value.IsUnique));
        if (dice.Has("before", 6)) AddOnce(job, "before", dice, requests, once);
        List<NamedValue> known = [.. values.Values.Union(once.Values)];
        var workflows = new JsonArray();
        var count = dice.Has("workflows") ? dice.Between(2, 3) : 1;
        for (var number = 1; number <= count; number++)
        {
            var workflow = new JsonObject { ["name"] = $"w{number}", ["kind"] = "http" };
            new LoadWriter(dice).AddTo(workflow, count, datacenters);
            if (number > 1 && dice.Uses("dependsOn")) AddDependency(workflow, dice, number);
            new WorkflowWriter(dice, requests, job, workflow).Write(known);
            workflows.Add(workflow);
        }

        job["workflows"] = workflows;
        if (dice.Has("after", 6)) AddOnce(job, "after", dice, requests, once);
        if (dice.Has("thresholds", 2)) job["thresholds"] = ThresholdWriter.Write(dice, workflows);
        if (dice.Has("maxMissingLoad", 5)) job["maxMissingLoad"] = dice.Pick("0%", "20%", "50%", "100%");
        if (dice.Has("failureSamples", 10)) job["failureSamples"] = dice.OneIn(2);
        Witnesses.Renew(job);
        Indirections.AddTo(job, dice, files);
        return new LoadJob(Text(job), files);
    }

    /// <summary>The job as the command sends it.</summary>
    public static ReadOnlyMemory<byte> AsSent(string job, IReadOnlyDictionary<string, string> files) =>
        new ComposedJob(UTF8.GetBytes(job), new FolderInMemory(files), saved: []).Json;

    public static string Text(JsonNode job) => job.ToJsonString(Readable);

    private static void AddDependency(JsonObject workflow, Dice dice, int number)
    {
        workflow["dependsOn"] = new JsonArray($"w{dice.Between(1, number - 1)}");
        if (dice.OneIn(2)) workflow["pause"] = dice.Duration(dice.Pick(100, 1500));
    }

    private static void AddOnce(JsonObject job, string name, Dice dice, RequestWriter requests, Scope scope)
    {
        var writer = new StepWriter(dice, requests, name);
        var own = scope.Copy();
        own.Values.Add(new NamedValue("vu", ValueShape.Number));
        var steps = writer.List(own, dice.Between(0, 1), canChoose: false);
        steps.Add(name == "before" ? writer.Login(own) : writer.Visit("/logout"));
        if (name == "before" && dice.Has("types", 4))
        {
            steps.Add(writer.Visit("/echo"));
            steps[^1]!["body"] = "10115";
            steps[^1]!["extract"] = new JsonObject { [BranchWriter.Code] = "$.got" };
        }

        job[name] = steps;
        scope.Values.AddRange([.. own.Values.Except(scope.Values).Where(value => value.Name != "vu")]);
    }
}

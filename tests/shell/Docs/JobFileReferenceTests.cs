using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Workloads;
using Hyperscale.Det.Tests.Shell.Cli.JobFiles;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>What <c>shell/docs/job-file.md</c> says of a job file is what its reader does.</summary>
public sealed class JobFileReferenceTests
{
    // Datacenters cannot share or move all workflows of the job with every field.
    private const string SharedJob = """
        { "name": "j", "datacenters": {}, "workflows": [
          { "name": "w", "kind": "http", "rate": 10, "duration": "5s", "http": { "url": "http://t/" } } ] }
        """;

    private static readonly ReferencePage Page = new("docs/job-file.md");
    private static readonly ReferencePage ToolsPage = new("docs/load-tools.md");

    [Fact]
    public void The_tables_and_the_schema_are_those_of_the_declarations()
    {
        Manual.Has("job-file.md", FieldTables.In(Page.Text));
        Manual.Has("job-file.schema.json", JobSchema.Write());
    }

    [Fact]
    public void Every_example_is_valid_and_comes_back_from_the_wire()
    {
        var places = PlacesIn(JobSpecReader.Shape, JsonNode.Parse(EveryField.Job))
            .ToLookup(place => place.Field, place => place.Path, ReferenceEqualityComparer.Instance);

        // The job has a load tool without users, and so cannot be scaled.
        Page.HasNo(
            from block in FieldTables.Blocks()
            from field in block.Own
            where field.Example is not null && field.Name is not ("scale" or "target")
            where !places[field].Any(path => IsKept(path, field))
            select $"the example of {block.Table}.{field.Name} is refused or lost");
    }

    [Theory]
    [InlineData("job-file")]
    [InlineData("recipes/socket-io")]
    [InlineData("variables")]
    [InlineData("flow")]
    [InlineData("total-load")]
    public void The_job_at_its_beginning_is_valid(string page)
    {
        var lines = new ReferencePage($"docs/{page}.md").Text.Split('\n')
            .SkipWhile(line => !line.StartsWith("name:", default)).TakeWhile(line => line != "```");
        var job = JobText.Of("job.yaml", Encoding.UTF8.GetBytes(string.Join('\n', lines)));

        Assert.Null(job.Fault);
        Assert.Empty(FaultsOf(job.Json));
    }

    [Fact]
    public void Every_variable_of_a_command_is_in_its_table() => ToolsPage.Names(
        "Variables of a command",
        WorkloadConfigs
            .CommandVariables(
                new AttemptKey(new SlotKey(JobSamples.Id, 0, 1), 0, 1),
                JobSamples.Workflow("browse") with
                {
                    Tool = new ToolSpec(LoadTool.Wrk, null, "http://t", []),
                })
            .Select(variable => variable.Split('=')[0]));

    private static IEnumerable<(object Field, string Path)> PlacesIn(JobFileShape shape, JsonNode? at)
    {
        if (at is JsonArray list && shape.Has(Forms.List))
            return list.SelectMany(item => PlacesIn(shape.Each, item));
        if (at is not JsonObject fields || shape.Has(Forms.Json)) return [];
        return shape.Fields.Select(field => ((object)field, at.GetPath()))
            .Concat(fields.SelectMany(field => PlacesIn(shape.Field(field.Key)!.Value, field.Value)));
    }

    private static bool IsKept(string path, JobFieldAttribute field)
    {
        var with = Stored(JsonNode.Parse(field.Example!.Replace('\'', '"')));
        // The command replaces the names of files, and nothing uses a new value.
        return with is not null && (field.Example == field.Default || with != Stored(null)
            || field.Name is "files" or "variables" or "data" || path.StartsWith("$.variables.", default)
            || path.StartsWith("$.data.", default));

        string? Stored(JsonNode? value)
        {
            var job = JsonNode.Parse(path == "$.datacenters" ? SharedJob : EveryField.Job)!;
            Nodes(job).OfType<JsonObject>().Single(node => node.GetPath() == path)[field.Name] = value;
            var file = Encoding.UTF8.GetBytes($"{job}");
            var target = path == "$.datacenters" ? null : "http://t";
            if (JobSpecReader.Read(file, target, []) is not { } spec) return null;
            var writer = new FieldWriter();
            JobFields.Write(writer, spec);
            var reader = new FieldReader(writer.Written);
            return Encoding.UTF8.GetString(BlockWriter.ToJson(JobFields.ReadJobSpec(ref reader)!));
        }
    }

    private static IEnumerable<JsonNode> Nodes(JsonNode? at) => at switch
    {
        JsonObject fields => [at, .. fields.SelectMany(field => Nodes(field.Value))],
        JsonArray items => [at, .. items.SelectMany(Nodes)],
        _ => [],
    };

    private static List<JobFault> FaultsOf(ReadOnlyMemory<byte> job)
    {
        var faults = new List<JobFault>();
        _ = JobSpecReader.Read(job, "http://target.example", faults);
        return faults;
    }
}

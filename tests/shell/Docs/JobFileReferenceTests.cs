using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.JobFile;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.JobFiles;
using Hyperscale.Det.Shell.Workloads;
using Hyperscale.Det.Tests.Shell.Json;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>What <c>shell/docs/job-file.md</c> says of a job file is what its reader does.</summary>
public sealed class JobFileReferenceTests
{
    private static readonly ReferencePage Page = new("docs/job-file.md");

    // The objects of the job that has every field, by the table that describes them.
    private static readonly ILookup<string, (JobFileShape Shape, string Path)> Objects =
        ObjectsIn(EveryField.Shape(), JsonNode.Parse(EveryField.Job)!, "Job")
            .ToLookup(found => found.Table, found => (found.Shape, found.Path));

    public static TheoryData<string> Tables => [.. Objects.Select(known => known.Key)];

    [Theory]
    [MemberData(nameof(Tables))]
    public void Every_field_that_the_reader_knows_is_in_its_table(string table)
    {
        var known = Objects[table].First().Shape.Known;
        // A step has the fields of http, too.
        if (table == "steps") known = [.. known.Except(Page.RowsBelow("http").Select(row => row.Name))];

        Page.Names(table, known);
    }

    [Fact]
    public void The_schema_has_texts_for_the_objects_that_have_tables() =>
        Assert.Equal(
            Objects.Select(known => PlaceOf(known.Key)).Order(StringComparer.Ordinal),
            FieldTexts.ByPlace.Keys.Order(StringComparer.Ordinal));

    [Theory]
    [MemberData(nameof(Tables))]
    public void A_table_names_the_fields_that_the_schema_has_texts_for(string table) =>
        Page.Names(table, FieldTexts.ByPlace[PlaceOf(table)].Keys);

    [Theory]
    [MemberData(nameof(Tables))]
    public void A_default_in_the_schema_begins_like_that_in_the_table(string table) => Page.HasNo(
        from row in Page.RowsBelow(table)
        let parts = FieldTexts.Of(PlaceOf(table), row.Name)?.Split("Default: ") ?? []
        where parts.Length == 2 && parts[1].Split(',')[0] != row.Cells[1].Split(',')[0].Trim('`')
        select $"the schema says that the default of {row.Name} is {parts[1]}");

    [Theory]
    [MemberData(nameof(Tables))]
    public void Every_example_in_a_table_is_valid(string table) => Page.HasNo(
        from row in Page.RowsBelow(table)
        where row.Cells[3].StartsWith('`')
        where Objects[table].All(place => !IsValid(place.Path, row.Name, row.Cells[3].Trim('`')))
        select $"the example of {row.Name} is not valid");

    [Fact]
    public void The_job_at_its_beginning_is_valid()
    {
        var lines = Page.Text.Split('\n').SkipWhile(line => !line.StartsWith("    name:", default))
            .TakeWhile(line => line != "").Select(line => line[4..]);
        var job = JobText.Of("job.yaml", Encoding.UTF8.GetBytes(string.Join('\n', lines)));

        Assert.Null(job.Fault);
        Assert.Empty(FaultsOf(job.Json));
    }

    [Fact]
    public void Every_variable_of_a_command_is_in_its_table() => Page.Names(
        "Variables of a command",
        WorkloadOrders
            .CommandVariables(
                new AttemptKey(new SlotKey(JobSamples.Id, 0, 1), 0, 1),
                JobSamples.Workflow("browse") with
                {
                    Tool = new ToolSpec(LoadTool.Wrk, null, "http://t", []),
                })
            .Select(variable => variable.Split('=')[0]));

    private static string PlaceOf(string table) => table == "Job" ? "" : table;

    // A table has the name of the field whose objects it describes.
    private static IEnumerable<(string Table, JobFileShape Shape, string Path)> ObjectsIn(
        JobFileShape shape, JsonNode? at, string table)
    {
        if (at is JsonArray list && shape.Types.HasFlag(JobFileTypes.List))
            return list.SelectMany(item =>
                ObjectsIn(shape.Each!, item, shape.Each == shape.Step ? "steps" : table));
        if (at is not JsonObject fields || !shape.Types.HasFlag(JobFileTypes.Object)) return [];
        var inner = fields.SelectMany(field => ObjectsIn(
            shape.Field(field.Key)!, field.Value, shape.Known.Count == 0 ? table : field.Key));
        return shape.Known.Count == 0 ? inner : [(table, shape, at.GetPath()), .. inner];
    }

    private static bool IsValid(string path, string field, string value)
    {
        var job = JsonNode.Parse(EveryField.Job)!;
        var place = Nodes(job).OfType<JsonObject>().Single(node => node.GetPath() == path);
        place[field] = JsonNode.Parse(value);
        return FaultsOf(Encoding.UTF8.GetBytes(job.ToJsonString())).Count == 0;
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

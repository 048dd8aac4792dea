using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Json.Schema;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles;

/// <summary>Editors take the jobs that the reader takes, and mark usual mistakes.</summary>
public sealed class JobSchemaTests
{
    private static readonly string Written = JobSchema.Write();
    private static readonly JsonSchema Schema = JsonSchema.FromText(Written);

    // The reader also takes numbers, true and false in quotes; the schema does not.
    private static readonly string[] Values =
    [
        "0", "1", "2", "5", "-1", "0.5", "200", "1e9", "true", "false", "null", "[]", "{}", "\"\"", "\"a\"",
        "\"1s\"", "\"$.a\"", "[\"a\"]", "[1, 2]", "{ \"a\": 1 }", "\"${TARGET}/x\"", "\"http\"",
    ];

    [Theory]
    [InlineData("2")]
    [InlineData("\"auto\"")]
    public void A_version_can_be_a_number(string version)
    {
        var job = EveryField.Job.Replace("\"2\"", version, StringComparison.Ordinal);

        Assert.True(Fits(job));
        Assert.NotNull(JobSpecReader.Read(Encoding.UTF8.GetBytes(job), "http://target.example", []));
    }

    [Theory]
    [InlineData("'kind': 'HTTP', 'duration': '1s'", true)]
    [InlineData("'kind': 'http', 'iterations': 1, 'http': { 'headers': { 'a': true, 'b': 1 } }", true)]
    [InlineData("'kind': 'https', 'duration': '1s'", false)]
    [InlineData("'kind': 'http'", false)]
    public void A_workflow_needs_a_kind_in_any_case_and_an_end(string fields, bool fits) => Assert.Equal(
        fits, Fits($"{{ 'name': 'a', 'workflows': [{{ 'name': 'b', {fields} }}] }}".Replace('\'', '"')));

    [Fact]
    public void Every_example_fits()
    {
        var files = Directory.GetFiles(Examples.Directory, "*.json")
            .Concat(Directory.GetFiles(Examples.Directory, "*.yaml")).ToList();

        Assert.Contains(files, file => file.EndsWith("shop.yaml", StringComparison.Ordinal));
        foreach (var file in files)
        {
            var text = JobText.Of(file, File.ReadAllBytes(file));
            Assert.True(Fits(Encoding.UTF8.GetString(text.Json.Span)), file);
        }
    }

    [Fact]
    public void What_the_reader_takes_fits() =>
        Gen.Select(Gen.Int[0, 10_000], Gen.Int[0, Values.Length]).Array[1, 2].Sample(
            changes =>
            {
                var job = JsonNode.Parse(EveryField.Job)!;
                foreach (var (place, value) in changes) Change(job, place, value);
                var text = job.ToJsonString();
                var faults = new List<JobFault>();
                JobSpecReader.Read(Encoding.UTF8.GetBytes(text), "http://target.example", faults);
                return faults.Count > 0 || Fits(text);
            },
            iter: 100);

    [Theory]
    [InlineData("\"seed\": 7", "\"sede\": 7")]
    [InlineData("\"seed\": 7", "\"seed\": \"seven\"")]
    [InlineData("\"vus\": 2,", "\"vus\": -1,")]
    [InlineData("\"vus\": 2,", "\"vus\": 1.5,")]
    [InlineData("\"pick\": \"random\"", "\"pick\": \"randomly\"")]
    [InlineData("\"think\": \"1s\"", "\"think\": \"soon\"")]
    [InlineData("\"workflows\": [", "\"flows\": [")]
    [InlineData("\"name\": \"every-field\",", "\"name\": [],")]
    [InlineData("\"expect\": [200]", "\"expect\": 2000")]
    [InlineData("{ \"latency\": \"500ms\" }", "{ \"latncy\": \"500ms\" }")]
    public void Usual_mistakes_do_not_fit(string right, string wrong)
    {
        Assert.True(Fits(EveryField.Job));
        Assert.Contains(right, EveryField.Job, StringComparison.Ordinal);
        Assert.False(Fits(EveryField.Job.Replace(right, wrong, StringComparison.Ordinal)));
    }

    private static bool Fits(string job)
    {
        using var document = JsonDocument.Parse(
            JsonText.Plain(Encoding.UTF8.GetBytes(job)));
        return Schema.Evaluate(document.RootElement).IsValid;
    }

    // Removes a value, or sets another one.
    private static void Change(JsonNode job, int place, int value)
    {
        var all = Nodes(job).Skip(1).ToList();
        var node = all[place % all.Count];
        if (value < Values.Length) node.ReplaceWith(JsonNode.Parse(Values[value]));
        else if (node.Parent is JsonArray list) list.Remove(node);
        else node.Parent!.AsObject().Remove(node.GetPropertyName());
    }

    private static IEnumerable<JsonNode> Nodes(JsonNode? at) => at switch
    {
        null => [],
        JsonObject fields => [at, .. fields.SelectMany(field => Nodes(field.Value))],
        JsonArray items => [at, .. items.SelectMany(Nodes)],
        _ => [at],
    };
}

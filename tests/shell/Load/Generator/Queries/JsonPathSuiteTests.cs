using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Shell.Load.Generator.Queries;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Queries;

/// <summary>Judges extracts by github.com/jsonpath-standard/jsonpath-compliance-test-suite. The variable
/// <c>JSONPATH_SUITE</c> names its file <c>cts.json</c>.</summary>
public sealed class JsonPathSuiteTests(ITestOutputHelper output)
{
    [Fact(Explicit = true)]
    public void Only_simple_paths_differ_from_the_compliance_suite()
    {
        var file = Environment.GetEnvironmentVariable("JSONPATH_SUITE");
        Missing.SkipWhen(file is null, "JSONPATH_SUITE is not set");
        var cases = JsonNode.Parse(File.ReadAllText(file))!["tests"]!.AsArray();

        var differing = cases.Where(one => !Agrees(one!)).ToList();

        output.WriteLine($"{differing.Count} of {cases.Count} cases differ; the RFC refuses the paths of "
            + $"{differing.Count(one => one!["invalid_selector"] is not null)}");
        Assert.Equal(
            "",
            string.Join(' ', differing.Where(one => one!["document"] is not null).Select(o => o!["name"])));
        Assert.DoesNotContain(differing, one => JsonPath.TryParse((string)one!["selector"]!) is null);
    }

    private static bool Agrees(JsonNode one)
    {
        var extract = new JsonObject
        {
            ["json"] = one["selector"]!.DeepClone(),
            ["match"] = "all",
            ["default"] = "[]",
        };
        var job = JobSpecReader.Read(
            Encoding.UTF8.GetBytes($$"""
                { "name": "a", "workflows": [{ "name": "a", "kind": "http", "duration": "1s", "vus": 1,
                  "steps": [{ "url": "http://a.test/", "extract": { "a": {{extract.ToJsonString()}} } }] }] }
                """),
            null, [], [], [], null, new ResponseQueries());
        if (job is null || one["invalid_selector"] is not null)
            return job is null && one["invalid_selector"] is not null;
        var found = OneStep.Judge(job.Workflows[0].Scenario!, one["document"]!.ToJsonString())[0].Actual;
        // The members of an object have no order, so several results can be right.
        IEnumerable<JsonNode?> right = one["results"]?.AsArray().ToList() ?? [one["result"]];
        return right.Any(result => JsonNode.DeepEquals(result, JsonNode.Parse(found)));
    }
}

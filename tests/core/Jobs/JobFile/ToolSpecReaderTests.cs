using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

public sealed class ToolSpecReaderTests
{
    [Fact]
    public void A_load_tool_gets_its_script_its_url_and_further_arguments()
    {
        var workflow = Read("""
            "kind": "Locust", "duration": "30s", "vus": 20, "ramp": "5s",
            "tool": {
              "script": "./locustfile.py", "url": "${TARGET}", "arguments": ["--tags", "${TARGET}/a"]
            }
            """, out var faults);

        Assert.Empty(faults);
        Assert.Equal((WorkflowKind.Tool, LoadTool.Locust), (workflow!.Kind, workflow.Tool!.Tool));
        Assert.Equal(("locustfile.py", "http://t:1"), (workflow.Tool.Script, workflow.Tool.Url));
        Assert.Equal(["--tags", "http://t:1/a"], workflow.Tool.Arguments);
        Assert.True(workflow.MakesLoad);
    }

    [Theory]
    [InlineData("'kind': 'ab', 'duration': 5, 'rate': 9",
        "rate: is not possible: ab cannot keep a rate; use vus")]
    [InlineData("'kind': 'wrk', 'duration': 5", ": has no load; add vus")]
    [InlineData("'kind': 'hey', 'duration': 5", ": has no load; add vus or rate")]
    [InlineData("'kind': 'wrk', 'duration': 5, 'vus': 2, 'ramp': 1",
        "ramp: is not possible: wrk starts all users at once; remove it")]
    [InlineData("'kind': 'wrk', 'duration': '1500ms', 'vus': 2",
        "duration: is 1s500ms; wrk takes whole seconds")]
    [InlineData("'kind': 'wrk', 'duration': 5, 'vus': 2, 'maxVus': 2",
        "maxVus: is only for rates; remove it")]
    [InlineData("'kind': 'wrk', 'duration': 5, 'vus': 2, 'warmUp': 1",
        "warmUp: is only for kind http; remove it or change the kind")]
    [InlineData("'kind': 'hey', 'duration': 5, 'vus': 2, 'rate': 2",
        ": has both vus and rate; use one of them")]
    [InlineData("'kind': 'artillery', 'duration': 5, 'vus': 2",
        "vus: is not possible: artillery has no fixed number of users; use rate")]
    public void What_a_tool_cannot_do_is_a_fault(string fields, string fault)
    {
        var script = fields.Contains("artillery", StringComparison.Ordinal) ? "'script': 'a.yml'," : "";
        Read($"{fields}, 'tool': {{ {script} 'url': 'http://t' }}".Replace('\'', '"'), out var faults);

        var found = Assert.Single(faults);
        Assert.Equal(fault, $"{found.Path.Replace("$.workflows[0]", "").TrimStart('.')}: {found.Message}");
    }

    [Theory]
    [InlineData("'kind': 'hey'", "{ 'url': 'http://t', 'script': 'a.js' }",
        "is not possible: hey has no scripts; remove it")]
    [InlineData("'kind': 'k6'", "{ 'url': 'http://t' }", "is missing; add a test script (.js)")]
    [InlineData("'kind': 'wrk'", "{ }", "is missing; add the URL to load")]
    [InlineData("'kind': 'wrk'", "{ 'url': 'ftp://t' }",
        "is not a URL that begins with http:// or https://: \"ftp://t\"")]
    [InlineData("'kind': 'wrk'", "null", "is missing; add the script or URL of the load tool")]
    public void A_tool_block_that_does_not_fit_its_tool_is_a_fault(string kind, string tool, string fault)
    {
        Read($"{kind}, 'duration': 5, 'vus': 2, 'tool': {tool}".Replace('\'', '"'), out var faults);

        Assert.Equal(fault, Assert.Single(faults).Message);
    }

    [Fact]
    public void A_script_can_have_the_load_itself()
    {
        Read("\"kind\": \"k6\", \"duration\": 5, \"tool\": { \"script\": \"a.js\" }", out var faults);

        Assert.Empty(faults);
    }

    private static WorkflowSpec? Read(string fields, out List<JobFault> faults)
    {
        faults = [];
        var job = $"{{ \"name\": \"j\", \"workflows\": [{{ \"name\": \"w\", {fields} }}] }}";
        return TestJob.Read(job, faults, "http://t:1")?.Workflows[0];
    }
}

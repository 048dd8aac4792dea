using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Pages;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios;

public sealed class SecretHeadersTests
{
    [Theory]
    [InlineData("X-Api-Key", "typed", true)]
    [InlineData("X-A", "${phrase}", true)]
    [InlineData("X-A", "${base64(wrapped)}", true)]
    [InlineData("X-A", "${item}", true)]
    [InlineData("X-A", "${md5(body())}", true)]
    [InlineData("X-A", "${users.password}", true)]
    [InlineData("X-A", "${found}", true)]
    [InlineData("X-A", "${users.city} ${vu} ${open}", false)]
    [InlineData("X-Author", "a keyword", false)]
    public void A_header_is_secret_by_its_name_or_by_the_sources_of_its_value(
        string name, string value, bool isSecret)
    {
        var job = TestJob.ReadValid($$"""
            { "name": "j", "data": { "users": "users.csv" },
              "variables": {
                "phrase": { "value": "hush", "secret": true }, "list": { "value": ["a"], "secret": true },
                "wrapped": "a ${phrase}", "open": "b" },
              "workflows": [{ "name": "w", "kind": "http", "vus": 1, "duration": "1s",
                "setup": [{ "url": "${TARGET}/", "extract": { "found": "$.a" } }],
                "steps": [{ "url": "${TARGET}/", "forEach": "${list}", "body": "${phrase}",
                  "headers": { "{{name}}": "{{value}}" } }] }] }
            """);
        var scenario = job.Workflows[0].Scenario!;

        var secret = SecretHeaders.List(scenario.Steps[^1].Request, new ScenarioProgram(scenario));

        Assert.Equal(isSecret ? [name] : [], secret);
    }
}

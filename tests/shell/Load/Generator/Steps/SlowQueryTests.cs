using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

public sealed class SlowQueryTests
{
    // Each would compute for hours, and find nothing.
    [Theory]
    [InlineData("xpath: '//o[//o[//o[//x]]]'", "<a>", "<o/>", "</a>")]
    [InlineData("css: 'x ~ p ~ p ~ p ~ p ~ p'", "<div>", "<p></p>", "</div>")]
    [InlineData("json: '$[?$[?$[?@ == 2]]]'", "[", "1,", "1]")]
    public void A_query_that_takes_too_long_fails_also_a_negated_check(
        string query, string start, string item, string end)
    {
        var body = start + string.Concat(Enumerable.Repeat(item, 5000)) + end;
        var job = new YamlJob(
            $"{{ url: @/a, check: {{ c: {{ {query}, not: true }} }} }}", Load: "vus: 1, iterations: 200");

        var stats = job.RunOn(new VirtualTarget(_ => ScriptedResponse.Status(200, body)));

        Assert.Equal($"check failed: c: {IResponseQueries.Overdue} 200", Loads.Errors(stats));
    }

    [Fact]
    public void A_default_does_not_hide_a_path_with_too_many_descents()
    {
        var body = new string('[', 200) + new string(']', 200);
        var job = new YamlJob("{ url: @/a, extract: { v: { json: '$..*..*..*..*..*..x', default: 1 } } }");

        var stats = job.RunOn(new VirtualTarget(_ => ScriptedResponse.Status(200, body)));

        Assert.Equal($"nothing found for v: {IResponseQueries.Overdue} 1", Loads.Errors(stats));
    }
}

using System.Text.Json.Nodes;
using CsCheck;
using Hyperscale.Det.Jobs.Scenarios;
using static Hyperscale.Det.Tests.Shell.Cli.JobFiles.Parts.JobDesk;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Parts;

public sealed class FlowTests : IDisposable
{
    private readonly JobDesk _desk = new();

    public void Dispose() => _desk.Dispose();

    [Fact]
    public void A_call_is_its_steps_with_its_values()
    {
        _desk.Write("p/order.json", """{"n": ${count}}""");
        _desk.Write("p/flows.yaml", """
            flows:
              open: [{ name: open, url: 'http://a.test/${page}?q=${upper(page)}', think: '${pause}' }]
              order:
              - { flow: open, with: { page: '${id}' } }
              - { url: 'http://a.test/${count}', bodyTemplate: order.json }
            """);

        var job = _desk.Compose(Start + """
            [
              { flow: open, with: { page: a&b, pause: 1s } },
              { flow: order, repeat: 2, with: { id: '${vu}', count: 3, pause: 2s } }] }
            include: p/flows.yaml
            """);

        AssertIs("""{ "page-1": "a&b", "count-1": 3 }""", job["variables"]);
        AssertIs(
            """
            [{ "name": "open", "url": "http://a.test/${page-1}?q=${upper(page-1)}", "think": "1s" },
             { "repeat": 2, "steps": [
               { "name": "open (2)", "url": "http://a.test/${vu}?q=${upper(vu)}", "think": "2s" },
               { "url": "http://a.test/3", "bodyTemplate": { "text": "{\"n\": ${count-1}}" } }] }]
            """,
            job["workflows"]![0]!["steps"]);
    }

    [Theory]
    [InlineData("{ flow: opne }", "job.yaml: $.workflows[0].steps[0].flow: is \"opne\", which is no flow",
        "mean open?")]
    [InlineData("{ flow: loop }", "job.yaml: $.flows.loop[0].flow: makes a cycle: loop -> loop",
        "(line 6; called in")]
    [InlineData("{ flow: open }", "job.yaml: $.flows.open[0].url: uses ${page}",
        "(line 5; called in job.yaml, line 3)")]
    [InlineData(
        "{ flow: open, with: { pgae: 1 } }", "job.yaml: $.workflows[0].steps[0].with.pgae: is not", "page?")]
    [InlineData("{ flow: open, with: { page: 1, next: 1 } }", "job.yaml", "a name that the flow extracts")]
    [InlineData("{ flow: signed, with: { user: b } }", "job.yaml", "does not reach the variable sign")]
    [InlineData("{ url: 'http://a.test/', with: { a: 1 } }", "job.yaml", "needs flow")]
    [InlineData("{ flow: open, think: 1s }", "job.yaml: $.workflows[0].steps[0].think", "not go with flow")]
    [InlineData("{ flow: renew, with: { page: '${next}' } }", "job.yaml", "extracts before it uses")]
    public void A_wrong_call_is_refused(string step, string start, string part)
    {
        var (_, messages) = _desk.Check(Start + $$"""
            [{{step}}] }
            flows:
              open: [{ url: 'http://a.test/${page}', extract: { next: $.n } }]
              loop: [{ flow: loop }]
              renew: [{ flow: open }, { url: 'http://a.test/${page}' }]
              signed: [{ url: 'http://a.test/${user}?${sign}' }]
            variables: { user: a, sign: '${md5(user)}' }
            """);

        Assert.StartsWith(start, Assert.Single(messages), StringComparison.Ordinal);
        Assert.Contains(part, messages[0], StringComparison.Ordinal);
    }

    [Fact]
    public void A_threshold_on_a_step_judges_each_call()
    {
        var job = _desk.Compose(Start + """
            [{ flow: find }, { flow: find }] }
            flows: { find: [{ name: search, url: 'http://a.test/' }] }
            thresholds: [{ condition: p95Ms < 9, step: search }]
            """);

        Assert.Equal(["search", "search (2)"], job["thresholds"]!.AsArray().Select(one => $"{one!["step"]}"));
    }

    [Fact]
    public void Calls_that_multiply_are_refused_before_they_are_written_out()
    {
        var flows = Enumerable.Range(0, 7).Select(level =>
            $"  f{level}: [{string.Join(", ", Enumerable.Repeat($"{{ flow: f{level + 1} }}", 100))}]\n");

        var (_, messages) = _desk.Check(
            $"{Start}[{{ flow: f0 }}] }}\nflows:\n{string.Concat(flows)}  f7: []");

        Assert.Contains("with its flows written out", Assert.Single(messages), StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_of_a_call_is_sent_as_a_variable_would_be() =>
        Gen.String[Gen.Char["ab1-_ &/\"\\'{}%é"], 1, 6].Where(value => value.Trim() == value).Sample(
            value =>
            {
                using var desk = new JobDesk();
                const string step = """
                    { name: s, url: 'http://a.test/${v}/x?q=${v}', headers: { X-V: '${v}' },
                        body: '{"a": ${v}, "b": "${hex(v)}"}' }
                    """;
                var written = JsonValue.Create(value).ToJsonString();

                Assert.Equal(
                    Describe(desk, $"[{step}] }}\nvariables: {{ v: {written} }}"),
                    Describe(
                        desk, $"[{{ flow: f, with: {{ v: {written} }} }}] }}\nflows: {{ f: [{step}] }}"));
            },
            iter: 100);

    // Only the texts that are marked as values get escapes.
    private static string Describe(JobDesk desk, string rest)
    {
        var scenario = desk.Check(Start + rest).File.CheckOrThrow(null).Workflows[0].Scenario!;
        var request = new ScenarioProgram(scenario).Steps[0].Request;
        var url = request.Url.Parts.Select(
            part => part.IsValue ? Uri.EscapeDataString(part.Text!) : part.Text);
        var body = request.Body!.Value.Parts.Select(part => $"{part.IsValue} {part.Text}");
        return string.Concat(url.Concat(body));
    }
}

using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Shell.Load.Generator.Queries;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Queries;

/// <summary>Null, empty lists, false and numbers in the rules of a step.</summary>
public sealed class EmptyValueTests
{
    private const string Body = """
        { "none": null, "word": "null", "no": false, "zero": 0, "empty": [ ], "price": 19.90, "code": "1.10",
          "list": [1, null, "\ud800", [2, 3]], "users": [{ "ban": null }, { "ban": "spam" }],
          "pair": { "a": 1.0, "b": [] } }
        """;

    [Theory]
    [InlineData("json: $.none, is: null", true)]
    [InlineData("json: $.word, is: null", false)]
    [InlineData("json: $.no, is: null", false)]
    [InlineData("json: $.empty, is: ~", false)]
    [InlineData("json: $.missing, is: null", false)]
    [InlineData("json: $.none, is: 'null'", false)]
    [InlineData("json: $.zero, is: null, not: true", true)]
    [InlineData("json: $.none, is: null, not: true", false)]
    [InlineData("json: $.missing, is: null, not: true", false)]
    [InlineData("json: '$.users[*].ban', is: null", true)]
    [InlineData("json: '$.users[*].ban', is: null, match: all", false)]
    [InlineData("json: '$.users[*].ban', match: all", false)]
    [InlineData("json: '$.users[*].ban', is: spam, match: all", false)]
    [InlineData("json: '$.pair.*', match: all", true)]
    [InlineData("json: '$.users[*].ban', is: null, match: last", false)]
    [InlineData("json: '$.users[*].ban', is: null, count: 1", true)]
    [InlineData("json: $.empty, count: { atLeast: 1 }", false)]
    [InlineData("json: $.empty, count: 0", true)]
    [InlineData("json: $.list, count: 4", true)]
    [InlineData("json: $.list, is: 1, count: 1", true)]
    [InlineData("json: $.list, is: null, count: 1", true)]
    [InlineData("json: $.list, contains: l, count: 0", true)]
    [InlineData("json: $.pair, count: 1", true)]
    [InlineData("json: $.none, count: 0", true)]
    [InlineData("json: $.price, is: 19.9", true)]
    [InlineData("json: '$..price', is: 1.99e1", true)]
    [InlineData("json: $.zero, is: 0.0", true)]
    [InlineData("json: $.zero, is: false", false)]
    [InlineData("json: $.zero, is: ''", false)]
    [InlineData("json: $.code, is: 1.1", false)]
    [InlineData("json: $.empty, is: '[]'", true)]
    [InlineData("""json: $.pair, is: '{"b":[],"a":1}'""", true)]
    public void A_check_means_what_a_tester_means(string check, bool holds) =>
        Assert.Equal(holds, OneStep.Judge(OneStep.Scenario($"check: {{ a: {{ {check} }} }}"), Body)[0].Holds);

    [Theory]
    [InlineData("json: $.zero, is: null", "null", "\"0\"")]
    [InlineData("json: $.none, is: null, not: true", "not null", "null")]
    [InlineData("json: $.empty, count: { atLeast: 1 }", "a count of at least 1", "nothing found")]
    public void A_check_that_fails_says_what_it_wanted(string check, string expected, string actual)
    {
        var rule = OneStep.Judge(OneStep.Scenario($"check: {{ a: {{ {check} }} }}"), Body)[0];

        Assert.Equal((expected, actual), (rule.Expected, rule.Actual));
    }

    [Fact]
    public void A_default_of_null_is_an_empty_value()
    {
        var scenario = OneStep.Scenario("extract: { a: { json: $.none, default: null } }");

        var rule = OneStep.Judge(scenario, Body)[0];

        Assert.Equal((true, ""), (rule.Holds, rule.Actual));
    }

    [Fact]
    public void A_stream_ends_with_a_null_and_an_extract_looks_past_one()
    {
        var scenario = OneStep.Scenario(
            "stream: { format: lines, until: { json: $.next, is: null } }, extract: { a: $.next }");
        var run = new Iteration(new ScenarioProgram(scenario), new ResponseParts(new ResponseQueries()));
        Assert.True(run.Begin(default, (_, _) => []) && run.MoveNext());
        string[] lines = ["{}", """{"next":null}""", """{"next":7}"""];
        var body = Encoding.UTF8.GetBytes(string.Join('\n', lines));
        var events = new StreamEvents(StreamFormat.Lines, body, lines.Length);

        Assert.Equal(
            [false, true, false],
            lines.Select(
                line => run.IsAwaited(ResponseView.OfEvent("message", Encoding.UTF8.GetBytes(line)))));
        Assert.Null(run.Take(new ResponseView(200, default, default, default) { Events = events }).Error);
        Assert.Contains("7", run.Values);
    }

    [Theory]
    [InlineData("check: { a: { header: A, is: null } }", "check.a.is", "only JSON has null")]
    [InlineData("check: { a: { json: $.a, is: null, above: 1 } }", "check.a.is", "a check of its own")]
    [InlineData("check: { a: { json: $.a, contains: null } }", "check.a.contains", "counts as left out")]
    [InlineData("check: { a: { json: $.a, below: null } }", "check.a.below", "counts as left out")]
    [InlineData("check: { a: { json: $.a, count: null } }", "check.a.count", "counts as left out")]
    [InlineData("check: { a: { json: $.a, contains: '' } }", "check.a", "is always found")]
    [InlineData("check: { a: { text: '' } }", "check.a", "is always found")]
    [InlineData("check: { a: { json: $.a, above: 1, match: all } }", "check.a.match", "write $.a[*]")]
    [InlineData("extract: { a: { json: $.a, match: random } }", "extract.a.match", "write $.a[*]")]
    [InlineData("stream: { until: null }", "stream.until", "counts as left out")]
    [InlineData("method: PUT, body: null", "body", "in quotes")]
    [InlineData("body: 'a=${two}'", "", "without a Content-Type")]
    [InlineData("bodyFile: a.json", "", "without a Content-Type")]
    [InlineData("body: é, headers: { content-type: 'text/plain; charset=latin1' }", "", "in UTF-8")]
    public void What_cannot_mean_what_it_seems_gets_a_note(string rules, string place, string reason)
    {
        var notes = new List<JobNote>();

        Assert.NotNull(OneStep.Read(rules, [], notes));
        var note = Assert.Single(notes, note => note.Path == $"$.workflows[0].steps[0].{place}".Trim('.'));
        Assert.Contains(reason, note.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_list_of_statuses_is_refused() =>
        Assert.Null(OneStep.Read("check: { a: { status: [] } }", []));
}

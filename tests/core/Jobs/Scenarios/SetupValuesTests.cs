using System.Text;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios;

public sealed class SetupValuesTests
{
    private static ReadOnlySpan<byte> Scenario => """
        { "variables": { "mine": { "counter": 0 }, "each": { "counter": 0 }, "old": "none" },
          "setup": [{ "url": "http://h/${mine}", "extract": { "token": { "regex": ".+" } } }],
          "steps": [{ "url": "http://h/${mine}/${each}/${token}/${old}",
                      "extract": { "token": { "regex": ".+" }, "old": { "regex": ".+" } } }] }
        """u8;

    private readonly Iteration _run =
        new(new ScenarioProgram(ScenarioText.Read(Scenario, out _)!), new ResponseParts());

    [Fact]
    public void Only_the_values_that_the_setup_names_last_from_run_to_run()
    {
        _run.BeginSetup(IterationNumber.OfSetup(user: 7, ofUser: 0), (_, _) => []);
        Assert.Equal("http://h/7", OnlyStep(response: "first"));

        _run.Begin(new IterationNumber(7, 0, 20), (_, _) => []);
        Assert.Equal("http://h/7/20/first/none", OnlyStep(response: "renewed"));

        _run.Begin(new IterationNumber(7, 1, 21), (_, _) => []);
        Assert.Equal("http://h/7/21/renewed/none", OnlyStep(response: "last"));
    }

    [Theory]
    [InlineData("{ 'headers': { 'A': '${id}' } }", "", 4)]
    [InlineData("{ 'headers': { 'A': '${number}' } }", "", 4)]
    [InlineData("{ 'headers': { 'A': '${counter}' } }", "", 4)]
    [InlineData("{ 'headers': { 'A': '${rows.x}' } }", "", 4)]
    [InlineData("{ 'headers': { 'A': '${id}' } }", ", 'body': '${id}'", 1)]
    [InlineData("{ 'headers': { 'A': '${id}', 'B': '${number}' } }", ", 'headers': { 'A': '${id}' }", 1)]
    [InlineData("{ 'headers': { 'Authorization': '${rows.x}' } }", "", 1)]
    [InlineData("{ 'headers': { 'A': '${rows.x}' }, 'auth': { 'bearer': '${rows.y}' } }", "", 1)]
    public void A_value_in_a_shared_header_is_new_in_each_run_unless_a_setup_step_names_it(
        string shared, string login, int different)
    {
        var run = new Iteration(new ScenarioProgram(Sharing(shared, login)), new ResponseParts());
        List<string> sent = [Header(run.BeginSetup(IterationNumber.OfSetup(user: 7, ofUser: 0), Row))];

        for (var i = 0; i < 3; i++) sent.Add(Header(run.Begin(new IterationNumber(7, i, 20 + i), Row)));

        Assert.DoesNotContain("", sent);
        Assert.Equal(different, sent.Distinct().Count());

        string Header(bool hasBegun)
        {
            Assert.True(hasBegun && run.MoveNext());
            return run.Current.Request.Headers.Single(header => header.Name[0] == 'A').Value.Fill(run.Values);
        }

        static TypedValue[] Row(int table, IterationNumber number) => [$"{number.OfAll}", "y"];
    }

    // As a worker gets it.
    private static ScenarioSpec Sharing(string shared, string login)
    {
        var written = ScenarioText.Read(Encoding.UTF8.GetBytes($$"""
            { 'variables': { 'id': { 'uuid': true }, 'number': { 'random': [1, 1000000000] },
                             'counter': { 'counter': 1 } },
              'data': { 'rows': 'rows.csv' }, 'http': {{shared}},
              'setup': [{ 'url': 'http://h/'{{login}} }], 'steps': [{ 'url': 'http://h/' }] }
            """.Replace('\'', '"')), out var fault);
        Assert.True(written is not null, fault);
        return ScenarioText.Read(ScenarioText.Of(written), out _)!;
    }

    private string OnlyStep(string response)
    {
        Assert.True(_run.MoveNext());
        var url = _run.Current.Request.Url.Fill(_run.Values);
        _run.Take(new ResponseView(200, default, Encoding.UTF8.GetBytes(response), Duration.Zero));
        Assert.False(_run.MoveNext());
        return url;
    }
}

using System.Text;
using Hyperscale.Det.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.Tests.Core.Scenarios;

public sealed class SetupValuesTests
{
    private static ReadOnlySpan<byte> Scenario => """
        { "variables": { "mine": { "counter": 0 }, "each": { "counter": 0 }, "old": "none" },
          "setup": [{ "url": "http://h/${mine}", "extract": { "token": { "regex": ".+" } } }],
          "steps": [{ "url": "http://h/${mine}/${each}/${token}/${old}",
                      "extract": { "token": { "regex": ".+" }, "old": { "regex": ".+" } } }] }
        """u8;

    private readonly ScenarioRun _run =
        new(new ScenarioProgram(ScenarioText.Read(Scenario, out _)!), new AnswerParts());

    [Fact]
    public void Only_the_values_that_the_setup_names_last_from_run_to_run()
    {
        _run.BeginSetup(RunNumber.OfSetup(user: 7, ofUser: 0), (_, _) => []);
        Assert.Equal("http://h/7", OnlyStep(answer: "first"));

        _run.Begin(new RunNumber(7, 0, 20), (_, _) => []);
        Assert.Equal("http://h/7/20/first/none", OnlyStep(answer: "renewed"));

        _run.Begin(new RunNumber(7, 1, 21), (_, _) => []);
        Assert.Equal("http://h/7/21/renewed/none", OnlyStep(answer: "last"));
    }

    private string OnlyStep(string answer)
    {
        Assert.True(_run.MoveNext());
        var url = _run.Current.Request.Url.Fill(_run.Values);
        _run.Take(new AnswerView(200, default, Encoding.UTF8.GetBytes(answer), Duration.Zero));
        Assert.False(_run.MoveNext());
        return url;
    }
}

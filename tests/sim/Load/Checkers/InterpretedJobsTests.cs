using Hyperscale.Det.Sim.Load.Checkers;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Tests.Sim.Load.Checkers;

/// <summary>The generator runs one job, and the checkers read another. So it seems to have a bug.</summary>
public sealed class InterpretedJobsTests
{
    private const string Job = """
        {
          "name": "shop", "seed": 1,
          "variables": {
            "note": "a&b", "id": { "uuid": true }, "serial": { "counter": 1 },
            "key": { "random": [0, 2000000000] }, "phrase": { "value": "hush12345678", "secret": true }
          },
          "workflows": [{
            "name": "w1", "kind": "http", "vus": 2, "duration": "2s",
            "http": { "headers": { "X-User": "${vu}", "X-Run": "${run}" } },
            "setup": [{ "name": "in", "url": "${TARGET}/login", "headers": { "X-Step": "w1/in" } }],
            "setupAgain": { "after": "1s" },
            "steps": [
              {
                "name": "order", "url": "${TARGET}/echo/${id}?n=${serial}&k=${key}", "think": "100ms",
                "headers": {
                  "X-Step": "w1/order", "X-Value-id": "${id}", "X-Value-serial": "${serial}",
                  "X-Value-key": "${key}"
                },
                "form": { "note": "${note}" }, "check": { "posted": { "json": "$.method", "is": "POST" } }
              },
              {
                "name": "look", "url": "${TARGET}/nowhere/${phrase}", "headers": { "X-Step": "w1/look" },
                "if": "${run} % 2 == 0", "repeat": 1
              }
            ]
          }]
        }
        """;

    private static readonly LoadOutcome Outcome = Run(Job);

    [Fact]
    public void A_job_explains_its_own_log()
    {
        var requests = new RequestsChecker();

        Assert.Null(requests.Check(Outcome));
        Assert.Null(new ValuesChecker().Check(Outcome));
        Assert.Equal(Outcome.Log.Count, requests.Judged);
    }

    [Theory]
    [InlineData("\"100ms\"", "\"110ms\"", "before its wait was over")]
    [InlineData("\"100ms\"", "\"90ms\"", "after its wait was over")]
    [InlineData("% 2 == 0", "% 2 == 1", "step 'look' is missing")]
    [InlineData("% 2 == 0", "% 4 == 0", "no such step left")]
    [InlineData("\"POST\"", "\"PUT\"", "follows the failed step 'order'")]
    [InlineData("\"repeat\": 1", "\"repeat\": 1, \"expect\": [404]", "without an error")]
    [InlineData("\"repeat\": 1", "\"repeat\": 1, \"method\": \"PUT\"", "the method")]
    [InlineData("\"1s\"", "\"1500ms\"", "was not due")]
    [InlineData("\"1s\"", "\"500ms\"", "older than 500ms")]
    public void Requests_that_the_job_does_not_explain_are_found(string old, string changed, string fault) =>
        Assert.Contains(fault, new RequestsChecker().Check(ReadAs(old, changed)), StringComparison.Ordinal);

    [Theory]
    [InlineData("a&b", "a%26b", "the form must mean")]
    [InlineData("\"counter\": 1", "\"counter\": 0", "in order")]
    [InlineData("[0, 2000000000]", "[0, 20]", "key cannot be")]
    [InlineData("\"1s\" }", "\"1s\" }, \"firstRun\": 3", "in order")]
    public void Values_that_the_job_does_not_explain_are_found(string old, string changed, string fault) =>
        Assert.Contains(fault, new ValuesChecker().Check(ReadAs(old, changed)), StringComparison.Ordinal);

    [Fact]
    public void A_secret_in_a_sample_of_a_failure_is_found()
    {
        var open = Run(Job.Replace("""{ "value": "hush12345678", "secret": true }""", "\"hush12345678\""));

        Assert.Equal(
            "the report shows the secret phrase", new ValuesChecker().Check(open with { Job = Outcome.Job }));
    }

    [Fact]
    public void Jobs_with_one_seed_repeat_values_unless_the_later_one_skips_the_runs_of_the_first()
    {
        var later = Run(Job.Replace("\"vus\": 2", "\"vus\": 2, \"firstRun\": 1000"));

        Assert.Contains("must be unique", ValuesChecker.RepeatsAmong([Outcome, Run(Job)]));
        Assert.Null(ValuesChecker.RepeatsAmong([Outcome, later]));
    }

    private static LoadOutcome Run(string job) =>
        LoadWorld.Run(LoadPlan.Calm(1, new LoadJob(job, new Dictionary<string, string>())));

    private static LoadOutcome ReadAs(string old, string changed) =>
        Outcome with { Job = Outcome.Job with { Text = Job.Replace(old, changed) } };
}

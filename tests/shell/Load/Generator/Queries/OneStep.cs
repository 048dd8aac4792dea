using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Load.Generator.Queries;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Queries;

/// <summary>Jobs of one step, whose rules judge a response without any request.</summary>
internal static class OneStep
{
    /// <param name="rules">Fields of the step, in YAML.</param>
    public static JobSpec? Read(string rules, List<JobFault> faults, List<JobNote>? notes = null)
    {
        var job = JobText.Of("job.yaml", Encoding.UTF8.GetBytes($$"""
            name: a
            variables: { two: 2, odd: "it's \\ \"odd\"\n", drawn: { oneOf: ["1] || [2"] } }
            workflows:
              - { name: a, kind: http, duration: 1s, vus: 1, steps: [{ url: "http://a.test/", {{rules}} }] }
            """));
        Assert.Null(job.Fault);
        return JobSpecReader.Read(job.Json, null, faults, notes ?? [], [], null, new ResponseQueries());
    }

    /// <summary>As a worker gets it.</summary>
    public static ScenarioSpec Scenario(string rules)
    {
        var faults = new List<JobFault>();
        var job = Read(rules, faults);
        Assert.Empty(faults);
        var scenario = ScenarioText.Read(ScenarioText.Of(job!.Workflows[0].Scenario!), out var fault);
        Assert.True(scenario is not null, fault);
        return scenario;
    }

    public static IReadOnlyList<RuleOutcome> Judge(
        ScenarioSpec scenario, string body, long number = 0, IResponseQueries? queries = null,
        string? type = null)
    {
        var parts = new ResponseParts(queries ?? new ResponseQueries());
        var run = new Iteration(new ScenarioProgram(scenario), parts);
        Assert.True(run.Begin(new IterationNumber(0, 0, number), (_, _) => []) && run.MoveNext());
        var headers = Encoding.UTF8.GetBytes(type is null ? "Link: a\nLink: b\n" : $"Content-Type: {type}\n");
        var response = new ResponseView(200, headers, Encoding.UTF8.GetBytes(body), default);
        var verdict = run.Take(response);
        var rules = run.Explain(response, verdict);
        Assert.Equal(verdict.Error is null, rules.All(rule => rule.Holds));
        return rules;
    }
}

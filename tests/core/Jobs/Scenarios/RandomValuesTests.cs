using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios;

/// <summary>Each theory runs for each thing that chance decides, in a job that has no other one.</summary>
public sealed class RandomValuesTests
{
    public static TheoryData<string> Steps =>
    [
        """{ "url": "http://h/${number}" }""",
        """{ "url": "http://h/${word}" }""",
        """{ "url": "http://h/${id}" }""",
        """{ "url": "http://h/${rows.x}" }""",
        """{ "url": "http://h/", "think": ["1s", "9s"] }""",
        """{ "url": "http://h/", "extract": { "a": { "regex": ".", "match": "random" } } }""",
        """
        { "choose": [{ "weight": 1, "steps": [{ "url": "http://h/a" }] },
                     { "weight": 1, "steps": [{ "url": "http://h/b" }] }] }
        """,
    ];

    [Theory]
    [MemberData(nameof(Steps))]
    public void Without_a_seed_each_job_draws_other_values(string step)
    {
        var workflow = Job(step, "").Workflows[0];

        Assert.NotEqual(Drawn(workflow, fresh: 1), Drawn(workflow, fresh: 2));
    }

    [Theory]
    [MemberData(nameof(Steps))]
    public void With_a_seed_a_job_repeats_itself(string step)
    {
        foreach (var seed in (string[])[""" "seed": 1, """, """ "seed": 2, """])
        {
            var workflow = Job(step, seed).Workflows[1];

            Assert.Equal(Drawn(workflow, index: 1, fresh: 1), Drawn(workflow, index: 1, fresh: 2));
        }
    }

    [Theory]
    [MemberData(nameof(Steps))]
    public void With_a_seed_each_workflow_and_each_attempt_draws_other_values(string step)
    {
        var job = Job(step, """ "seed": 5, """);

        Assert.Distinct(
        [
            Drawn(job.Workflows[0]), Drawn(job.Workflows[1], index: 1), Drawn(job.Before!), Drawn(job.After!),
            Drawn(job.Workflows[0], attempt: 2), Drawn(job.Workflows[0], epoch: 2),
        ]);
    }

    [Fact]
    public void A_user_that_repeats_its_setup_keeps_its_values_and_thinks_anew()
    {
        var scenario = ScenarioText.Read("""
            { "variables": { "id": { "uuid": true } },
              "setup": [{ "url": "http://h/${id}", "think": ["1s", "9s"] }],
              "steps": [{ "url": "http://h/" }] }
            """u8, out _)!;
        var run = new Iteration(new ScenarioProgram(scenario), new ResponseParts());

        var setups = Enumerable.Range(0, 3).Select(_ =>
        {
            Assert.True(run.BeginSetup(IterationNumber.OfSetup(4, 0), (_, _) => []) && run.MoveNext());
            return (Url: run.Current.Request.Url.Fill(run.Values), Think: run.Think());
        }).ToList();

        Assert.Single(setups.DistinctBy(setup => setup.Url));
        Assert.Distinct(setups.Select(setup => setup.Think));
    }

    private static JobSpec Job(string step, string seed)
    {
        var faults = new List<JobFault>();
        var load = $$""" "kind": "http", "duration": "1s", "vus": 1, "steps": [{{step}}] """;
        var job = JobSpecReader.Read(Encoding.UTF8.GetBytes($$"""
            { "name": "job", {{seed}} "data": { "rows": { "file": "rows.csv", "pick": "random" } },
              "variables": { "number": { "random": [1, 9] }, "word": { "oneOf": ["a", "b"] },
                             "id": { "uuid": true } },
              "before": [{{step}}], "after": [{{step}}],
              "workflows": [{ "name": "first", {{load}} }, { "name": "before", {{load}} }] }
            """), null, faults);
        Assert.Empty(faults);
        var writer = new FieldWriter();
        JobFields.Write(writer, job!);
        var reader = new FieldReader(writer.ToArray());
        return JobFields.ReadJobSpec(ref reader)!;
    }

    // All that 64 runs draw.
    private static string Drawn(
        WorkflowSpec workflow, int index = 0, int epoch = 1, int attempt = 1, ulong fresh = 0)
    {
        var salt = SharedValues.Salt(workflow, index, epoch, attempt, fresh);
        var program = new ScenarioProgram(workflow.Scenario!, null, salt);
        var run = new Iteration(program, new ResponseParts());
        return string.Concat(Enumerable.Range(0, 64).Select(number =>
        {
            Assert.True(run.Begin(new IterationNumber(0, 0, number), RowOf) && run.MoveNext());
            run.Take(new ResponseView(200, default, "abc"u8, default));
            return $"{run.Index} {string.Join(' ', run.Values)} {run.Think()};";
        }));

        IReadOnlyList<TypedValue> RowOf(int table, IterationNumber number) =>
            [$"{RowDraw.RowOf(program.Tables[table].Data, program.Seed, number.OfAll, 9)}"];
    }
}

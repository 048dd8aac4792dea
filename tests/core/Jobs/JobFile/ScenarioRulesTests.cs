using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

/// <summary>What the reader tells about scenarios, and what other nodes get of them.</summary>
public sealed class ScenarioRulesTests
{
    private const string Id = """ "variables": { "id": { "uuid": true } }, """;
    private const string UsesId = """ "steps": [{ "url": "http://h/${id}" }] """;

    [Theory]
    [InlineData(""" "steps": [{ "url": "http://h/", "form": { "${vu}": "a" } }] """, "${vu} in its name")]
    [InlineData(""" "steps": [{ "url": "http://h/", "name": "a ${vu}" }] """, "name: keeps ${vu}")]
    [InlineData(""" "steps": [{ "url": "http://h/", "check": { "a": { "status": 200, "soft": true } } }] """,
        "still ends the iteration")]
    [InlineData(""" "steps": [{ "url": "http://h/", "if": "${vu} == 1 or 2" }] """, "takes \"1 or 2\" as")]
    [InlineData(""" "steps": [{ "url": "http://h/", "if": "${vu}+1 == 2" }] """, "takes \"${vu}+1\" as")]
    [InlineData(""" "steps": [{ "url": "http://h/", "if": "${run} < 2" }] """, "first iteration only")]
    [InlineData(""" "steps": [{ "url": "http://h/", "if": "${vu}.length != 0" }] """, "as one string")]
    [InlineData(""" "steps": [{ "url": "http://h/", "body": "a {{token}}" }] """, "keeps {{token}}")]
    [InlineData(""" "http": { "url": "http://h/", "headers": { "Content-Type": "a/b" }, "form": {} } """,
        "sends a form with the Content-Type \"a/b\"")]
    public void What_is_accepted_and_may_not_work_as_meant_gets_a_note(string requests, string note)
    {
        Read(requests, notes: out var notes);

        Assert.Contains(note, Assert.Single(notes), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(""" "http": { "method": "PUT", "url": "${TARGET}/", "body": "${TARGET} $${" } """)]
    [InlineData(""" "steps": [{ "url": "${TARGET}/${vu}", "body": "$${a}", "if": "${vu} != 'a b'" }] """)]
    public void Placeholders_that_are_replaced_get_no_note(string requests)
    {
        Read(requests, notes: out var notes);

        Assert.Empty(notes);
    }

    [Fact]
    public void A_variable_that_nothing_uses_gets_a_note()
    {
        Read(""" "steps": [{ "url": "http://h/" }] """, out var notes, Id);

        Assert.Equal(["$.variables.id: has no effect: no request of kind http uses ${id}"], notes);
    }

    [Fact]
    public void The_credentials_of_a_step_replace_the_shared_header()
    {
        var spec = Read("""
            "http": { "headers": { "authorization": "a" } },
            "steps": [{ "url": "http://h/", "auth": { "bearer": "b" } }]
            """, out _);

        Assert.Empty(spec.Workflows[0].Scenario!.Steps[0].Request.Headers);
    }

    [Fact]
    public void A_form_keeps_its_own_type_beside_a_shared_one()
    {
        var steps = Read("""
            "http": { "headers": { "Content-Type": "application/vnd.api+json" } },
            "steps": [{ "url": "http://h/", "form": { "a": "b" } }, { "url": "http://h/", "body": [1] }]
            """, out _).Workflows[0].Scenario!.Steps;

        Assert.Equal([0, 1], steps.Select(step => step.Request.Headers.Count));
    }

    [Fact]
    public void Workflows_share_a_file_that_has_two_names()
    {
        const string Data = """
            "data": { "a": { "file": "f.csv", "pick": "unique" },
                      "b": { "file": "f.csv", "pick": "unique" } },
            """;
        var first = Read(""" "steps": [{ "url": "http://h/${a.x}" }] """, out _, Data);
        var second = Read(""" "steps": [{ "url": "http://h/${b.x}" }] """, out _, Data);
        var spec = first with { Workflows = [first.Workflows[0], second.Workflows[0]] };

        Assert.Equal([new("b", 1, 1, 2)], SharedValues.WorkflowOf(spec, 1).Lanes);
    }

    [Fact]
    public void A_data_file_that_nothing_uses_need_not_come_with_the_job()
    {
        var spec = Read(""" "steps": [{ "url": "http://h/" }] """, out _, """ "data": { "a": "a.csv" }, """);

        Assert.Empty(JobFileUse.Unlisted([new("a.csv", "$.data.a")], spec));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData(""" "seed": 1, """, true)]
    [InlineData(""" "seed": 2, """, true)]
    public void Only_a_seed_in_the_file_repeats_uuids(string seed, bool repeats)
    {
        var spec = Read(UsesId, out _, Id + seed);
        var written = JobSpecReader.Read(BlockWriter.ToJson(spec), null, [])!;

        Assert.All(
            [spec.Workflows[0], Decoded(Encoded(spec.Workflows[0])), written.Workflows[0]],
            workflow => Assert.Equal(repeats ? 0UL : 7, SharedValues.Salt(workflow, 0, 1, 1, fresh: 7)));
    }

    [Fact]
    public void Workflows_share_a_counter_by_their_load()
    {
        var one = Read(UsesId, out _, """ "variables": { "id": { "counter": 1 } }, """);
        var workflow = one.Workflows[0];
        var spec = one with { Workflows = [workflow with { Vus = 40 }, workflow with { Vus = 20 }] };

        Assert.Empty(SharedValues.WorkflowOf(one, 0).Lanes);
        Assert.Equal([new("id", 0, 2, 3)], Decoded(Encoded(SharedValues.WorkflowOf(spec, 0))).Lanes);
        Assert.Equal([new("id", 2, 1, 3)], SharedValues.WorkflowOf(spec, 1).Lanes);
    }

    [Fact]
    public void A_stored_scenario_opens_although_today_it_would_be_refused() =>
        Assert.NotNull(ScenarioText.Read(
            """
            { "variables": { "a": "b\n" },
              "steps": [{ "url": "http://h/", "headers": { "A": "${a}" }, "if": "${vu} % 0 == x" }] }
            """u8,
            out _));

    private static JobSpec Read(string requests, out List<string> notes, string values = "")
    {
        var (faults, found) = (new List<JobFault>(), new List<JobNote>());
        var job = $$"""
            { "name": "job", {{values}}
              "workflows": [{ "name": "main", "kind": "http", "duration": "1s", "vus": 1, {{requests}} }] }
            """;
        var file = Encoding.UTF8.GetBytes(job);
        var target = JobSpecReader.NeedsTarget(file) ? "http://h" : null;
        var spec = JobSpecReader.Read(file, target, faults, found);
        Assert.Empty(faults);
        notes = [.. found.Select(note => $"{note.Path}: {note.Message}")];
        return spec!;
    }

    private static byte[] Encoded(WorkflowSpec workflow)
    {
        var writer = new FieldWriter();
        WorkflowSpecFields.Write(writer, workflow);
        return writer.ToArray();
    }

    private static WorkflowSpec Decoded(byte[] bytes)
    {
        var reader = new FieldReader(bytes);
        return WorkflowSpecFields.Read(ref reader)!;
    }
}

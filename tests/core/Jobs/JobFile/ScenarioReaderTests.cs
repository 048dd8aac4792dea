using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

/// <summary>Jobs whose users go through steps.</summary>
public sealed class ScenarioReaderTests
{
    private const string Shop = """
        {
          "name": "shop",
          "datacenters": { "count": 2 },
          "variables": { "tenant": "acme", "amount": { "random": [1, 9] }, "unused": 1 },
          "data": { "accounts": { "file": "./accounts.csv", "pick": "Unique" } },
          "workflows": [{
            "name": "buy", "kind": "http", "workers": 2,
            "stages": [
              { "duration": "10s", "vus": 20 }, { "duration": "0", "vus": 5 }, { "duration": "5s", "vus": 5 }
            ],
            "http": { "headers": { "X-Tenant": "${tenant}" }, "timeout": "3s" },
            "steps": [
              {
                "name": "log in", "url": "${TARGET}/login", "form": { "user": "${accounts.user name}" },
                "extract": { "token": "$.token", "shard": { "header": "X-Shard" } },
                "check": { "ok": { "status": 200 }, "greets": { "json": "$.say", "contains": "hi" } },
                "think": ["1s", "2s"]
              },
              {
                "url": "${TARGET}/pay?x=1", "body": { "amount": "${amount}", "a": [1, "ü"] },
                "auth": { "bearer": "${token}" }, "headers": { "x-tenant": "other" },
                "if": "${shard} != 'b'", "repeat": 3
              }
            ]
          }]
        }
        """;

    [Fact]
    public void Steps_are_read_with_what_they_share()
    {
        var workflow = Read(Shop).Workflows[0];
        var scenario = workflow.Scenario!;

        Assert.Equal(["log in", "POST /pay"], scenario.Steps.Select(step => step.Name));
        Assert.Equal(["tenant", "amount"], scenario.Variables.Select(variable => variable.Name));
        Assert.Equal(new DataSpec("accounts", "accounts.csv", RowPick.Unique), Assert.Single(scenario.Data));
        Assert.Equal(["accounts.csv"], scenario.Files);
        var (login, pay) = (scenario.Steps[0].Request, scenario.Steps[1].Request);
        Assert.Equal(["X-Tenant"], login.Headers.Select(header => header.Name));
        Assert.Equal("other", Assert.Single(pay.Headers).Value.Written);
        Assert.Equal("""{"amount":"${amount}","a":[1,"ü"]}""", ((RequestBody.Text)pay.Body!).Value.Written);
        Assert.Equal(Duration.FromSeconds(3), pay.Timeout);
        Assert.Equal("http://shop.test/login", workflow.Http!.Url);
    }

    [Fact]
    public void A_header_of_a_step_replaces_the_shared_authentication()
    {
        var spec = ScenarioText.Read("""
            { "http": { "auth": { "bearer": "t" } },
              "steps": [{ "url": "http://h/a" },
                        { "url": "http://h/b", "headers": { "authorization": "own" } }] }
            """u8, out var fault);

        Assert.True(spec is not null, fault);
        Assert.Equal([true, false], spec.Steps.Select(step => step.Request.Auth is not null));
    }

    [Fact]
    public void Each_worker_needs_a_user_of_a_rate()
    {
        var fault = Assert.Single(TestJob.FaultsOf("""
            { "name": "a", "workflows": [{ "name": "w", "kind": "http", "duration": "1s",
              "rate": 5, "maxVus": 2, "workers": 3, "http": { "url": "http://h/" } }] }
            """));

        Assert.Equal("is more than maxVus, which is 2", fault.Message);
    }

    [Theory]
    [InlineData("http://h:80${x}", true)]
    [InlineData("http://${x}:80/a", true)]
    [InlineData("http://h:${x}/a", true)]
    [InlineData("http://h/${odd}?a=${odd}", true)]
    [InlineData("${base}/${x}", true)]
    [InlineData("http://h/a b/${x}", false)]
    [InlineData("h/${x}", false)]
    [InlineData("http://${odd}/", false)]
    public void Values_can_stand_anywhere_in_a_URL(string url, bool isValid)
    {
        var job = $$"""
            { "name": "j", "variables": { "x": { "counter": 1 }, "odd": "a\"b", "base": "http://h/" },
              "workflows": [
                { "name": "w", "kind": "http", "vus": 1, "duration": 1, "steps": [{ "url": "{{url}}" }] }] }
            """;

        Assert.Equal(isValid, TestJob.Read(job, []) is not null);
    }

    [Fact]
    public void A_stored_scenario_that_breaks_rules_is_read_whole()
    {
        var step = """
            {"name":"twice","method":"GET","url":"no url","auth":{"basic":"no colon"},"expect":[200,200],
            "timeout":"1s","extract":{"vu":{"regex":"(?=a)"}}}
            """.ReplaceLineEndings("");
        var stored = Encoding.UTF8.GetBytes($$"""{"seed":1,"steps":[{{step}},{{step}}]}""");

        Assert.Equal(stored, ScenarioText.Of(ScenarioText.Read(stored, out _)!));
    }

    [Theory]
    [InlineData("'unknown': 1")]
    [InlineData("'repeat': 1001")]
    [InlineData("'bodyFile': '../key.pem'")]
    [InlineData("'headers': { 'A': 'b\\r\\nC: d' }")]
    public void What_no_release_has_accepted_is_no_stored_scenario(string field) => Assert.Null(
        ScenarioText.Read(
            Encoding.UTF8.GetBytes($"{{ 'steps': [{{ 'url': 'http://h/', {field} }}] }}".Replace('\'', '"')),
            out _));

    [Fact]
    public void Workers_and_stages_make_parts_with_the_same_curve()
    {
        var workflows = Read(Shop).Workflows;

        Assert.Equal([new WorkflowPart(0, 2), new WorkflowPart(1, 2)], workflows.Select(w => w.Part));
        Assert.All(workflows, workflow => Assert.Equal(20, workflow.Vus));
        Assert.All(workflows, workflow => Assert.Equal(Duration.FromSeconds(15), workflow.Duration));
    }

    [Fact]
    public void A_job_comes_back_from_its_canonical_text_and_from_the_wire()
    {
        var job = Read(Shop);
        var text = BlockWriter.ToJson(job);
        var writer = new FieldWriter();
        JobFields.Write(writer, job);
        var reader = new FieldReader(writer.Written);

        Assert.Equal(text, BlockWriter.ToJson(Read(Encoding.UTF8.GetString(text))));
        var received = JobFields.ReadJobSpec(ref reader);
        Assert.Null(reader.Fault);
        Assert.Equal(text, BlockWriter.ToJson(received!));
    }

    [Theory]
    [InlineData("${amount}", "${amuont}", "$.workflows[0].steps[1].body", "did you mean amount?")]
    [InlineData("${TARGET}/pay", "${target}/pay", "$.workflows[0].steps[1].url", "did you mean TARGET?")]
    [InlineData("${token}", "${later}", "$.workflows[0].steps[1].auth.bearer", "which has no value here")]
    [InlineData("${accounts.user name}", "${accounts}", "$.workflows[0].steps[0].form.user", "name a column")]
    [InlineData("$.token", "token", "$.workflows[0].steps[0].extract.token", "use a JSON path")]
    [InlineData("./accounts.csv", "../accounts.csv", "$.data.accounts.file", "in the folder of the job file")]
    [InlineData("\"acme\"", "\"${tenant}\"", "$.variables.tenant", "itself")]
    [InlineData("\"ok\": { \"status\": 200 }", "\"status\": 200",
        "$.workflows[0].steps[0].check.status", "belongs to a check with a name")]
    [InlineData("[\"1s\", \"2s\"]", "\"1s-2s\"", "$.workflows[0].steps[0].think", "a list of the shortest")]
    [InlineData(
        "\"workers\": 2", "\"workers\": 21", "$.workflows[0].workers", "more than the 20 virtual users")]
    public void A_mistake_is_told_at_its_place(string from, string to, string path, string message)
    {
        var faults = new List<JobFault>();
        var bytes = Encoding.UTF8.GetBytes(Shop.Replace(from, to, StringComparison.Ordinal));

        Assert.Null(JobSpecReader.Read(bytes, "http://shop.test", faults));
        var fault = Assert.Single(faults);
        Assert.Equal(path, fault.Path);
        Assert.Contains(message, fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_variable_can_have_the_target()
    {
        var job = Read(Shop.Replace("\"acme\"", "\"${TARGET}/api\"", StringComparison.Ordinal)
            .Replace("${TARGET}/login", "${tenant}/login", StringComparison.Ordinal));

        Assert.Equal("http://shop.test/api/login", job.Workflows[0].Http!.Url);
    }

    [Fact]
    public void Wrong_stages_are_told_and_nothing_that_follows_from_them()
    {
        var faults = new List<JobFault>();
        var bytes = Encoding.UTF8.GetBytes("""
            { "name": "a", "workflows": [{ "name": "a", "kind": "http",
              "stages": [{ "duration": "30s", "target": 20 }], "http": { "url": "${TARGET}/" } }] }
            """);

        Assert.Null(JobSpecReader.Read(bytes, "http://shop.test", faults));
        Assert.Equal("$.workflows[0].stages[0].target", faults[0].Path);
        Assert.All(faults, fault =>
            Assert.StartsWith("$.workflows[0].stages", fault.Path, StringComparison.Ordinal));
    }

    [Fact]
    public void A_workflow_of_an_unknown_kind_needs_no_block()
    {
        var faults = new List<JobFault>();
        var bytes = """{ "name": "a", "workflows": [{ "name": "a", "kind": "gatling", "duration": 1 }] }"""u8;

        Assert.Null(JobSpecReader.Read(bytes.ToArray(), null, faults));
        Assert.Equal("$.workflows[0].kind", Assert.Single(faults).Path);
    }

    private static JobSpec Read(string json)
    {
        var faults = new List<JobFault>();
        var job = TestJob.Read(json, faults, "http://shop.test");
        Assert.Empty(faults);
        return job!;
    }
}

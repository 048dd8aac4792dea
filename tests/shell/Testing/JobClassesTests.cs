using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Testing;
using Hyperscale.Det.Tests.Shell.Docs;

namespace Hyperscale.Det.Tests.Shell.Testing;

public sealed class JobClassesTests
{
    [Fact]
    public void The_classes_follow_the_declarations() =>
        Manual.Has("../Testing/Job.g.cs", JobClasses.Write());

    [Fact]
    public void The_job_of_the_manual_is_its_job_file()
    {
        var job = new Job
        {
            Name = "checkout",
            Thresholds = ["p95Ms < 200", new() { Condition = "errorRate < 0.01", Step = "order" }],
            Variables = { ["amount"] = new() { Random = [1, 9] } },
            Workflows =
            [
                new()
                {
                    Name = "buy", Kind = WorkflowKind.Http, Rate = 20, Duration = TimeSpan.FromSeconds(30),
                    Steps =
                    [
                        new() { Url = "${TARGET}/products", Extract = { ["id"] = "$.items[0].id" } },
                        new()
                        {
                            Name = "order", Url = "${TARGET}/orders",
                            Body = JobValue.Json(new { Product = "${id}", Amount = "${json(amount)}" }),
                            Check = { ["created"] = new() { Status = 201 } },
                            Think = JobValue.List(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(2)),
                        },
                    ],
                },
            ],
        };

        Assert.Equal(
            JsonNode.Parse("""
                { "name": "checkout",
                  "thresholds": ["p95Ms < 200", { "condition": "errorRate < 0.01", "step": "order" }],
                  "variables": { "amount": { "random": [1, 9] } },
                  "workflows": [{ "name": "buy", "kind": "http", "rate": 20, "duration": "30s", "steps": [
                    { "url": "${TARGET}/products", "extract": { "id": "$.items[0].id" } },
                    { "name": "order", "url": "${TARGET}/orders",
                      "body": { "product": "${id}", "amount": "${json(amount)}" },
                      "check": { "created": { "status": 201 } }, "think": ["0.5s", "2s"] }] }] }
                """)!.ToJsonString(),
            JsonNode.Parse(job.ToString())!.ToJsonString());
        var file = LocalJob.Of(job.ToString(), ".", [], ClientWords.CommandLine);
        Assert.Equal("checkout", file.CheckOrThrow(null).Name);
    }

    [Fact]
    public void Values_keep_their_type_and_digits() => Assert.Equal(
        """{"is":null,"above":19.90,"below":9007199254740993,"contains":"1","match":"any"}""",
        new Check
        {
            Is = null,
            Above = 19.90m,
            Below = 9007199254740993,
            Contains = "1",
            Match = CheckMatch.Any,
        }.ToString());

    [Fact]
    public void Looking_at_a_map_does_not_add_it()
    {
        var http = new HttpSettings { Version = HttpSettingsVersion.V1_1 };

        Assert.Empty(http.Form);
        Assert.Equal("""{"version":"1.1"}""", http.ToString());
    }

    [Fact]
    public void A_short_form_refuses_a_field_that_it_would_drop()
    {
        Threshold threshold = "p95Ms < 1";

        Assert.Throws<InvalidOperationException>(() => threshold.Abort = true);
    }

    [Fact]
    public void The_public_enums_have_the_values_of_core()
    {
        Assert.Equal(ValuesOf<Results.JobState>(), ValuesOf<JobState>());
        Assert.Equal(ValuesOf<Results.JobConclusion>(), ValuesOf<Conclusion>());

        static IEnumerable<string> ValuesOf<T>() where T : struct, Enum =>
            Enum.GetValues<T>().Select(value => $"{value} {value:D}");
    }
}

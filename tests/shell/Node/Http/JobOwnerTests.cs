using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

/// <summary>Who gets the secrets of a job. Every place that can hold one has the same word.</summary>
public sealed class JobOwnerTests : IDisposable
{
    private const string Secret = "beef1234";

    private const string JobFile = """
        { "name": "secrets", "seed": 1234,
          "variables": { "a": "beef1234", "b": { "oneOf": ["beef1234"] }, "c": { "counter": 1234 } },
          "files": [{ "name": "run.sh", "bytes": 1,
            "sha256": "beef123400000000000000000000000000000000000000000000000000000000" }],
          "workflows": [
            { "name": "plain", "kind": "http", "duration": "10s", "vus": 1, "http": { "method": "POST",
              "url": "http://shop.test/pay?k=beef1234", "headers": { "X": "beef1234" },
              "body": "beef1234" } },
            { "name": "steps", "kind": "http", "stages": [{ "duration": "7s", "rate": 2 }],
              "dependsOn": ["plain"], "pause": "1s", "steps": [
              { "url": "http://shop.test/${a}/${b}/${c}", "auth": { "basic": "me:beef1234" },
                "body": { "name": "beef1234" }, "check": { "name": { "text": "beef1234" } },
                "extract": { "d": { "regex": "beef1234(.*)" } } },
              { "url": "http://shop.test/", "form": { "name": "beef1234" }, "if": "${a} == 'beef1234'" },
              { "url": "http://shop.test/m", "multipart": [{ "name": "a", "text": "beef1234" }] },
              { "webSocket": { "url": "ws://shop.test/?beef1234", "subprotocol": "beef1234",
                "send": [{ "name": "beef1234" }], "await": "beef1234" } }] },
            { "name": "command", "kind": "exec", "duration": "10s",
              "exec": { "command": ["beef1234", "beef1234"] } },
            { "name": "tool", "kind": "wrk", "duration": "10s", "vus": 2,
              "tool": { "url": "http://shop.test/?beef1234", "arguments": ["-H", "X: beef1234"] } }] }
        """;

    private static readonly string[] Routes =
    [
        "GET /v1/jobs", $"GET /v1/jobs/{JobSamples.Id}", $"GET /v1/jobs/{JobSamples.Id}/explain",
        $"GET /v1/jobs/{JobSamples.Id}/events?report=true",
    ];

    private readonly TokenSamples _samples = new();

    public void Dispose() => _samples.Dispose();

    [Theory]
    [InlineData("submit", "submit", true)]
    [InlineData("operate", "submit", true)]
    [InlineData("operate", null, true)]
    [InlineData(null, "submit", true)]
    [InlineData("read", "submit", false)]
    [InlineData("submit", "operate", false)]
    [InlineData("submit", null, false)]
    public async Task Only_the_owner_and_operators_get_secrets(string? reader, string? owner, bool sees)
    {
        await using var api = await StartAsync(reader, Job(owner));

        foreach (var route in reader == "read" ? Routes : [.. Routes, $"DELETE /v1/jobs/{JobSamples.Id}"])
        {
            using var response = await api.SendAsync(route.Split(' ')[0], route.Split(' ')[1]);
            var text = await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Api.Cancellation);
            Assert.True(sees == text.Contains("1234", StringComparison.Ordinal), $"{route}: {text}");
        }
    }

    [Fact]
    public async Task A_masked_job_keeps_its_owner_its_numbers_and_its_times()
    {
        var job = Job("ci");
        await using var api = await StartAsync("read", job);
        using var response = await api.SendAsync("GET", $"/v1/jobs/{job.Id}");
        var status = await Api.ReadAsync(response, ApiJson.Compact.StatusJson);

        Assert.Equal(("ci", true), (status.Owner, status.IsMasked));
        Assert.Equal(JobJson.Full(job).Report!.Totals.Errors, status.Report!.Totals.Errors);
        Assert.Equal(Duration.FromSeconds(18), JobPlan.Of(status).Whole);
        Assert.Contains(
            """ "url":"http://shop.test/pay?***","headers":{"X":"***"},"body":"***" """.Trim(),
            status.Spec!.Value.GetRawText(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_password_in_a_url_is_masked()
    {
        var masked = MaskedSpec.Of(
            JsonNode.Parse("""{ "after": [{ "url": "${scheme}://me:pw@shop.test/a@b#c" }] }""")!);

        Assert.Equal("${scheme}://***@shop.test/a@b#***", (string?)masked["after"]![0]!["url"]);
    }

    [Fact]
    public void Everybody_sees_the_numbers_of_a_load()
    {
        const string Job = """
            {"workflows":[{"iterations":5,"pace":"1s","http":{"streams":2},"setupAgain":{"after":"1m"}}]}
            """;

        Assert.Equal(Job, MaskedSpec.Of(JsonNode.Parse(Job)!).ToJsonString());
    }

    [Fact]
    public async Task A_job_is_submitted_in_the_name_of_its_token()
    {
        await using var api = await StartAsync("submit", Job(null));
        api.Gate.Answers(new ClientResponse.Accepted(JobSamples.Id));
        using var response = await api.SubmitAsync(Api.JobFile);

        Assert.Equal("submit", Assert.IsType<ClientRequest.SubmitJob>(Assert.Single(api.Gate.Asked)).Owner);
    }

    private static JobStatus Job(string? owner)
    {
        var faults = new List<JobFault>();
        var spec = JobSpecReader.Read(Encoding.UTF8.GetBytes(JobFile), null, faults);
        Assert.Empty(faults);
        var reason = $"workflow 'plain' failed: {Secret}";
        var outcome = new SlotOutcome(SlotState.Failed, reason, [.. Enumerable.Range(0, 4).Select(Result)]);
        var retrying = new WorkflowProgress(3, WorkflowPhase.Retrying, "w", Stats(3))
        {
            Reason = $"backing off before attempt 2: {Secret}",
            Wait = new Wait(WaitReason.Backoff, default),
            RetryCauses = [Secret],
        };
        var ended = new WorkflowProgress(2, WorkflowPhase.Ended, "w", Stats(2)) { Reason = Secret };
        return new JobStatus(
            JobSamples.Id, spec!, JobState.Failed, $"0 of 2 datacenters completed; dc-a: {reason}", 1,
            default, default(WallTime),
            [
                new SlotStatus(0, "dc-a", SlotPhase.Reported, reason, outcome, []),
                new SlotStatus(1, "dc-b", SlotPhase.Running, retrying.Reason, null, [ended, retrying]),
            ])
        {
            Owner = owner,
            Slo = [$"dc-a: GET http://shop.test:80/{Secret}: p50 1.0 ms"],
        };
    }

    private static WorkflowResult Result(int workflow) => new(
        workflow, 2, "w",
        new AttemptOutcome(AttemptState.Failed, Secret, 1, Stats(workflow), Encoding.UTF8.GetBytes(Secret)))
    {
        Earlier = [new EarlierAttempt(1, "w", AttemptState.Failed, Secret, Stats(workflow))],
    };

    private static AttemptStats Stats(int workflow) => new(
        1, 1, 0, 0, LatencyHistogram.Empty, [new ErrorCount(workflow < 2 ? "status 500" : Secret, 1)])
    {
        Ran = Duration.FromSeconds(1),
        Notes = [new NoteCount($"the script threw an exception: {Secret}", 1)],
        Failures =
        [
            new FailureSample("", "status 500", Duration.Zero, $"GET http://shop.test/?{Secret}")
            {
                RequestHeaders = $"X: {Secret}", Headers = $"Y: {Secret}", Body = Secret, Expected = Secret,
                Actual = Secret,
            },
        ],
    };

    private async Task<Api> StartAsync(string? reader, JobStatus job)
    {
        var api = await Api.StartAsync(
            Api.Options with { Tokens = reader is null ? null : _samples.OfEachRole() });
        if (reader is not null) api.Client.DefaultRequestHeaders.Authorization = new("Bearer", reader);
        var summary = new JobSummary(job.Id, "secrets", job.State, job.Reason, default) { Owner = job.Owner };
        var explained = JobSamples.Explanation() with
        {
            Status = job,
            Slots =
            [
                new SlotExplanation(0, 1, 1, 1, true, [new RetryGrant(0, 2, Secret)], []),
                new SlotExplanation(1, 1, 0, 0, true, [], []),
            ],
        };
        api.Gate.Answer = (request, _) => Task.FromResult<ClientResponse>(request switch
        {
            ClientRequest.ListJobs => new ClientResponse.Jobs([summary], []),
            ClientRequest.ExplainJob => new ClientResponse.Explained(explained),
            ClientRequest.CancelJob => new ClientResponse.CancelAccepted(job),
            _ => new ClientResponse.Status(job),
        });
        return api;
    }
}

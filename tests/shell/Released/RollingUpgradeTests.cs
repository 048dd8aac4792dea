using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Released;

/// <summary>A cluster of an older build becomes one of this build, node by node, while jobs
/// come in.</summary>
/// <remarks>Build the older release elsewhere, for example with <c>git worktree</c>, and name its program in
/// <c>HYPERSCALE_BEFORE</c>.</remarks>
public sealed class RollingUpgradeTests
{
    private const string Job = """
        { "name": "short", "workflows": [ { "name": "work", "kind": "exec", "cores": 1, "duration": "2s",
          "exec": { "command": ["sleep", "0.5"] } } ] }
        """;

    private static readonly string? Before = Environment.GetEnvironmentVariable("HYPERSCALE_BEFORE");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    [Trait("journey", "short")]
    public async Task Every_job_completes_while_each_node_is_replaced()
    {
        Missing.SkipWhen(Before is null, "HYPERSCALE_BEFORE names no older build");
        await using var cluster = await ProcessCluster.StartBuildAsync(Before!);
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(60) };
        using var enough = new CancellationTokenSource();
        var jobs = new ConcurrentBag<JobId>();
        var submitting = Task.Run(async () =>
        {
            for (var i = 0; !enough.IsCancellationRequested; i++)
            {
                jobs.Add(await SubmitAsync(http, cluster, i));
                await Task.Delay(300, Cancellation);
            }
        });

        cluster.Program = null;
        var managersNewAt = default(WallTime);
        foreach (var node in Examples.Nodes.Reverse())
        {
            await cluster.ReplaceAsync(node);
            if (node.StartsWith("manager", StringComparison.Ordinal))
                managersNewAt = new WallTime(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            await Task.Delay(3000, Cancellation);
            if (node == "gate-2") await AssertWaitsForUpgradeAsync(http, cluster.Urls[1]);
        }

        // All nodes know the command by now.
        foreach (var (node, id) in new[] { ("gate-1", "gate-1"), ("worker-1", "dc-a/worker-1") })
        {
            var drained = await CliProcess.RunAsync("drain", id, "--gate", cluster.Urls[1]);
            Assert.Equal((0, ""), (drained.Code, drained.Error));
            await cluster.ReplaceAsync(node);
        }

        await enough.CancelAsync();
        await submitting;
        Assert.Equal(jobs.Count, jobs.Distinct().Count());
        IReadOnlyList<SummaryJson> list = [];
        await WaitFor.TrueAsync(async () =>
        {
            var text = await http.GetStringAsync($"{cluster.Url}/v1/jobs?limit=1000", Cancellation);
            list = JsonSerializer.Deserialize(text, ApiJson.Compact.JobListJson)!.Jobs;
            return list.All(job => job.State is not (JobState.Accepted or JobState.Running));
        });
        var excusedUntil = await GivesWorkersUpAsync(Before!) ? managersNewAt : default;
        var taken = list.Where(job => !(job.Submitted < excusedUntil && LackedWorkers(job))).ToList();
        Assert.All(taken, job => Assert.True(job.State == JobState.Completed, $"{job.Id}: {job.Reason}"));
        Assert.Equal(jobs.Order(), taken.Select(job => job.Id).Order());
    }

    /// <summary>The last old gate could not read the entry of a job with a new feature.</summary>
    private static async Task AssertWaitsForUpgradeAsync(HttpClient http, string gate)
    {
        const string NewJob = """
            { "name": "new", "workflows": [ { "name": "w", "kind": "http", "vus": 1, "iterations": 1,
              "steps": [ { "url": "http://127.0.0.1:9/", "moreAssets": ["/a.png"] } ] } ] }
            """;
        using var content = new StringContent(NewJob, Encoding.UTF8, "application/json");
        using var answer = await http.PostAsync($"{gate}/v1/jobs", content, Cancellation);
        var text = await answer.Content.ReadAsStringAsync(Cancellation);
        Assert.True((int)answer.StatusCode is 503 or 504, text);
    }

    /// <summary>Up to 0.8.1, a new primary on a busy machine gave its workers up too soon.</summary>
    private static async Task<bool> GivesWorkersUpAsync(string program)
    {
        await using var asked = CliProcess.StartBuild(program, "--version");
        var version = (await asked.EndAsync()).Out.Split('+', '\n')[0];
        return Version.Parse(version) <= new Version(0, 8, 1);
    }

    /// <summary>Such a job never starts, and its client submits it again.</summary>
    private static bool LackedWorkers(SummaryJson job) =>
        job.Reason == "every datacenter refused the job: dc-a: dc-a has no workers";

    /// <summary>Submits until a gate accepts the job. Each refusal has to be one that a repeat may
    /// change.</summary>
    private static async Task<JobId> SubmitAsync(HttpClient http, ProcessCluster cluster, int number)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(90));
        for (var gate = number; ; gate++)
        {
            try
            {
                var url = $"{cluster.Urls[gate % 3]}/v1/jobs";
                using var request = new HttpRequestMessage(HttpMethod.Post, url)
                {
                    Content = new StringContent(Job, Encoding.UTF8, "application/json"),
                    Headers = { { "Idempotency-Key", $"job-{number}" } },
                };
                using var answer = await http.SendAsync(request, late.Token);
                var text = await answer.Content.ReadAsStringAsync(late.Token);
                if (answer.StatusCode == HttpStatusCode.Accepted)
                    return JsonSerializer.Deserialize(text, ApiJson.Compact.AcceptedJson)!.Id;
                Assert.True((int)answer.StatusCode is 409 or 503 or 504, text);
            }
            catch (HttpRequestException)
            {
                // The gate is being replaced.
            }

            await Task.Delay(100, late.Token);
        }
    }
}

using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>A long load on nodes that are processes of their own. The target's log is the judge.</summary>
public sealed class SoakTests : IDisposable
{
    private const int Rate = 20;

    private readonly ConcurrentQueue<(TimeSpan At, string[] Values)> _log = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ScriptedTarget _target;
    private readonly HttpClient _http = new();
    private string _job = "";

    public SoakTests() => _target = new ScriptedTarget(request =>
    {
        _log.Enqueue((_clock.Elapsed, request.Line.Split(' ')[1].Split('/')[1..]));
        return ScriptedResponse.Ok;
    });

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _http.Dispose();
        _target.Dispose();
    }

    [Fact(Explicit = true)]
    public async Task A_soak_test_goes_on_through_three_killed_workers_and_repeats_no_value()
    {
        await using var cluster = await ProcessCluster.StartAsync();
        await SubmitAsync(cluster, seconds: 40, retries: 3);
        for (var lost = 1; lost <= 3; lost++)
        {
            await WaitFor.TrueAsync(() => _log.Count > lost * 10 * Rate);
            var worker = await WorkerAsync(cluster);
            await cluster.KillAsync(worker);
            await WaitFor.TrueAsync(async () => await WorkerAsync(cluster) != worker);
            cluster.Launch(worker);
        }

        Tell((await RunAsync(cluster, "status", _job)).Out);
        var report = await EndAsync(cluster);

        Assert.Equal(4, Assert.Single(report.Repeats).Attempts);
        // Each attempt can have one request more or less, and some under way at its last report.
        Assert.InRange(report.Totals.Requests, (40 * Rate) - 40, (40 * Rate) + 4);
        Assert.InRange(_log.Count, report.Totals.Requests, (40 + (3 * 3)) * Rate);
        AssertNoValueRepeats();
    }

    [Fact(Explicit = true)]
    public async Task The_retry_repeats_no_value_of_a_worker_that_went_on_until_its_lease_ended()
    {
        await using var cluster = await ProcessCluster.StartAsync();
        await SubmitAsync(cluster, seconds: 20, retries: 1);
        await WaitFor.TrueAsync(() => _log.Count > 4 * Rate);
        var worker = cluster.Node(await WorkerAsync(cluster));

        worker.Pause();
        var report = await EndAsync(cluster);
        worker.Resume();

        Assert.True(_log.Count > report.Totals.Requests + (3 * Rate));
        AssertNoValueRepeats();
    }

    [Fact(Explicit = true)]
    public async Task Workers_that_are_asked_to_stop_hand_the_load_over_without_a_retry()
    {
        await using var cluster = await ProcessCluster.StartAsync();
        await SubmitAsync(cluster, seconds: 45, retries: 0);
        for (var stopped = 1; stopped <= 3; stopped++)
        {
            await WaitFor.TrueAsync(() => _log.Count > stopped * 8 * Rate);
            await cluster.ReplaceAsync(await WorkerAsync(cluster));
        }

        var report = await EndAsync(cluster);

        Assert.Equal(4, Assert.Single(report.Repeats).Attempts);
        Assert.Equal(_log.Count, report.Totals.Requests);
        AssertNoValueRepeats();
    }

    [Fact(Explicit = true)]
    public async Task A_soak_test_goes_on_through_an_upgrade()
    {
        var before = Environment.GetEnvironmentVariable("HYPERSCALE_BEFORE");
        Missing.SkipWhen(before is null, "HYPERSCALE_BEFORE names no older build");
        await using var cluster = await ProcessCluster.StartBuildAsync(before!);
        await SubmitAsync(cluster, seconds: 90, retries: 3, hasRows: false);
        await WaitFor.TrueAsync(() => _log.Count > 2 * Rate);

        cluster.Program = null;
        foreach (var node in Examples.Nodes)
        {
            await cluster.ReplaceAsync(node);
            await Task.Delay(1000, Cancellation);
        }

        await WaitFor.TrueAsync(() => _log.Count > 60 * Rate);
        var report = await EndAsync(cluster);

        Assert.Equal(0, Assert.Single(report.Repeats).RepeatedRequests);
        Assert.InRange(_log.Count, 89 * Rate, 96 * Rate);
        AssertNoValueRepeats();
    }

    [Theory(Explicit = true)]
    [InlineData("manager-1")]
    [InlineData("manager-3")]
    [InlineData("worker")]
    public async Task One_command_stops_the_load_without_a_gate_and_the_result_says_so(string node)
    {
        await using var cluster = await ProcessCluster.StartAsync();
        await SubmitAsync(cluster, seconds: 200, retries: 3);
        await WaitFor.TrueAsync(() => _log.Count > Rate);
        if (node == "worker") node = await WorkerAsync(cluster);
        var gates = Examples.Nodes.Where(name => name.StartsWith("gate", StringComparison.Ordinal)).ToList();
        foreach (var gate in gates) await cluster.KillAsync(gate);

        var stopped = await CliProcess.RunAsync("stop-load", "--pid", $"{cluster.Node(node).Id}");
        foreach (var gate in gates) cluster.Launch(gate);
        foreach (var gate in gates) await cluster.Node(gate).LineAsync("ready");
        var ended = await RunAsync(cluster, "watch", _job);

        Tell(ended.Out);
        Assert.Equal((0, $"dc-a/{node}: load stopped\n"), (stopped.Code, stopped.Out));
        Assert.Equal(3, ended.Code);
        Assert.Contains($"ran stop-load on the host of dc-a/{node}", ended.Out, StringComparison.Ordinal);
        Assert.Equal(_log.Count, (await StatusAsync(cluster)).Report!.Totals.Requests);
    }

    [Fact]
    public async Task The_command_fails_if_it_finds_no_node()
    {
        var result = await CliProcess.RunAsync("stop-load", "--pid", $"{int.MaxValue}");

        Assert.Equal(5, result.Code);
        Assert.Contains("is no manager or worker", result.Error, StringComparison.Ordinal);
    }

    private async Task SubmitAsync(ProcessCluster cluster, int seconds, int retries, bool hasRows = true)
    {
        var rows = Enumerable.Range(0, 5000).Select(row => $"row-{row}").Prepend("code");
        await File.WriteAllLinesAsync(
            Path.ChangeExtension(cluster.FileOf("rows"), "csv"), rows, Cancellation);
        await File.WriteAllTextAsync(
            cluster.FileOf("job"),
            $$"""
            { "name": "soak", "seed": 7, "retryBudget": {{retries}},
              "variables": { "n": { "counter": 1 }, "id": { "uuid": true } },
              {{(hasRows ? """ "data": { "rows": { "file": "rows.csv", "pick": "unique" } }, """ : "")}}
              "workflows": [ { "name": "order", "kind": "http", "duration": "{{seconds}}s", "rate": {{Rate}},
                "steps": [ { "url": "{{_target.Url}}/${n}/${id}{{(hasRows ? "/${rows.code}" : "")}}" } ] } ] }
            """,
            Cancellation);
        var submitted = await RunAsync(cluster, "submit", cluster.FileOf("job"));
        Assert.True(submitted.Code == 0, submitted.Error);
        _job = submitted.Out.Trim();
    }

    /// <summary>Waits until the job completes, and shows its result beside the target's log.</summary>
    private async Task<ReportJson> EndAsync(ProcessCluster cluster)
    {
        await WaitFor.TrueAsync(async () => (await StatusAsync(cluster)).IsTerminal);
        Tell((await RunAsync(cluster, "status", _job)).Out);
        var gaps = _log.Zip(_log.Skip(1), (one, next) => (next.At - one.At).TotalSeconds)
            .Where(gap => gap > 0.3).Select(gap => $"{gap:0.0} s");
        var length = (_log.Last().At - _log.First().At).TotalSeconds;
        Tell($"The target got {_log.Count} requests in {length:0.0} s; gaps: {string.Join(", ", gaps)}");
        var status = await StatusAsync(cluster);
        Assert.Equal(JobState.Completed, status.State);
        return status.Report!;
    }

    private void AssertNoValueRepeats()
    {
        for (var column = 0; column < _log.First().Values.Length; column++)
            Assert.Distinct(_log.Select(request => request.Values[column]));
    }

    private async Task<string> WorkerAsync(ProcessCluster cluster) =>
        (await StatusAsync(cluster)).Slots[0].Workflows[0].Worker["dc-a/".Length..];

    // Not by the command: on a busy machine, its start takes a large part of the load's time.
    private async Task<StatusJson> StatusAsync(ProcessCluster cluster)
    {
        string? text = null;
        await WaitFor.TrueAsync(async () =>
        {
            await Task.Delay(200, Cancellation);
            using var answer = await _http.GetAsync($"{cluster.Url}/v1/jobs/{_job}", Cancellation);
            if (answer.IsSuccessStatusCode) text = await answer.Content.ReadAsStringAsync(Cancellation);
            return text is not null;
        });
        return JsonSerializer.Deserialize(text!, ApiJson.Compact.StatusJson)!;
    }

    private static Task<CliResult> RunAsync(ProcessCluster cluster, params string[] arguments) =>
        CliProcess.RunAsync([.. arguments, .. cluster.Urls.SelectMany(url => new[] { "--gate", url })]);

    private static void Tell(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);
}

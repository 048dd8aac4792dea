using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Shell.Workloads.LoadTools;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

/// <summary>k6 shares the load of a workflow among workers. Skipped if it is not installed.</summary>
[Slow]
public sealed class InstalledK6Tests : IAsyncLifetime
{
    private const int Workers = 2;

    private readonly string _directory = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;
    private readonly Attempts _attempts = new();
    private TargetServer _target = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Missing.SkipWhen(ToolAdapter.Find(LoadTool.K6) is null, "k6 is not installed");
        _target = await TargetServer.StartAsync(TargetOptions.Default, Cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        await _attempts.DisposeAsync();
        if (_target is not null) await _target.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Theory(Explicit = true)]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Each_user_is_on_one_worker(int rampSeconds)
    {
        var ends = await RunAsync("", workflow => workflow with
        {
            Duration = Duration.FromSeconds(1 + rampSeconds),
            Vus = 3,
            Ramp = rampSeconds == 0 ? null : Duration.FromSeconds(rampSeconds),
        });

        Assert.Equal(_target.Served, ends.Sum(end => end.Stats.Requests));
        Assert.Equal(["GET /user/1", "GET /user/2", "GET /user/3"], (await CountsAsync("/stats/paths")).Keys);
    }

    [Fact]
    public async Task The_workers_share_the_iterations_of_a_script_even_if_one_gets_none()
    {
        var ends = await RunAsync("export const options = { vus: 1, iterations: 3 };");

        Assert.Equal([0, 3], ends.Select(end => end.Stats.Requests).Order());
        Assert.Equal(3, _target.Served);
    }

    [Fact]
    public async Task A_crossed_threshold_of_a_script_ends_with_99_and_all_numbers()
    {
        var ends = await RunAsync(
            "export const options = { iterations: 4, vus: 2, thresholds: { http_reqs: ['count > 9'] } };",
            exitCode: 99);

        Assert.Equal(4, ends.Sum(end => end.Stats.Requests));
    }

    [Fact(Explicit = true)]
    public async Task Each_account_of_the_example_buys_once_on_all_workers_of_all_datacenters()
    {
        var result = await CliCall.RunAsync(
            "run", Path.Combine(Examples.Directory, "shop-k6.yaml"), "--target", _target.Url,
            "--gates", "1", "--managers", "1", "--out", _directory, "--json");

        Assert.Equal((0, ""), (result.Code, result.Error));
        var report = JsonSerializer.Deserialize(result.Out, ApiJson.Compact.ReportJson)!;
        Assert.Equal((_target.Served, 0), (report.Totals.Requests, report.Totals.Errors));
        var accounts = await CountsAsync("/stats/accounts");
        Assert.Equal(8, accounts.Count);
        Assert.All(accounts.Values, account => Assert.Equal(1, account.GetProperty("payments").GetInt32()));
    }

    [Fact]
    public async Task The_result_of_a_job_equals_the_log_of_its_target()
    {
        using var target = new ScriptedTarget(request => ScriptedResponse.Status(
            request.Line.StartsWith("POST /pay/3", StringComparison.Ordinal) ? 503 : 200));
        await File.WriteAllTextAsync(Path.Combine(_directory, "pay.js"), """
            import http from 'k6/http';
            import exec from 'k6/execution';
            export const options = { vus: 4, iterations: 12 };
            export default function () {
              const run = exec.scenario.iterationInTest;
              http.get(`${__ENV.HYPERSCALE_URL}/cart/${run}`);
              http.post(`${__ENV.HYPERSCALE_URL}/pay/${run}`, 'card');
            }
            """, Cancellation);
        var job = Path.Combine(_directory, "job.yaml");
        await File.WriteAllTextAsync(job, """
            name: pay
            thresholds: [errorRate < 0.05]
            workflows:
              - { name: w, kind: k6, duration: 30s, workers: 2, tool: { script: pay.js, url: "${TARGET}" } }
            """, Cancellation);

        var result = await CliCall.RunAsync(
            "run", job, "--target", target.Url, "--gates", "1", "--datacenters", "1", "--managers", "1",
            "--out", _directory, "--json");

        Assert.Equal(0, result.Code);
        var report = JsonSerializer.Deserialize(result.Out, ApiJson.Compact.ReportJson)!;
        var totals = report.Totals;
        Assert.Equal(
            [("GET /cart/:id", 12, 0), ("POST /pay/:id", 12, 1)],
            report.Workflows[0].Steps!.Select(step => (step.Name, step.Requests, step.Errors)));
        Assert.Equal(24, report.Timeline!.Intervals.Sum(interval => interval.Requests));
        Assert.Equal(
            Enumerable.Range(0, 12)
                .SelectMany(run => (string[])[$"GET /cart/{run} HTTP/1.1", $"POST /pay/{run} HTTP/1.1"])
                .Order(StringComparer.Ordinal),
            target.Requests.Select(request => request.Line).Order(StringComparer.Ordinal));
        Assert.Equal((24, 23, 1), (totals.Requests, totals.Succeeded!.Count, totals.Errors));
        Assert.Equal([new ErrorKindJson("status 503", 1)], totals.ErrorKinds);
        Assert.Equal(24 * ScriptedResponse.Ok.Pieces[0].Length, totals.BytesReceived);
    }

    private async Task<IReadOnlyList<NodeInput.WorkloadExited>> RunAsync(
        string options, Func<WorkflowSpec, WorkflowSpec>? change = null, int exitCode = 0)
    {
        var script = Path.Combine(_directory, "test.js");
        await File.WriteAllTextAsync(script, $$"""
            import http from 'k6/http';
            import exec from 'k6/execution';
            {{options}}
            export default function () {
              http.get(`${__ENV.HYPERSCALE_URL}/user/${exec.vu.idInTest}`);
            }
            """, Cancellation);
        var workflow = new WorkflowSpec(
            "visit", WorkflowKind.Tool, 1, Duration.FromSeconds(1), Duration.FromSeconds(30), null, null, [],
            null, null, null)
        {
            Tool = new ToolSpec(LoadTool.K6, script, _target.Url, []),
        };
        var ends = await Task.WhenAll(Enumerable.Range(0, Workers).Select(part => _attempts.RunSlowlyAsync(
            (change?.Invoke(workflow) ?? workflow) with { Part = new WorkflowPart(part, Workers) })));
        Assert.All(ends, end => Assert.Equal((null, exitCode), (end.Fault, end.ExitCode)));
        return ends;
    }

    private async Task<SortedDictionary<string, JsonElement>> CountsAsync(string path)
    {
        using var http = new HttpClient();
        var text = await http.GetStringAsync(new Uri(_target.Url + path), Cancellation);
        return JsonSerializer.Deserialize<SortedDictionary<string, JsonElement>>(text)!;
    }
}

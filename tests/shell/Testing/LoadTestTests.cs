using System.Globalization;
using Hyperscale.Det.Shell.Cli.Library;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Testing;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using Hyperscale.Det.Tests.Shell.Node.Http;

namespace Hyperscale.Det.Tests.Shell.Testing;

// An embedded cluster has its own session. A worker of another test would kill it as an orphan.
[Collection(nameof(RunsAlone))]
[Slow]
public sealed class LoadTestTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    internal static Job JobOf(int iterations, string threshold = "errorRate < 0.01") => new()
    {
        Name = "shop",
        Thresholds = [threshold],
        Workflows =
        [
            new()
            {
                Name = "browse", Kind = WorkflowKind.Http, Vus = 4, Iterations = iterations,
                Steps = [new() { Name = "list", Url = "${TARGET}/products" }],
            },
        ],
    };

    internal static Task<TargetServer> TargetAsync(int milliseconds = 0) => TargetServer.StartAsync(
        TargetOptions.Default with { Latency = TimeSpan.FromMilliseconds(milliseconds) }, Api.Cancellation);

    [Fact]
    public async Task Side_by_side_a_fast_target_passes_and_a_slow_one_fails_with_its_result()
    {
        var commas = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        commas.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = commas;
        await using TargetServer fast = await TargetAsync(), slow = await TargetAsync(100);

        var failing = Assert.ThrowsAsync<JobNotPassedException>(() => RunAsync(JobOf(8, "p95Ms < 50"), slow));
        var (result, failure) = (await RunAsync(JobOf(20), fast), await failing);

        var step = result.Workflows["browse"].Steps["list"];
        Assert.Equal((20, 20, 20), (fast.Served, result.Totals.Requests, step.Requests));
        Assert.Equal(20, Assert.Single(result.Datacenters).Value.Requests);
        Assert.Equal(Conclusion.ThresholdCrossed, failure.Result.Conclusion);
        Assert.InRange(failure.Result.Totals.P50!.Value.TotalMilliseconds, 95, 10_000);
        Assert.Equal("p95Ms < 50", Assert.Single(failure.Result.Thresholds, one => !one.Passed).Text);
        Assert.Matches(@"(?s)browse +list +8 +0 +\d+\.\d .*conclusion: threshold crossed", failure.Message);
        Assert.Contains($"report: {failure.Result.HtmlReport}", failure.Message, StringComparison.Ordinal);
        await result.WriteReportAsync(Path.Combine(_folder, "more.md"), Api.Cancellation);
        Assert.Equal(5, Directory.GetFiles(_folder).Length);
        Assert.Same(commas, CultureInfo.CurrentCulture);
    }

    [Fact(Explicit = true)]
    public async Task A_job_that_is_slower_than_its_baseline_fails()
    {
        await using TargetServer fast = await TargetAsync(20), slow = await TargetAsync(60);
        var before = await RunAsync(JobOf(2000), fast);
        var options =
            new RunOptions { Target = slow.Url, Baseline = before.JsonReport, ReportFolder = _folder };

        var failure = await Assert.ThrowsAsync<JobNotPassedException>(
            () => LoadTest.RunAsync(JobOf(2000), options, Api.Cancellation));

        Assert.Contains(
            failure.Result.Thresholds,
            one => !one.Passed && one.Text.Contains("baseline", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("${TARGET}/", null, "the option Target")]
    [InlineData("${TARGET}/", "builtin", "set the option Target to a URL")]
    [InlineData("http://127.0.0.1:9/", "http://127.0.0.1:8", "the option Target has no effect")]
    [InlineData("${TARGET}/${nobody}", "http://127.0.0.1:8", "$.workflows[0].steps[0].url")]
    public async Task A_job_that_would_not_reach_its_target_is_refused(string url, string? target, string why)
    {
        var job = JobOf(4);
        job.Workflows[0].Steps![0].Url = url;

        var error = await Assert.ThrowsAsync<InvalidJobException>(
            () => LoadTest.RunAsync(job, new() { Target = target }, Api.Cancellation));

        Assert.Contains(why, Assert.Single(error.Errors), StringComparison.Ordinal);
    }

    [Fact, NeedsLinux]
    public async Task A_secret_stays_in_the_tests_environment_and_no_command_inherits_it()
    {
        Environment.SetEnvironmentVariable("LOAD_TEST_KEY", "s3cret");
        var job = JobSource.FromText("""
            name: secret
            variables: { key: { env: LOAD_TEST_KEY, secret: true } }
            workflows:
              - { name: a, kind: exec, duration: 9, exec: { command: [sh, -c, '! printenv LOAD_TEST_KEY'] } }
            """);

        await LoadTest.RunAsync(job, new() { ReportFolder = _folder }, Api.Cancellation);

        Assert.Equal("s3cret", Environment.GetEnvironmentVariable("LOAD_TEST_KEY"));
    }

    [Fact]
    public async Task Warnings_are_in_the_result_and_can_fail_a_test()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Status(200));
        var strict = new RunOptions { Target = target.Url, ReportFolder = _folder, FailOnWarnings = true };

        var early = await Assert.ThrowsAsync<InvalidJobException>(
            () => LoadTest.RunAsync(JobOf(4, "errorRate < 1"), strict, Api.Cancellation));
        Assert.Empty(target.Requests);
        var green = await LoadTest.RunAsync(
            JobOf(4, "errorRate < 1"), new() { Target = target.Url, ReportFolder = _folder },
            Api.Cancellation);

        Assert.Equal([Assert.Single(early.Errors)], green.Warnings);
    }

    [Theory]
    [InlineData("errorRate < 0,001", "errorRate < 0.001")]
    [InlineData("p95Ms <= 2,5", "p95Ms <= 2.5")]
    [InlineData("p99,9Ms < 200", "p99.9Ms < 200")]
    [InlineData("p95Ms < 1,000", null)]
    public void Computed_rates_full_paths_and_clear_decimal_commas_are_read(string written, string? read)
    {
        var (job, path) = (JobOf(4, written), Path.Combine(_folder, "body.txt"));
        File.WriteAllText(path, "a");
        job.Workflows[0].Vus = null;
        job.Workflows[0].Rate = 100 / 60.0;
        job.MaxMissingLoad = "7,5%";
        job.Workflows[0].Steps![0].BodyFile = path;

        if (read is null) Assert.Throws<InvalidJobException>(Read);
        else Assert.Equal($"{read}, 1667, body.txt", Read());

        string Read()
        {
            var (file, spec, _, _, _) = LibraryJob.Read(
                JobSource.FromText(job.ToString(), _folder), new RunOptions { Target = "http://h" },
                LoggerWriter.ContextOf(null));
            return $"{spec.Thresholds[0].Text}, {spec.Workflows[0].Rate?.Thousandths}, "
                + file.Files[0].Description.Name;
        }
    }

    [Fact]
    public async Task A_cancelled_test_runs_its_after_steps_and_keeps_its_reports()
    {
        await using TargetServer target = await TargetAsync(50), cleaner = await TargetAsync();
        using var stop = new CancellationTokenSource();
        var job = JobOf(10_000);
        job.After = [new() { Url = $"{cleaner.Url}/products" }];
        var running =
            LoadTest.RunAsync(job, new() { Target = target.Url, ReportFolder = _folder }, stop.Token);
        await WaitFor.TrueAsync(() => target.Served > 0);

        await stop.CancelAsync();

        var error = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.Equal(1, cleaner.Served);
        Assert.Contains(
            Assert.Single(Directory.GetFiles(_folder, "*.html")), error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cancelling_a_test_cancels_its_job_on_a_real_cluster()
    {
        await using var cluster = await ServedCluster.StartAsync();
        await using var target = await TargetAsync(50);
        using var stop = new CancellationTokenSource();
        var address = new ClusterAddress($"{cluster.Gates[0].BaseAddress}");
        var running = LoadTest.RunAsync(
            JobOf(10_000), new() { Target = target.Url, Cluster = address, ReportFolder = _folder },
            stop.Token);
        await WaitFor.TrueAsync(() => target.Served > 0);

        await stop.CancelAsync();

        var error = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.Equal(stop.Token, error.CancellationToken);
        var job = Assert.Single((await ServedCluster.ListAsync(cluster.Gates[0])).Jobs);
        Assert.Equal(Results.JobState.Cancelled, job.State);
    }

    [Fact(Explicit = true), NeedsLinux]
    public async Task A_test_makes_one_job_while_its_leading_gate_and_its_own_gate_are_killed()
    {
        await using var cluster = await ProcessCluster.StartAsync();
        await using var target = await TargetAsync(50);
        var options =
            new RunOptions { Target = target.Url, Cluster = new(cluster.Urls), ReportFolder = _folder };
        using var client = new HyperscaleClient(options.Cluster);
        var running = LoadTest.RunAsync(JobOf(1600), options, Api.Cancellation);
        await WaitFor.TrueAsync(() => target.Served > 0);
        var id = Assert.Single((await client.ListAsync(null, Api.Cancellation)).Jobs).Id;

        var group = int.Parse(id[..3], CultureInfo.InvariantCulture);
        await cluster.RestartAsync(await ThreeGatesTests.LeaderOfAsync(cluster, group));
        await cluster.KillAsync("gate-1");

        Assert.False(running.IsCompleted);
        Assert.Equal((1600, 1600), ((await running).Totals.Requests, target.Served));
        Assert.Equal(id, Assert.Single((await client.ListAsync(null, Api.Cancellation)).Jobs).Id);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_step_without_a_threshold_does_not_pass_with_many_errors(bool isOtherStepLimited)
    {
        await using var target = await TargetAsync();
        var job = JobOf(8);
        job.Thresholds = isOtherStepLimited
            ? [new() { Condition = "errorRate < 0.1", Step = job.Workflows[0].Steps![0].Name }]
            : null;
        job.Workflows[0].Steps = [.. job.Workflows[0].Steps!, new() { Url = "${TARGET}/", Expect = [201] }];

        var failure = await Assert.ThrowsAsync<JobNotPassedException>(() => RunAsync(job, target));

        var crossed = Assert.Single(failure.Result.Thresholds, one => !one.Passed);
        Assert.Equal(("errorRate < 0.01", isOtherStepLimited ? 1 : 0.5), (crossed.Text, crossed.Value));
    }

    private Task<JobResult> RunAsync(Job job, TargetServer target) =>
        LoadTest.RunAsync(job, new() { Target = $"{target.Url}/", ReportFolder = _folder }, Api.Cancellation);
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Workloads;

[Slow]
public sealed class HttpWorkloadTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(8, null)]
    [InlineData(null, 400)]
    public async Task Every_request_is_counted_exactly_once(int? vus, int? rate)
    {
        var options = TargetOptions.Default with
        {
            Latency = TimeSpan.FromMilliseconds(5),
            Jitter = TimeSpan.FromMilliseconds(20),
            ErrorPerMille = 100,
        };
        await using var target = await TargetServer.StartAsync(options, Cancellation);
        await using var attempts = new Attempts();
        var exited = await attempts.RunAsync(Attempts.Counted($"{target.Url}/items", 600, vus, rate));
        Assert.Null(exited.Fault);
        Assert.Equal(0, exited.ExitCode);
        Assert.Equal((600, 0), (exited.Stats.Requests, exited.Stats.Dropped));
        Assert.Equal(target.Served, exited.Stats.Requests);
        Assert.Equal(target.Errors, exited.Stats.Errors);
        Assert.Equal([new ErrorCount("status 503", target.Errors)], exited.Stats.ErrorKinds);
        Assert.Equal(exited.Stats.Requests - exited.Stats.Errors, exited.Stats.Succeeded.Count);
        Assert.Equal(
            (3 * (600 - target.Errors)) + (TargetResponse.Unavailable.Body.Length * target.Errors),
            exited.Stats.BytesReceived);
        // No request is measured shorter than the target made it wait.
        Assert.InRange(exited.Stats.Latency.Min.Nanoseconds, 5_000_000, 5_000_000_000);
        AssertProgress(attempts, exited.Stats);
    }

    [Fact(Explicit = true)]
    public async Task Users_start_over_the_ramp_and_none_while_it_is_held()
    {
        // Each user's first request is its only one: the server answers none in that time.
        var late = TargetOptions.Default with { Latency = TimeSpan.FromSeconds(60) };
        await using var stalling = await TargetServer.StartAsync(late, Cancellation);
        await using var attempts = new Attempts();
        var workflow = Attempts.Http(stalling.Url, 20_000, vus: 40, timeoutMs: 60_000);
        var attempt = attempts.Start(workflow with { Ramp = Duration.FromSeconds(6) });
        await Attempts.UntilAsync(() => stalling.Served >= 4, "the first users");
        attempts.HoldRamp(attempt, true);
        await Task.Delay(1500, Cancellation);
        var held = stalling.Served;
        Assert.InRange(held, 4, 39);
        await Task.Delay(1500, Cancellation);
        Assert.Equal(held, stalling.Served);

        attempts.HoldRamp(attempt, false);
        await Attempts.UntilAsync(() => stalling.Served == 40, "all users");

        attempts.Stop(attempt, WorkloadSignal.Terminate);
        Assert.Equal(40, (await attempts.EndOf(attempt)).Stats.Requests);
    }

    [Fact]
    public async Task An_answer_that_does_not_come_in_time_is_a_timeout()
    {
        var options = TargetOptions.Default with { Latency = TimeSpan.FromSeconds(30) };
        await using var target = await TargetServer.StartAsync(options, Cancellation);
        await using var attempts = new Attempts();
        var exited = await attempts.RunAsync(Attempts.Counted(target.Url, 4, vus: 2, timeoutMs: 200));
        Assert.Equal(0, exited.ExitCode);
        Assert.Equal(4, exited.Stats.Requests);
        Assert.Equal([new ErrorCount("timeout", exited.Stats.Requests)], exited.Stats.ErrorKinds);
    }

    [Fact]
    public async Task A_target_that_nobody_serves_is_an_error_and_not_a_fault()
    {
        using var closed = new ClosedPort();
        var url = closed.Url;
        await using var attempts = new Attempts();
        var exited = await attempts.RunAsync(Attempts.Counted(url, 10, rate: 50));
        Assert.Null(exited.Fault);
        Assert.Equal([new ErrorCount("connection refused", exited.Stats.Requests)], exited.Stats.ErrorKinds);
        Assert.Equal(0, exited.Stats.Latency.Count);
    }

    [Theory]
    [InlineData("ftp://127.0.0.1/", "GET", "not an http or https URL: ftp://127.0.0.1/")]
    [InlineData("items", "GET", "not an http or https URL: items")]
    [InlineData("http://127.0.0.1/", "NOT GOOD", "not a valid request")]
    public async Task A_request_that_cannot_be_made_is_a_fault(string url, string method, string fault)
    {
        await using var attempts = new Attempts();
        var workflow = Attempts.Http(url, 200, vus: 1);
        var http = workflow.Http! with { Method = method };
        var exited = await attempts.RunAsync(workflow with { Http = http });
        Assert.StartsWith(fault, exited.Fault, StringComparison.Ordinal);
        Assert.Null(exited.ExitCode);
    }

    [Theory]
    [InlineData(WorkloadSignal.Terminate, 128 + 15)]
    [InlineData(WorkloadSignal.Kill, 128 + 9)]
    public async Task A_load_that_is_stopped_ends_at_once(WorkloadSignal signal, int exitCode)
    {
        if (signal == WorkloadSignal.Kill && OperatingSystem.IsWindows()) exitCode = -1;
        var options = TargetOptions.Default with { Latency = TimeSpan.FromSeconds(60) };
        await using var target = await TargetServer.StartAsync(options, Cancellation);
        await using var attempts = new Attempts();
        var attempt = attempts.Start(Attempts.Http(target.Url, 60_000, vus: 3, timeoutMs: 60_000));
        await Attempts.UntilAsync(() => target.Served == 3, "three requests");
        attempts.Stop(attempt, signal);
        var exited = await attempts.EndOf(attempt);
        Assert.Equal(exitCode, exited.ExitCode);
        Assert.Null(exited.Fault);
        if (signal == WorkloadSignal.Terminate)
            Assert.Equal((3, 0), (exited.Stats.Requests, exited.Stats.Errors));
    }

    private static void AssertProgress(Attempts attempts, AttemptStats final)
    {
        var reports = attempts.Told.OfType<NodeInput.WorkloadReported>().Select(r => r.Stats).ToList();
        Assert.NotEmpty(reports);
        var cumulative = reports.Append(final).ToList();
        foreach (var (earlier, later) in cumulative.Zip(cumulative.Skip(1)))
            Assert.True(earlier.Requests <= later.Requests);
    }
}

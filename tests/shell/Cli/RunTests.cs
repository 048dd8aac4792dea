using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>Whole jobs on clusters that the program starts itself.</summary>
public sealed partial class RunTests : IDisposable
{
    private const string Latencies = @"( +\d+\.\d\d){4}";

    private readonly string _out = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_out, recursive: true);

    [Fact]
    public async Task The_example_runs_on_a_cluster_and_a_target_of_its_own()
    {
        var result = await CliCall.RunAsync("run", Shortened("http.json"), "--out", _out, "--verbose");

        Assert.Equal(0, result.Code);
        Assert.DoesNotContain("hyperscale: ", result.Error, StringComparison.Ordinal);
        foreach (var workflow in new[] { "browse", "pay", "total" })
            foreach (var place in new[] { "dc-a", "dc-b", "merged" })
                Assert.Matches($@"(?m)^{workflow} +{place} +[1-9]\d* +0 +\d+\.\d{Latencies}$", result.Out);
        Assert.Matches(
            "(?m)^cluster: 1 gate, 2 datacenters with 1 manager and 2 workers of 2 cores each", result.Out);
        Assert.Matches(@"(?m)^threshold ok: errorRate < 0.01 \(measured 0\)$", result.Out);
        Assert.Matches(
            @"(?m)^coverage: 2 of 2 datacenters completed, [\d.]+% of \d+ planned requests sent$",
            result.Out);
        Assert.DoesNotContain('\u001b', result.Out);
        var report = await ReportAsync();
        Assert.Equal(report.Totals.Requests, report.Workflows.Sum(workflow => workflow.Numbers.Requests));
        Assert.Equal(2 * 2 * 100, report.Workflows[1].Numbers.Requests + report.Workflows[1].Numbers.Dropped);
    }

    [Fact]
    [Slow]
    public async Task The_report_counts_exactly_what_the_target_served()
    {
        await using var target = await TargetServer.StartAsync(
            TargetOptions.Default with { ErrorPerMille = 100 }, Cancellation);
        var result = await CliCall.RunAsync(
            "run", Shortened("http.json"), "--out", _out, "--target", target.Url, "--json");

        // A tenth of the answers is an error, which is more than the job allows.
        Assert.Equal((6, ""), (result.Code, result.Error));
        var report = JsonSerializer.Deserialize(result.Out, ApiJson.Compact.ReportJson)!;
        Assert.Equal([new ErrorKindJson("status 503", target.Errors)], report.Totals.ErrorKinds);
        Assert.Equal((target.Served, target.Errors), (report.Totals.Requests, report.Totals.Errors));
        Assert.Equal(target.Served, (await ReportAsync()).Totals.Requests);
    }

    [Theory]
    [InlineData("exit 3", 3, "failed")]
    [InlineData("echo fine", 0, "completed", Explicit = true)]
    [NeedsLinux]
    [Slow]
    public async Task A_command_decides_how_its_job_ends(string script, int code, string state)
    {
        var result = await CliCall.RunAsync(
            ["run", Command("sh", "-c", script), "--out", _out, .. CliCall.Small]);

        Assert.Equal((code, ""), (result.Code, result.Error));
        Assert.Matches($@"(?m)^job \d+-\d+ 'command' {state}", result.Out);
    }

    [Fact]
    [Slow]
    public async Task A_threshold_that_is_lost_ends_the_job_early()
    {
        var file = Write("""
            { "name": "early", "thresholds": [{ "condition": "requests < 9", "step": "home", "abort": true }],
              "workflows": [{ "name": "buy", "kind": "http", "duration": "60s", "rate": 10,
                "steps": [
                  { "name": "home", "url": "${TARGET}/" }, { "name": "cart", "url": "${TARGET}/c" }] }] }
            """);
        var result = await CliCall.RunAsync(
            ["run", file, "--target", "builtin", "--out", _out, .. CliCall.Small]);

        Assert.Equal((6, ""), (result.Code, result.Error));
        Assert.Matches(
            @"(?m)^job \d+-\d+ 'early' cancelled: threshold crossed after \ds: requests < 9 in step 'home', ",
            result.Out);
        Assert.Matches(
            @"^load: .*\ncluster: started for this command, with a test target; .*\n\S+ running\n",
            result.Out);
        var report = await ReportAsync();
        Assert.Equal(JobConclusion.ThresholdCrossed, report.Conclusion);
        Assert.Equal(report.Totals.Requests, report.Workflows[0].Steps!.Sum(step => step.Requests));
        Assert.Equal(report.Totals.Requests, report.Timeline!.Intervals.Sum(interval => interval.Requests));
    }

    [Fact]
    [NeedsLinux]
    [Slow]
    public async Task Files_travel_with_the_job_to_each_command()
    {
        Directory.CreateDirectory(Path.Combine(_out, "data"));
        // Several pieces long.
        await File.WriteAllTextAsync(
            Path.Combine(_out, "data", "users.csv"), new string('x', 600_000), Cancellation);
        await File.WriteAllTextAsync(Path.Combine(_out, "count.sh"), """
            #!/bin/sh
            test "$(wc -c < data/users.csv)" = 600000 && test "$PWD" = "$HYPERSCALE_FILES"
            """, Cancellation);
        var job = Write("""
            { "name": "files", "files": ["count.sh", "data/users.csv"], "datacenters": { "count": 2 },
              "workflows": [
              { "name": "first", "kind": "exec", "duration": "20s", "exec": { "command": ["./count.sh"] } },
              { "name": "second", "kind": "exec", "duration": "20s",
                "exec": { "command": ["./count.sh"] } } ] }
            """);
        var result = await CliCall.RunAsync("run", job, "--out", _out);

        Assert.Equal((0, ""), (result.Code, result.Error));
    }

    [Theory]
    [InlineData(PosixSignal.SIGINT, Explicit = true)]
    [InlineData(PosixSignal.SIGTERM)]
    [NeedsLinux]
    [Slow]
    public async Task A_signal_cancels_the_job_and_leaves_no_process(PosixSignal signal)
    {
        var mark = $"64.{Random.Shared.Next()}";
        await using var run = CliProcess.Start(
            ["run", Command("sleep", mark), "--out", _out, .. CliCall.Small]);
        await run.LineAsync(" running");
        await Attempts.UntilAsync(() => Attempts.Living(mark) == 1, "the command");
        run.Signal(signal);
        var result = await run.EndAsync();

        Assert.Equal(4, result.Code);
        Assert.Matches(@"(?m)^job \d+-\d+ 'command' cancelled", result.Out);
        Assert.Equal(0, Attempts.Living(mark));
        Assert.Equal(JobState.Cancelled, (await ReportAsync()).State);
    }

    [Fact(Explicit = true)]
    public async Task A_second_signal_leaves_neither_process_nor_data()
    {
        var mark = $"65.{Random.Shared.Next()}";
        var temporary = Directory.CreateDirectory(Path.Combine(_out, "tmp")).FullName;
        await using var run = CliProcess.StartWith(
            ("TMPDIR", temporary), ["run", Command("sleep", mark), "--out", _out, .. CliCall.Small]);
        await run.LineAsync(" running");
        await Attempts.UntilAsync(() => Attempts.Living(mark) == 1, "the command");
        Assert.Single(Directory.GetDirectories(temporary, "hyperscale-*"));
        // Two of a kind at once could arrive as one.
        run.Signal(PosixSignal.SIGINT);
        run.Signal(PosixSignal.SIGTERM);

        Assert.Equal(4, (await run.EndAsync()).Code);
        await Attempts.UntilAsync(() => Attempts.Living(mark) == 0, "no command");
        Assert.Empty(Directory.GetDirectories(temporary, "hyperscale-*"));
    }

    [Fact]
    public async Task A_report_that_cannot_be_written_is_told_before_anything_is_started()
    {
        await File.WriteAllTextAsync(Path.Combine(_out, "file"), "", Cancellation);
        var result = await CliCall.RunAsync(
            "run", Command("true"), "--out", Path.Combine(_out, "file", "below"));

        Assert.Equal((2, ""), (result.Code, result.Out));
        Assert.Matches(
            @"^hyperscale: cannot write .*[/\\]report\.json: .*; choose another place", result.Error);
    }

    private async Task<ReportJson> ReportAsync() => JsonSerializer.Deserialize(
        await File.ReadAllTextAsync(Path.Combine(_out, "report.json"), Cancellation),
        ApiJson.Compact.ReportJson)!;

    /// <summary>An example with less to do, and with latencies that a busy machine may have.</summary>
    private string Shortened(string example)
    {
        var text = File.ReadAllText(Path.Combine(Examples.Directory, example));
        text = Latency().Replace(text.Replace("\"10s\"", "\"2s\"", StringComparison.Ordinal), "$1 < 2000");
        return Write(text);
    }

    private string Command(params string[] command) => Write($$"""
        { "name": "command", "workflows": [ { "name": "custom", "kind": "exec", "cores": 1, "duration": "60s",
          "exec": { "command": [{{string.Join(", ", command.Select(part => $"\"{part}\""))}}] } } ] }
        """);

    private string Write(string job)
    {
        var file = Path.Combine(_out, "job.json");
        File.WriteAllText(file, job);
        return file;
    }

    [GeneratedRegex(@"(p\d\dMs) < \d+")]
    private static partial Regex Latency();
}

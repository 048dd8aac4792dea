using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>Whole runs whose result is compared with the log of the target.</summary>
public sealed class TargetLogTests : IDisposable
{
    private readonly string _out = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_out, recursive: true);

    [Fact(Explicit = true)]
    public async Task A_cancelled_job_shows_what_was_measured_until_then()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        await using var run = Start(target.Url, """ "rate": 50, "duration": "60s" """);
        await WaitFor.TrueAsync(() => target.Requests.Count >= 60);
        run.Signal(PosixSignal.SIGINT);
        var result = await run.EndAsync();

        Assert.Equal(4, result.Code);
        var report = await ReportAsync();
        Assert.Equal(target.Requests.Count, report.Totals.Requests);
        Assert.Contains("note: the result is partial", result.Out, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task Load_that_starts_again_after_its_process_died_is_counted_and_named()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        await using var run = Start(
            target.Url, """ "rate": 25, "iterations": 150, "duration": "20s", "onRetry": "restart" """);
        await WaitFor.TrueAsync(() => target.Requests.Count >= 38);
        KillLoadOf(target.Url);
        // The unknown time is a large share of so short a load.
        Assert.Equal(7, (await run.EndAsync()).Code);

        var report = await ReportAsync();
        // What was sent after the last report of half a second before is missing.
        Assert.InRange(report.Totals.Requests, target.Requests.Count - 40, target.Requests.Count);
        var repeat = Assert.Single(report.Repeats);
        Assert.Equal((2, report.Totals.Requests - 150), (repeat.Attempts, repeat.RepeatedRequests));
        Assert.Equal(
            (150, repeat.RepeatedRequests), (report.Coverage.DoneRequests, report.Coverage.RepeatedRequests));
        Assert.Contains("took 2 attempts", report.Notes[0], StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task A_generator_that_got_no_CPU_for_a_second_is_named()
    {
        const int stop = 19, resume = 18;
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        await using var run = Start(target.Url, """ "rate": 40, "duration": "4s" """);
        await WaitFor.TrueAsync(() => target.Requests.Count > 0);
        var load = LoadOf(target.Url);
        NativeProcess.Signal(load, stop);
        await Task.Delay(TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken);
        NativeProcess.Signal(load, resume);

        Assert.Contains("was short of CPU", (await run.EndAsync()).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_job_whose_target_is_down_has_not_passed()
    {
        using var target = new ClosedPort();
        var file = Write(""" "vus": 10, "iterations": 10 """);
        var (code, output, _) =
            await CliCall.RunAsync(["run", file, "--target", target.Url, "--out", _out, .. CliCall.Small]);

        var report = await ReportAsync();
        Assert.Equal((6, 10, 10), (code, report.Totals.Requests, report.Totals.Errors));
        Assert.Contains("threshold crossed: at least one request succeeds", output, StringComparison.Ordinal);
        Assert.EndsWith(
            "conclusion: threshold crossed (at least one request succeeds, and 1 more); "
            + "10 of 10 requests failed (100%)\n",
            output, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task Too_few_open_files_are_named_and_requests_that_were_never_sent_are_not_counted()
    {
        using var target = new ScriptedTarget(
            _ => ScriptedResponse.Ok with { Delay = TimeSpan.FromSeconds(2) });
        var file = Write(""" "vus": 300, "duration": "1s" """);
        await using var run = CliProcess.StartBy(
            ["sh", "-c", "ulimit -n 256; exec \"$@\"", "sh"],
            ["run", file, "--target", target.Url, "--out", _out, .. CliCall.Small]);
        var result = await run.EndAsync();

        var limit = Os.IsNative ? " (limit 256)" : "";
        Assert.Contains($"too many open files{limit}", result.Out, StringComparison.Ordinal);
        Assert.Equal(target.Requests.Count, (await ReportAsync()).Totals.Requests);
    }

    private CliProcess Start(string url, string load) =>
        CliProcess.Start(["run", Write(load), "--target", url, "--out", _out, .. CliCall.Small]);

    private string Write(string load)
    {
        var file = Path.Combine(_out, "job.json");
        File.WriteAllText(file, $$"""
            {
              "name": "log",
              "workflows": [{ "name": "w", "kind": "http", {{load}}, "http": { "url": "${TARGET}/" } }]
            }
            """);
        return file;
    }

    private async Task<ReportJson> ReportAsync() => JsonSerializer.Deserialize(
        await File.ReadAllTextAsync(Path.Combine(_out, "report.json"), TestContext.Current.CancellationToken),
        ApiJson.Compact.ReportJson)!;

    /// <summary>Ends the process that is connected to the target, as the kernel does when memory runs out.
    /// </summary>
    private static void KillLoadOf(string target) => NativeProcess.Signal(LoadOf(target), 9);

    private static int LoadOf(string target)
    {
        Needs.Linux();
        var port = new Uri(target).Port;
        return Process.GetProcessesByName("hyperscale").Single(process => IsLoad(process.Id, port)).Id;
    }

    private static bool IsLoad(int process, int port)
    {
        try
        {
            var command = File.ReadAllText($"/proc/{process}/cmdline");
            return command.Contains("load-http", StringComparison.Ordinal)
                && Directory.GetFiles($"/proc/{process}/fd").Any(descriptor =>
                    // Null where it was closed meanwhile.
                    new FileInfo(descriptor).LinkTarget is { } name
                    && name.StartsWith("socket:[", StringComparison.Ordinal)
                    && Connections(port).Contains(name[8..^1]));
        }
        catch (IOException)
        {
            // One of another test has ended meanwhile.
            return false;
        }
    }

    private static IEnumerable<string> Connections(int port) => File.ReadLines("/proc/net/tcp")
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Where(fields => fields[2].EndsWith($":{port:X4}", StringComparison.Ordinal))
        .Select(fields => fields[9]);
}

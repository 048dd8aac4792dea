using System.Runtime.InteropServices;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>The program below a supervisor that ignores or blocks signals, which outlasts exec.</summary>
[NeedsNative]
public sealed class InheritedSignalTests : IDisposable
{
    // The last seven digits are the signals 1 to 28. The C library has 32 and 33 ignored for itself.
    private const string JobFile = """
        { "name": "signals", "workflows": [
          { "name": "command", "kind": "exec", "duration": "1s", "timeout": "9s", "exec": { "command": [
            "sh", "-c", "! grep -E '^Sig(Ign|Blk):.*[1-9a-f].{0,6}$' /proc/self/status"] } },
          { "name": "load", "kind": "http", "duration": "1s", "vus": 1, "http": { "url": "${TARGET}/" } } ] }
        """;

    private readonly DirectoryInfo _out = Directory.CreateTempSubdirectory("hyperscale-test-");

    public void Dispose() => _out.Delete(recursive: true);

    [Fact(Explicit = true)]
    public async Task Workloads_run_with_default_signals_below_a_supervisor_that_ignores_ended_children()
    {
        var job = Path.Combine(_out.FullName, "job.json");
        await File.WriteAllTextAsync(job, JobFile, TestContext.Current.CancellationToken);
        await using var run = CliProcess.StartBy(
            ["env", "--ignore-signal=CHLD", "--ignore-signal=HUP", "--block-signal=USR1"],
            "run", job, "--out", _out.FullName, "--gates", "1", "--datacenters", "1", "--managers", "1",
            "--workers", "1", "--target", "builtin");

        var result = await run.EndAsync();

        Assert.True(result.Code == 0, $"{result.Code}: {result.Out}{result.Error}");
    }

    [Fact]
    public async Task A_server_ends_in_order_below_a_supervisor_that_blocks_signals()
    {
        await using var target = CliProcess.StartBy(["env", "--block-signal"], "target", "--port", "0");
        await target.LineAsync("listening on");

        target.Signal(PosixSignal.SIGTERM);
        var result = await target.EndAsync();

        Assert.Equal((0, ""), (result.Code, result.Error));
        Assert.Contains("target: served 0 requests", result.Out, StringComparison.Ordinal);
    }
}

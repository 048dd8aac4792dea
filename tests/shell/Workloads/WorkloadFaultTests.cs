using System.Runtime.Versioning;
using System.Text;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Workloads;

/// <summary>A workload's process that does not do what ours do.</summary>
[SupportedOSPlatform("linux")]
public sealed class WorkloadFaultTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("workload").FullName;

    public void Dispose() => Directory.Delete(_folder, true);

    [Theory]
    [InlineData("echo nonsense >&3; sleep 60", "malformed report")]
    [InlineData("echo '{}' >&3; sleep 60", "malformed report")]
    [InlineData("echo null >&3; sleep 60", "malformed report")]
    [InlineData("head -c 17000000 /dev/zero >&3; sleep 60", "a line of over")]
    [InlineData("printf '{\"Numb' >&3", "malformed report")]
    [InlineData("echo out of memory; exit 9", "without a result (exit code 9): out of memory", 9)]
    [InlineData("kill -SEGV $$", "without a result (exit code 139)", 139)]
    [InlineData("exec 3>&-; exec sleep 0.1", "without a result (exit code 0)", 0)]
    public async Task A_garbled_process_is_a_fault(string script, string fault, int? exitCode = null)
    {
        await using var attempts = new Attempts(Program(script));
        var exited = await attempts.RunAsync(Attempts.Http("http://127.0.0.1:1/", 100, vus: 1));
        Assert.Contains(fault, exited.Fault, StringComparison.Ordinal);
        Assert.Equal(exitCode, exited.ExitCode);
        Assert.Equal(AttemptStats.None, exited.Stats);
    }

    [Fact]
    public async Task Numbers_told_before_a_crash_are_kept()
    {
        var stats = new AttemptStats(5, 1, 0, 10, LatencyHistogram.From([(100, 4)]), [new("timeout", 1)]);
        var numbers = WorkloadNumbers.Of(new MeasuredLoad(stats));
        var line = Encoding.UTF8.GetString(new WorkloadReport(numbers, null, null).ToLine());
        await using var attempts = new Attempts(Program($"echo '{line.Trim()}' >&3; exit 1"));
        var exited = await attempts.RunAsync(Attempts.Http("http://127.0.0.1:1/", 100, vus: 1));
        Assert.Equal(5, exited.Stats.Requests);
        Assert.Equal(4, exited.Stats.Latency.Count);
        Assert.Equal([new ErrorCount("timeout", 1)], exited.Stats.ErrorKinds);
        Assert.NotNull(exited.Fault);
        Assert.IsType<NodeInput.WorkloadReported>(attempts.Told.First());
    }

    [Theory]
    [InlineData(-1, 0, 0)]
    [InlineData(1, 2, 0)]
    [InlineData(1, 0, 2)]
    public void Numbers_that_contradict_each_other_are_refused(long requests, long errors, long latencies)
    {
        var stats = new AttemptStats(
            requests, errors, 0, 0, LatencyHistogram.From([(100, latencies)]), []);
        var numbers = WorkloadNumbers.Of(new MeasuredLoad(stats));
        Assert.False(numbers.TryRead(out _, out var error));
        Assert.NotEqual("", error);
    }

    private WorkloadProgram Program(string script)
    {
        Needs.Linux();
        var path = Path.Combine(_folder, "program");
        // The scripts report on descriptor 3.
        File.WriteAllText(path, $"#!/bin/sh\n{(Os.IsNative ? "" : "exec 3>&1 1>&2\n")}{script}\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return new WorkloadProgram(path);
    }
}

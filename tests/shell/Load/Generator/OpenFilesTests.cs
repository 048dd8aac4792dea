using System.Runtime.Versioning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Workloads;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using Hyperscale.Det.Tests.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

[SupportedOSPlatform("linux")]
[NeedsLinux]
[Slow]
public sealed class OpenFilesTests
{
    private const int Users = 300;

    // .NET does not tell it.
    private static readonly string Limit = Os.IsNative ? " (limit 200)" : "";

    [Theory]
    [InlineData("ulimit -Sn 200", "", Explicit = true)]
    [InlineData("ulimit -n 200", "not sent: too many open files")]
    public async Task The_limit_of_open_files_is_raised_or_named(string limit, string error)
    {
        // Each user sends once, as the response takes longer than the load. Those that are refused try again.
        using var target = new ScriptedTarget(
            _ => ScriptedResponse.Ok with { Delay = TimeSpan.FromSeconds(2) });
        var stats = await RunAsync(limit, Attempts.Http(target.Url, 1300, vus: Users, timeoutMs: 20_000));
        Assert.Equal(error == "" ? "" : $"{error}{Limit} {stats.Dropped}", Loads.Errors(stats));
        Assert.Equal(target.Requests.Count, stats.Requests);
        Assert.Equal(Users, stats.Requests + stats.Dropped);
        Assert.Equal(error == "", stats.Dropped == 0);
    }

    [Fact(Explicit = true)]
    public async Task A_rate_goes_on_with_what_a_limit_leaves_and_the_target_is_not_blamed()
    {
        // 300 connections would be needed, and each ends with its response.
        using var target = new ScriptedTarget(
            _ => ScriptedResponse.OkAndClose with { Delay = TimeSpan.FromMilliseconds(500) });
        var stats = await RunAsync("ulimit -n 200", Attempts.Http(target.Url, 4000, rate: 600));
        Assert.Equal(0, stats.Errors);
        Assert.Equal(4 * 600, stats.Requests + stats.Dropped);
        Assert.Contains($"not sent: too many open files{Limit} ", Loads.Errors(stats));
        // A stall of the machine can drop requests too, for a reason of its own.
        Assert.All(stats.ErrorKinds, kind => Assert.StartsWith("not sent: ", kind.Kind));
        // Some 160 at once, eight times.
        Assert.InRange(stats.Requests, 300, 1400);
        // A wait for a free connection would delay most requests. A stall of the machine delays a few.
        Assert.InRange(stats.Latency.Quantile(250_000).Milliseconds, 490, 900);
        // Such a wait would come before connecting, where only the generator's own lag can add anything.
        var waited = stats.Traffic!.Of(Phase.Lookup).Quantile(900_000);
        Assert.InRange(waited.Milliseconds, 0, 50 + stats.Lag.Max.Milliseconds);
    }

    private static async Task<AttemptStats> RunAsync(string limit, WorkflowSpec workflow)
    {
        var program = Path.GetTempFileName();
        File.WriteAllText(program, $"#!/bin/sh\n{limit}\nexec '{WorkloadProgram.Own.Path}' \"$@\"\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        try
        {
            await using var attempts = new Attempts(new WorkloadProgram(program));
            var exited = await attempts.RunAsync(workflow);
            Assert.True(exited.Fault is null, exited.Fault);
            return exited.Stats;
        }
        finally
        {
            File.Delete(program);
        }
    }
}

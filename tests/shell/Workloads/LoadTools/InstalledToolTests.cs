using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Workloads.LoadTools;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

/// <summary>Runs the load tools that this machine has against a target that counts.</summary>
public sealed class InstalledToolTests
{
    private const int Users = 2;

    private static readonly string Scripts = Path.Combine(Examples.Directory, "tools");

    [Theory]
    [InlineData(LoadTool.Wrk, "items.lua")]
    [InlineData(LoadTool.Hey, null, Explicit = true)]
    [InlineData(LoadTool.Ab, null, Explicit = true)]
    [InlineData(LoadTool.K6, "visit.js", Explicit = true)]
    public Task A_quick_tool_tells_as_many_requests_as_its_target_has_served(LoadTool tool, string? script) =>
        CompareAsync(tool, script);

    // These take long to start, or to install.
    [Theory(Explicit = true)]
    [InlineData(LoadTool.Siege, null)]
    [InlineData(LoadTool.JMeter, "plan.jmx")]
    [InlineData(LoadTool.Locust, "locustfile.py")]
    [InlineData(LoadTool.Artillery, "visit.yml")]
    [InlineData(LoadTool.Autocannon, null)]
    public Task A_tool_tells_as_many_requests_as_its_target_has_served(LoadTool tool, string? script) =>
        CompareAsync(tool, script);

    private static async Task CompareAsync(LoadTool tool, string? script)
    {
        var name = ToolRules.Of(tool).Name;
        var isMissing = ToolAdapter.Find(tool) is null;
        Assert.SkipWhen(isMissing && tool == LoadTool.JMeter, "neither Debian nor conda-forge has JMeter 5");
        Missing.SkipWhen(isMissing, $"{name} is not installed");
        await using var target = await TargetServer.StartAsync(
            TargetOptions.Default with { ErrorPerMille = 100 }, TestContext.Current.CancellationToken);
        await using var attempts = new Attempts();
        var exited = await attempts.RunSlowlyAsync(Workflow(tool, script, target.Url));

        // Debian 12 has a JMeter that its own libraries keep from reading test plans.
        Assert.SkipWhen(
            Attempts.Text(exited).Contains("ForbiddenClassException", StringComparison.Ordinal),
            "this JMeter cannot read test plans");
        Assert.True(exited is { Fault: null, ExitCode: 0 }, $"{exited.Fault} {Attempts.Text(exited)}");
        var stats = exited.Stats;
        TestContext.Current.SendDiagnosticMessage(
            $"{name}: {stats.Requests} of {target.Served}, {stats.Errors} of {target.Errors} errors, "
            + $"{stats.BytesReceived} bytes, {stats.Succeeded.Count} + {stats.Failed.Count} latencies, "
            + $"p50 {stats.Latency.Quantile(500_000)}, p99 {stats.Latency.Quantile(990_000)}, "
            + $"{string.Join(", ", stats.ErrorKinds)}");
        // A tool leaves out what was on its way at the end. siege also stops printing a little earlier.
        var missingMax = (2 * Users) + (tool == LoadTool.Siege ? target.Served / 50 : 0);
        Assert.InRange(stats.Requests, Math.Max(1, target.Served - missingMax), target.Served);
        Assert.InRange(stats.Errors, target.Errors - (2 * Users), target.Errors);
        Assert.InRange(stats.Latency.Count, stats.Requests - Users, stats.Requests);
        Assert.True(stats.BytesReceived > 0);
    }

    private static WorkflowSpec Workflow(LoadTool tool, string? script, string url)
    {
        var isRate = !ToolRules.Of(tool).HasVus;
        return new WorkflowSpec(
            "visit", WorkflowKind.Tool, 1, Duration.FromSeconds(1), Duration.FromSeconds(30),
            isRate ? null : Users, isRate ? RequestRate.PerSecond(20) : null, [], null, null, null)
        {
            Tool = new ToolSpec(tool, script is null ? null : Path.Combine(Scripts, script), url, []),
        };
    }
}

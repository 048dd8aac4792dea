using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Shell.Workloads;
using Hyperscale.Det.Shell.Workloads.LoadTools;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

/// <summary>Runs the real tools through <see cref="ToolSituations"/>, as jobs of a cluster. The judges are
/// the target's log and the summary that the tool prints.</summary>
/// <remarks>The variable <c>HYPERSCALE_BUILD</c> can name another build of the program to judge.</remarks>
public sealed class ToolSituationTests : IDisposable
{
    private const int SideBySide = 6;
    private const string GateAt = "dev: gate at ";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    // Where a tool says how many requests it has made.
    private static readonly Dictionary<LoadTool, string> Summaries = new()
    {
        [LoadTool.K6] = @"http_reqs\.+: (\d+)",
        [LoadTool.Locust] = @"Aggregated +(\d+) +\d+\(",
        [LoadTool.Wrk] = @"([1-9]\d*) requests in",
        [LoadTool.Ab] = @"Complete requests: +(\d+)",
        [LoadTool.Artillery] = @"(?s)Summary report.*http\.requests: \.+ (\d+)",
    };

    private readonly string _directory = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData(LoadTool.K6, Explicit = true)]
    [InlineData(LoadTool.Locust, Explicit = true)]
    [InlineData(LoadTool.Wrk, Explicit = true)]
    [InlineData(LoadTool.Hey, Explicit = true)]
    [InlineData(LoadTool.Ab, Explicit = true)]
    public Task The_result_says_what_the_target_and_the_tool_saw(LoadTool tool) => JudgeAsync(tool);

    // These take long to start or to install, or sometimes hang at their end.
    [Theory(Explicit = true)]
    [InlineData(LoadTool.Siege)]
    [InlineData(LoadTool.Artillery)]
    [InlineData(LoadTool.Autocannon)]
    public Task The_result_says_what_the_target_and_a_slow_tool_saw(LoadTool tool) => JudgeAsync(tool);

    private async Task JudgeAsync(LoadTool tool)
    {
        Missing.SkipWhen(ToolAdapter.Find(tool) is null, $"{ToolRules.Of(tool).Name} is not installed");
        // A busy machine must not make the worker refuse work, or slow a tool down.
        await using var dev = CliProcess.StartBuild(
            "env", "RESOURCE_GUARD_ENABLED=false",
            Environment.GetEnvironmentVariable("HYPERSCALE_BUILD") ?? WorkloadProgram.Own.Path,
            "dev", "--gates", "1", "--datacenters", "1", "--managers", "1", "--workers", "1", "--cores", "16",
            "--http", "127.0.0.1:0");
        var gate = new Uri((await dev.LineAsync(GateAt))[GateAt.Length..]);
        await dev.LineAsync("ready in");
        var situations = ToolSituations.Of(tool);
        var differences = new string?[situations.Count];
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = SideBySide,
            CancellationToken = TestContext.Current.CancellationToken,
        };
        await Parallel.ForAsync(0, situations.Count, options, async (i, cancellation) =>
            differences[i] = await RunAsync(tool, situations[i], gate, cancellation));
        dev.Signal(PosixSignal.SIGINT);
        await dev.EndAsync();

        var found = differences.OfType<string>().ToList();
        Assert.True(found.Count == 0, $"{found.Count} of {situations.Count} differ:\n{string.Concat(found)}");
    }

    /// <summary>What differs; null if nothing does.</summary>
    private async Task<string?> RunAsync(
        LoadTool tool, ToolSituation situation, Uri gate, CancellationToken cancellation)
    {
        using var target = new ScriptedTarget(situation.Answer);
        // It holds a port on which nobody listens.
        using var refusing = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        refusing.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var url = situation.Target == TargetMood.Refusing ? $"http://{refusing.LocalEndPoint}" : target.Url;
        var job = LocalJob.Open(WriteJob(tool, situation));
        job.CheckOrThrow(url);

        using var client = new GateClient([gate], TimeProvider.System);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(Patience);
        await client.SendFilesAsync(job.Files, deadline.Token);
        var key = IdempotencyKey.Of("test", 1, (ulong)Random.Shared.NextInt64());
        var id = (await client.SubmitAsync(job.Bytes, url, key, new(null, []), deadline.Token)).Id;
        StatusJson status;
        while (!(status = await client.GetAsync(id, deadline.Token, isPatient: true)).IsTerminal)
            await Task.Delay(300, deadline.Token);

        var (report, workflow) = (status.Report!, status.Slots[0].Workflows[0]);
        List<string> wrong =
        [
            .. CompareCounts(situation, report.Totals, target.Requests),
            .. CompareEnd(situation, report, workflow, target.Requests.Count),
            .. CompareSummary(tool, report.Totals, workflow.Output ?? ""),
        ];
        if (situation.Holds?.Invoke(report.Totals, target.Requests) == false) wrong.Add("its rule is broken");
        return wrong.Count == 0 ? null : $"* {situation.Name}: {string.Join("; ", wrong)}\n"
            + $"  {report.Totals}\n  {workflow.Reason}; {string.Join("; ", report.Notes)}\n"
            + $"  {string.Concat((workflow.Output ?? "").TakeLast(400))}\n";
    }

    private static IEnumerable<string> CompareCounts(
        ToolSituation situation, NumbersJson numbers, IReadOnlyCollection<ScriptedRequest> log)
    {
        var counted = log.Where(situation.Counted ?? (_ => true)).ToList();
        var (requests, errors) = situation.Target == TargetMood.Refusing
            ? (numbers.Requests, numbers.Requests)
            : (counted.Count, counted.Count(situation.IsFailed));
        if (numbers.Requests > requests || numbers.Requests < requests - situation.OpenMax)
            yield return $"{numbers.Requests} requests, but the target got {requests}";
        // What is missing can have been an error.
        if (numbers.Errors > errors || numbers.Errors < errors - Math.Max(0, requests - numbers.Requests))
            yield return $"{numbers.Errors} errors, but the target saw {errors}";
        var kinds = numbers.ErrorKinds.Sum(kind => kind.Count);
        if (kinds != numbers.Errors + numbers.Dropped) yield return $"the kinds of errors add up to {kinds}";
    }

    private static IEnumerable<string> CompareEnd(
        ToolSituation situation, ReportJson report, WorkflowJson workflow, int logged)
    {
        if (workflow.Attempts > 1 && logged > 0) yield return $"the load was made {workflow.Attempts} times";
        if (situation.Fails != (report.State == JobState.Failed)) yield return $"the job is {report.State}";
        var said = string.Join('\n', [workflow.Reason, .. report.Notes]);
        if (situation.Says is { } words && !said.Contains(words, StringComparison.Ordinal))
            yield return $"the result does not say '{words}'";
    }

    private static IEnumerable<string> CompareSummary(LoadTool tool, NumbersJson numbers, string output)
    {
        if (Summaries.TryGetValue(tool, out var pattern)
            && Regex.Match(output, pattern) is { Success: true } summary
            && long.Parse(summary.Groups[1].Value, CultureInfo.InvariantCulture) != numbers.Requests)
            yield return $"{numbers.Requests} requests, but the tool says {summary.Groups[1].Value}";
        if (Regex.Match(output, @"dropped_iterations\.+: (\d+)") is { Success: true } dropped
            && long.Parse(dropped.Groups[1].Value, CultureInfo.InvariantCulture) != numbers.Dropped)
            yield return $"{numbers.Dropped} dropped, but the tool says {dropped.Groups[1].Value}";
    }

    private string WriteJob(LoadTool tool, ToolSituation situation)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_directory, Path.GetRandomFileName())).FullName;
        var script = situation.Script ?? ToolScripts.Usual(tool);
        if (script is not null) File.WriteAllText(Path.Combine(folder, ToolScripts.FileOf(tool)), script);
        var path = Path.Combine(folder, "job.yaml");
        File.WriteAllText(path, $$"""
            name: situation
            retryBudgetPerWorkflow: 1
            workflows: [{
              name: w, kind: {{ToolRules.Of(tool).Name}}, {{situation.LoadOf(tool)}}
              duration: {{situation.Seconds}}s, timeout: {{situation.TimeoutSeconds}}s,
              tool: {
                url: "${TARGET}", {{(script is null ? "" : $"script: {ToolScripts.FileOf(tool)},")}}
                arguments: [{{string.Join(", ", situation.Arguments.Select(text => $"'{text}'"))}}] } }]
            """);
        return path;
    }
}

using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Workloads;
using Hyperscale.Det.Shell.Workloads.LoadTools;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using Hyperscale.Det.Tests.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>The program as it runs on Windows and macOS.</summary>
public sealed class PortableTests : IDisposable
{
    private static readonly (string, string) Portable = (PlatformSetting.Variable, PlatformSetting.Portable);

    private readonly string _out = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_out, recursive: true);

    [Fact(Explicit = true)]
    public async Task A_job_with_a_file_sends_what_its_result_says()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        Directory.CreateDirectory(Path.Combine(_out, "data"));
        File.WriteAllText(Path.Combine(_out, "data", "users.csv"), "name\r\nanna\r\nbert\r\n");
        await using var run = Run(
            $$"""
            data: { users: 'data\users.csv' }
            workflows:
              - { name: w, kind: http, vus: 2, iterations: 40, duration: 60s,
                  steps: [{ url: "{{target.Url}}/${users.name}" }] }
            """);

        Assert.Equal(0, (await run.EndAsync()).Code);
        Assert.Equal((40, 40, 0), (target.Requests.Count, Report().Totals.Requests, Report().Totals.Errors));
    }

    [Fact(Explicit = true)]
    public async Task The_results_of_a_load_tool_come_through_a_file()
    {
        Missing.SkipWhen(ToolAdapter.Find(LoadTool.Wrk) is null, "wrk is not installed");
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        await using var run = Run(
            $$"""
            workflows: [{ name: w, kind: wrk, vus: 1, duration: 2s, tool: { url: "{{target.Url}}" } }]
            """);

        Assert.Equal(0, (await run.EndAsync()).Code);
        // The last request was on its way.
        var served = target.Requests.Count;
        Assert.InRange(Report().Totals.Requests, Math.Max(1, served - 1), served);
    }

    [Fact(Explicit = true)]
    public async Task No_load_and_no_command_outlives_a_killed_worker()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var waiting = "{ name: load, kind: http, vus: 1, duration: 600s, "
            + $"http: {{ url: 'http://{silent.LocalEndpoint}/', timeout: 300s }} }}";
        // The command has a child of its own, which waits for an answer.
        var command = JsonSerializer.Serialize((string[])
        [
            .. OperatingSystem.IsWindows() ? ["cmd", "/c"] : (string[])["sh", "-c", "\"$0\" \"$@\"; exit"],
            WorkloadProgram.Own.Path, "try", Write("child.yaml", $"workflows: [{waiting}]"),
        ]);
        await using var run = Run(
            $$"""
            workflows:
              - { name: command, kind: exec, duration: 600s, exec: { command: {{command}} } }
              - {{waiting}}
            """);
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        using var first = await silent.AcceptSocketAsync(patience.Token);
        using var second = await silent.AcceptSocketAsync(patience.Token);

        await run.KillAsync();

        await UntilClosedAsync(first, patience.Token);
        await UntilClosedAsync(second, patience.Token);
    }

    [Fact(Explicit = true)]
    [NeedsLinux]
    public async Task A_Ctrl_C_for_the_whole_terminal_cancels_the_job_and_keeps_its_numbers()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        await using var run = CliProcess.StartBy(
            ["setsid", "env", $"{PlatformSetting.Variable}={PlatformSetting.Portable}"],
            Arguments(
                $$"""
                workflows: [{ name: w, kind: http, rate: 20, duration: 60s, http: { url: "{{target.Url}}" } }]
                """));
        await WaitFor.TrueAsync(() => target.Requests.Count > 20);

        NativeProcess.SignalGroup(run.Id, 2);
        var result = await run.EndAsync();

        Assert.Equal(4, result.Code);
        Assert.Contains("w cancelled after 1 attempt", result.Out);
        Assert.DoesNotContain("without a result", result.Out);
        Assert.NotEqual(0, Report().Totals.Requests);
    }

    [Fact(Explicit = true)]
    [NeedsLinux]
    public async Task A_Ctrl_C_for_the_whole_terminal_leaves_no_child_of_a_command()
    {
        var mark = $"600.{Random.Shared.Next()}";
        await using var run = CliProcess.StartBy(
            ["setsid", "env", $"{PlatformSetting.Variable}={PlatformSetting.Portable}"],
            Arguments(
                $$"""
                workflows:
                  - { name: w, kind: exec, duration: 600s,
                      exec: { command: [sh, -c, "sleep {{mark}} & wait"] } }
                """));
        await WaitFor.TrueAsync(() => Attempts.Living(mark) == 1);

        NativeProcess.SignalGroup(run.Id, 2);

        Assert.Equal(4, (await run.EndAsync()).Code);
        await WaitFor.TrueAsync(() => Attempts.Living(mark) == 0);
    }

    [Fact]
    public async Task Doctor_says_what_differs()
    {
        await using var doctor = CliProcess.StartWith(Portable, "doctor", "--json");
        var findings = JsonSerializer.Deserialize((await doctor.EndAsync()).Out, ApiJson.Compact.DoctorJson)!;

        Assert.Equal(("portable", "portable"), (findings.Platform, findings.Enforcer));
        Assert.Contains(findings.Differences, difference => difference.Contains("CPU budget"));
    }

    [Fact]
    public async Task An_unknown_platform_is_refused()
    {
        await using var doctor = CliProcess.StartWith((PlatformSetting.Variable, "windows"), "doctor");
        var result = await doctor.EndAsync();

        Assert.Equal(
            (2, "hyperscale: HYPERSCALE_PLATFORM is 'windows'; use native or portable"),
            (result.Code, result.Error.Trim()));
    }

    [Theory]
    [InlineData("run.sh", "echo\r\n", true)]
    [InlineData("run", "#!/bin/sh\r\necho\r\n", true)]
    [InlineData("run.sh", "#!/bin/sh\nprintf 'a\r\n'\n", false)]
    [InlineData("run.cmd", "echo\r\n", false)]
    public void A_script_with_the_line_ends_of_Windows_gets_a_note(string name, string text, bool hasNote)
    {
        File.WriteAllText(Path.Combine(_out, name), text);
        var job = Write(
            "job.yaml",
            $$"""
            files: [{{name}}]
            workflows: [{ name: w, kind: exec, duration: 1s, exec: { command: [./{{name}}] } }]
            """);
        List<JobNote> notes = [];

        Assert.NotNull(LocalJob.Open(job).Check(null, [], notes));
        Assert.Equal(hasNote, notes.Any(note => note.Message.Contains($"{name} has Windows line endings")));
    }

    [Fact]
    public void A_command_that_names_its_file_with_a_backslash_gets_a_note()
    {
        File.WriteAllText(Path.Combine(_out, "run.sh"), "echo\n");
        var job = Write(
            "job.yaml",
            """
            files: [run.sh]
            workflows: [{ name: w, kind: exec, duration: 1s, exec: { command: [sh, '.\run.sh', 'a\b'] } }]
            """);
        List<JobNote> notes = [];

        Assert.NotNull(LocalJob.Open(job).Check(null, [], notes));
        Assert.EndsWith("only Windows finds; write ./run.sh", Assert.Single(notes).Message);
    }

    private static async Task UntilClosedAsync(Socket connection, CancellationToken patience)
    {
        try
        {
            while (await connection.ReceiveAsync(new byte[1024], patience) > 0)
            {
            }
        }
        // Windows resets the connections of a killed process.
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionReset)
        {
        }
    }

    private CliProcess Run(string job) => CliProcess.StartWith(Portable, Arguments(job));

    private string[] Arguments(string job) =>
    [
        "run", Write("job.yaml", job), "--out", _out, "--gates", "1", "--datacenters", "1", "--managers", "1",
        "--workers", "1", "--cores", "2",
    ];

    private string Write(string name, string job)
    {
        File.WriteAllText(Path.Combine(_out, name), $"name: portable\n{job}");
        return Path.Combine(_out, name);
    }

    private ReportJson Report() => JsonSerializer.Deserialize(
        File.ReadAllText(Path.Combine(_out, "report.json")), ApiJson.Compact.ReportJson)!;
}

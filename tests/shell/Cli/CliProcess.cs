using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Platform.Portable;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>The real program as a child process; disposing it leaves nothing of it.</summary>
internal sealed class CliProcess : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly LineWatch _out;
    private readonly LineWatch _errors;

    private CliProcess(Process process)
    {
        _process = process;
        _out = new LineWatch(process.StandardOutput);
        _errors = new LineWatch(process.StandardError);
    }

    public int Id => _process.Id;

    /// <summary>What it wrote to standard output so far.</summary>
    public IReadOnlyCollection<string> Lines => _out.Lines;

    /// <summary>The same of standard error.</summary>
    public IReadOnlyCollection<string> ErrorLines => _errors.Lines;

    public static CliProcess Start(params string[] arguments) => StartWith(null, arguments);

    /// <summary>Starts it with one variable more in its environment.</summary>
    public static CliProcess StartWith((string Name, string Value)? variable, params string[] arguments) =>
        Start(variable, [WorkloadProgram.Own.Path, .. arguments]);

    /// <summary>Starts another build of the program.</summary>
    public static CliProcess StartBuild(string program, params string[] arguments) =>
        Start(null, [program, .. arguments]);

    /// <summary>Has another program start it, which becomes it.</summary>
    public static CliProcess StartBy(string[] starter, params string[] arguments)
    {
        Needs.Linux();
        return Start(null, [.. starter, WorkloadProgram.Own.Path, .. arguments]);
    }

    private static CliProcess Start((string Name, string Value)? variable, string[] command)
    {
        if (command is [_, "gate" or "manager" or "worker" or "up" or "stop-load", ..]) Needs.Linux();
        // A shell starts background jobs with SIGINT ignored, and their children inherit that.
        if (OperatingSystem.IsLinux()) command = ["env", "--default-signal=INT,QUIT", .. command];
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
        };
        if (variable is var (name, value)) start.Environment[name] = value;
        return new CliProcess(Process.Start(start)!);
    }

    /// <summary>Runs it to its end.</summary>
    public static async Task<CliResult> RunAsync(params string[] arguments)
    {
        await using var process = Start(arguments);
        return await process.EndAsync();
    }

    public async Task<CliResult> EndAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(Patience);
        return new CliResult(
            _process.ExitCode,
            await _out.AllAsync().WaitAsync(Patience),
            await _errors.AllAsync().WaitAsync(Patience));
    }

    /// <summary>The first line on standard output, past or to come, that contains the text.</summary>
    public Task<string> LineAsync(string text) => FindAsync(_out, text);

    /// <summary>The same of standard error.</summary>
    public Task<string> ErrorAsync(string text) => FindAsync(_errors, text);

    public void Signal(PosixSignal signal) => Send(signal is PosixSignal.SIGINT ? 2 : 15);

    /// <summary>Stops it as a machine that sleeps would, without what it has started.</summary>
    public void Pause() => Send(NativeProcess.SignalStop);

    public void Resume() => Send(NativeProcess.SignalContinue);

    /// <summary>Ends it as a power failure would.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync().WaitAsync(Patience);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited) PortableChildren.KillTree(_process);
        await _process.WaitForExitAsync();
        await _out.AllAsync();
        await _errors.AllAsync();
        _process.Dispose();
    }

    private void Send(int signal)
    {
        Needs.Linux();
        NativeProcess.Signal(_process.Id, signal);
    }

    private async Task<string> FindAsync(LineWatch lines, string text) =>
        await lines.FindAsync(text).WaitAsync(Patience)
        ?? throw new InvalidOperationException(
            $"no line with '{text}' in:\n{await _out.AllAsync()}\n{await _errors.AllAsync()}");
}

internal sealed record CliResult(int Code, string Out, string Error)
{
    /// <summary>Standard error without the notices that a gate took 10 s or more, which a busy machine can
    /// cause. An earlier notice stays, and so does an all-clear that follows none. A job's page is no
    /// complaint either. Nor is the wait of a first job whose workers have no lease yet.</summary>
    public string Complaints => Regex.Replace(
        Error,
        @"(?m)^(hyperscale: still waiting for a gate after \d\d+ s: .*\n)+"
        + @"(hyperscale: \S+ answers now\r?\n)?|^hyperscale: page: \S+\r?\n"
        + @"|^hyperscale: waiting for 1 free core in dc-a; no worker can take it\r?\n",
        "");
}

using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Testing;

namespace Hyperscale.Det.Shell.Cli.Library;

/// <summary>The embedded cluster of one test, as a child process that runs <see cref="TestClusterCommand"/>.
/// </summary>
/// <remarks>In the test's own process it would share threads and collections with the service under test,
/// and nobody would clean up after a kill.</remarks>
internal sealed class ClusterProcess : IAsyncDisposable
{
    private const int ErrorLinesMax = 20;

    // Longer than the cluster's own limits, which have better messages.
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(20);

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _errors = new();
    private string? _folder;

    /// <param name="program">The path of this program's assembly.</param>
    /// <param name="secrets">Environment variables that workloads must not inherit.</param>
    public ClusterProcess(string program, JobSpec job, IEnumerable<string> secrets)
    {
        var start = new ProcessStartInfo(Dotnet(), [program, .. TestClusterCommand.ArgumentsFor(job)])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            CreateNoWindow = true,
        };
        // The test's profiler and hooks would slow the load, and a killed process leaves its debug pipes.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        foreach (var name in secrets.Append("DOTNET_STARTUP_HOOKS")) start.Environment.Remove(name);
        try
        {
            _process = Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new HyperscaleException($"the embedded cluster needs the program 'dotnet': {e.Message}", e);
        }

        _process.ErrorDataReceived += (_, line) =>
        {
            if (line.Data is { } text && _errors.Count < ErrorLinesMax) _errors.Enqueue(text);
        };
        _process.BeginErrorReadLine();
    }

    /// <param name="work">Gets the gate, and a token that is cancelled if the cluster ends.</param>
    public async Task<T> UseAsync<T>(
        Func<Uri, CancellationToken, Task<T>> work, CancellationToken cancellation)
    {
        using var alive = new CancellationTokenSource();
        if ((await ReadLineAsync(cancellation))?.Split(' ') is [var gate, var folder])
        {
            var working = work(new Uri(gate), alive.Token);
            _folder = Uri.UnescapeDataString(folder);
            await Task.WhenAny(working, _process.WaitForExitAsync(alive.Token));
            await alive.CancelAsync();
            try
            {
                return await working;
            }
            // The cluster's own words say more.
            catch (Exception e)
                when (e is OperationCanceledException or OutcomeUnknownException && _process.HasExited)
            {
                cancellation.ThrowIfCancellationRequested();
            }
        }

        await StopAsync();
        throw new HyperscaleException(string.Join(
            '\n', _errors.Prepend($"the embedded cluster ended early, with exit code {_process.ExitCode}")));
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        // A cluster that was killed has left it.
        if (_folder is not null) TemporaryFolder.Delete(_folder);
        _process.StandardOutput.Dispose();
        _process.Dispose();
    }

    // The one that runs the test, which need not be on the PATH. A self-contained test has none.
    private static string Dotnet()
    {
        var name = OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet";
        var own = Path.GetFullPath($"../../../{name}", RuntimeEnvironment.GetRuntimeDirectory());
        return File.Exists(own) ? own : name;
    }

    /// <summary>Null if the cluster ends without one.</summary>
    private async Task<string?> ReadLineAsync(CancellationToken cancellation)
    {
        try
        {
            return await _process.StandardOutput.ReadLineAsync(cancellation).AsTask()
                .WaitAsync(StartMax, cancellation);
        }
        catch (TimeoutException e)
        {
            throw new HyperscaleException(
                $"the embedded cluster did not start in {StartMax.TotalSeconds} s; run fewer at once", e);
        }
    }

    private async Task StopAsync()
    {
        _process.StandardInput.Close();
        try
        {
            await _process.WaitForExitAsync().WaitAsync(StopMax);
        }
        catch (TimeoutException)
        {
            _process.Kill(entireProcessTree: true);
            _process.WaitForExit(StopMax);
        }
    }
}

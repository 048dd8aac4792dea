using System.ComponentModel;
using System.Diagnostics;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>Starts processes by .NET's own calls.</summary>
internal sealed class PortableChildren : IChildren
{
    private const int KillTriesMax = 5;

    public IWorkloadChild StartWorkload(IReadOnlyList<string> command, IReadOnlyList<string> environment)
    {
        // On Windows, a workload gets a hidden console of its own, which no Ctrl-C reaches.
        var start = new ProcessStartInfo(Find(command[0]), command.Skip(1)) { CreateNoWindow = true };
        return new PortableWorkloadChild(Start(command[0], start, environment));
    }

    public ICommandTree NewCommandTree() => new PortableCommandTree();

    /// <summary>Only names: the supervisor makes the folder.</summary>
    public ToolPaths NewToolPaths()
    {
        var folder = TemporaryFolder.NewPath(Path.GetTempPath(), "hyperscale-tool-");
        return new ToolPaths(Path.Combine(folder, "results"), Path.Combine(folder, "messages"));
    }

    /// <summary>Starts a user's command. This process is its supervisor.</summary>
    public static Process StartCommand(IReadOnlyList<string> command, IReadOnlyList<string> environment) =>
        Start(command[0], StartOf(Find(command[0]), command), environment);

    /// <summary>Kills a process and its descendants. Those whose parent has ended are not found, except for
    /// this process's own children on Windows.</summary>
    /// <remarks>Try this on macOS before moving to a runtime after .NET 10. The kill of a tree is reported to
    /// hang there (dotnet/runtime#131944).</remarks>
    public static void KillTree(Process process)
    {
        for (var tries = 1; tries <= KillTriesMax; tries++)
        {
            try
            {
                // The last try depends on no other process.
                process.Kill(entireProcessTree: tries < KillTriesMax);
                return;
            }
            // .NET looks at all processes, and can fail over one that just starts or ends. If a process is
            // left, whoever waits for its end tells the user.
            catch (Exception e) when (
                e is Win32Exception or AggregateException or InvalidOperationException or ArgumentException)
            {
            }
        }
    }

    private static string Find(string name) =>
        ProgramSearch.Find(name) ?? throw ProgramStartException.Of(name, ProgramStartException.NoSuchFile);

    /// <summary>Starts a program with pipes for its input and both outputs.</summary>
    private static Process Start(string name, ProcessStartInfo start, IReadOnlyList<string> environment)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        start.Environment.Clear();
        foreach (var variable in environment)
        {
            // Windows has names that begin with the sign.
            var sign = variable.IndexOf('=', 1);
            start.Environment[variable[..sign]] = variable[(sign + 1)..];
        }

        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw ProgramStartException.Of(name, e.NativeErrorCode);
        }
    }

    private static ProcessStartInfo StartOf(string program, IReadOnlyList<string> command)
    {
        if (OperatingSystem.IsWindows())
            return BatchFile.Is(program)
                ? BatchFile.StartOf(program, command.Skip(1))
                : new ProcessStartInfo(program, command.Skip(1));
        if (!ProgramSearch.IsExecutable(program))
            throw ProgramStartException.Of(command[0], ProgramStartException.AccessDenied);
        // It shares the worker's terminal. If a Ctrl-C ended it, nobody would find what it has started.
        return new ProcessStartInfo(
            "/bin/sh", ["-c", "trap '' INT QUIT HUP; exec \"$0\" \"$@\"", program, .. command.Skip(1)]);
    }
}

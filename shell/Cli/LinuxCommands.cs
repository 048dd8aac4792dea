using System.CommandLine;
using System.CommandLine.Invocation;

namespace Hyperscale.Det.Shell.Cli;

/// <summary>The commands that run or stop the nodes of a real cluster. Only Linux gives them what their
/// promises rest on: names forced to disk, and workloads that cannot get away.</summary>
internal static class LinuxCommands
{
    private static readonly string[] Names = ["gate", "manager", "worker", "up", "stop-load"];

    /// <summary>What the user is told on another system; null if this command line works there.</summary>
    public static string? RefusalOf(ParseResult parsed) =>
        parsed.CommandResult.Command.Name is var name && Names.Contains(name)
        && (parsed.Action is ParseErrorAction || parsed.Action == parsed.CommandResult.Command.Action)
            ? $"'{name}' works only on Linux; for a cluster on this machine, use 'hyperscale dev'"
            : null;
}

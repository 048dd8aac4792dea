using System.CommandLine;
using System.CommandLine.Parsing;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Cli;

/// <summary>The commands that always make hashes or keys.</summary>
internal static class CryptoCommands
{
    private static readonly string[] Names =
    [
        "run", "submit", "limit", "try", "dev", "setup", "up", "token", "join-token", "certs", "gate",
        "manager", "worker",
    ];

    /// <summary>What the user is told; null if this machine has what the command line needs.</summary>
    public static string? RefusalOf(ParseResult parsed) =>
        parsed.Action == parsed.CommandResult.Command.Action
        && parsed.RootCommandResult.Children.OfType<CommandResult>()
            .Any(result => Names.Contains(result.Command.Name))
            ? CryptoLibrary.Fault
            : null;
}

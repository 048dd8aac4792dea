using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Terminal;

/// <summary>Ends a command with an exit code and one line on standard error for each message.</summary>
public sealed class CliException(ExitCode code, params IReadOnlyList<string> messages)
    : Exception(string.Join('\n', messages))
{
    public ExitCode Code { get; } = code;

    public IReadOnlyList<string> Messages { get; } = messages;

    /// <summary>The gate's response, if that is the cause.</summary>
    public ProblemJson? Problem { get; init; }

    /// <summary>Whether a change may have been made all the same.</summary>
    public bool IsInDoubt { get; init; }
}

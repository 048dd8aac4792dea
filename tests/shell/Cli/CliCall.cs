using System.Runtime.CompilerServices;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>Runs a command in this process. A new process compiles all its code again, which takes seconds.
/// Use <see cref="CliProcess"/> where the process is the subject: its signals, limits or death.</summary>
internal static class CliCall
{
    /// <summary>The options for the smallest cluster.</summary>
    public static readonly string[] Small =
        ["--gates", "1", "--datacenters", "1", "--managers", "1", "--workers", "1"];

    public static async Task<CliResult> RunAsync(params string[] arguments)
    {
        using StringWriter output = new(), errors = new();
        var context = new CliContext(output, errors, false, false, 120, TimeProvider.System);
        var code = await CliProgram.RunAsync(arguments, context).WaitAsync(CliProcess.Patience);
        return new CliResult(code, output.ToString(), errors.ToString());
    }

    // What a user keeps between two calls is not this user's. Child processes inherit it.
    [ModuleInitializer]
    internal static void KeepStateApart() => Environment.SetEnvironmentVariable(
        "XDG_STATE_HOME", Path.Combine(Path.GetTempPath(), $"hyperscale-test-state-{Environment.UserName}"));
}

using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli;

/// <summary>Lists the commands in their groups. For one command, it adds its explanation to the usual help.
/// </summary>
internal sealed class FullHelp(HelpAction usual, IReadOnlyList<CommandGroup> groups)
    : SynchronousCommandLineAction
{
    internal const string ExitCodes = """
        Exit codes:
          0 ok   1 internal error   2 wrong usage or invalid job   3 job failed   4 job cancelled
          5 no cluster reachable   6 the result crossed a threshold of the job
          7 inconclusive: too much load is missing, or the baseline ran elsewhere
        """;

    private static readonly IReadOnlyList<(string Name, string? Meaning)> Variables =
    [
        ("HYPERSCALE_GATE", "A cluster's gates, which take jobs: URL,URL. 'run' and 'limit' ignore it"),
        ("HYPERSCALE_TOKEN", "Your token, if the gates ask for one"),
        ("HYPERSCALE_CA", "File with the certificate authority of the gates"),
        ("HYPERSCALE_SECURITY", "'open' lets everybody use ports that have no TLS or no tokens"),
        ("NO_COLOR", "If set, there are no colors"),
        ("XDG_STATE_HOME", "Where idempotency keys are kept; ~/.local/state by default"),
    ];

    private const string Start = """
        Usage:
          hyperscale COMMAND [options]
          hyperscale COMMAND --help

        A first job, which needs no cluster and no server of yours:
          hyperscale new
          hyperscale run job.yaml

        One address of yours, without a job file:
          hyperscale run http://127.0.0.1:8080/ --rate 10 --duration 30s
        """;

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var command = parseResult.CommandResult.Command;
        var output = parseResult.InvocationConfiguration.Output;
        if (command is RootCommand) WriteOverview(command, output);
        else usual.Invoke(parseResult);
        if (command is DescribedCommand described) output.WriteLine(described.More);
        return (int)ExitCode.Ok;
    }

    private void WriteOverview(Command root, TextWriter output)
    {
        output.WriteLine($"{root.Description}\n\n{Start}");
        foreach (var (title, commands) in groups)
            Write(title, commands.Select(one => (CommandGroup.UsageOf(one), one.Description)));
        Write("Options", root.Options.Select(option => (option.Name, option.Description)));
        Write("Environment variables", Variables);
        output.WriteLine($"\n{ExitCodes}");

        void Write(string title, IEnumerable<(string Name, string? Meaning)> rows)
        {
            output.WriteLine($"\n{title}:");
            foreach (var (name, meaning) in rows) output.WriteLine($"  {name,-19}  {meaning}");
        }
    }
}

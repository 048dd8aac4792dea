using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Coyote.Suites;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Studies.Day;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Lists the commands in their groups. For one command, it adds the long lists of choices, an
/// explanation and examples to the usual help.</summary>
internal sealed class FullHelp(HelpAction usual, IReadOnlyList<(string Title, Command[] Commands)> groups)
    : SynchronousCommandLineAction
{
    private const string Start = """
        Usage:
          hyperscale-sim COMMAND [options]
          hyperscale-sim COMMAND --help

        Run 100 small clusters with faults:
          hyperscale-sim run --profile smoke

        Plant a bug, look at its failure, and make a test of it:
          hyperscale-sim replay --seed 12 --mutant the-last-retry-is-withheld --html run.html
          hyperscale-sim shrink --seed 12 --mutant the-last-retry-is-withheld --test LastRetryTests.cs

        Let Coyote try every order of repeated submissions:
          hyperscale-sim explore --coyote --complete 1 --suite duplicate-submissions
        """;

    private const string End = """

        Options:
          --help         Show help and usage information
          --version      Show the version and the commit

        Exit codes:
          0 ok   1 a rule was broken, or another check failed   2 wrong usage or unreadable input
        """;

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        if (parseResult.CommandResult.Command is not DescribedCommand command)
        {
            output.WriteLine($"{parseResult.RootCommandResult.Command.Description}\n\n{Start}");
            foreach (var (title, commands) in groups)
            {
                output.WriteLine($"\n{title}:");
                foreach (var one in commands) output.WriteLine($"  {UsageOf(one),-13}  {one.Description}");
            }

            output.WriteLine(End);
            return SimCommands.Ok;
        }

        foreach (var option in command.Options) option.HelpName ??= NameValueOf(option);
        usual.Invoke(parseResult);
        foreach (var option in command.Options)
            if (ListChoices(command, option) is { } choices) output.WriteLine($"{choices}\n");
        output.WriteLine(command.More);
        return SimCommands.Ok;
    }

    private static string UsageOf(Command command) => command switch
    {
        { Subcommands: [var only] } => $"{command.Name} {only.Name}",
        { Arguments: [{ Arity.MinimumNumberOfValues: 0 } word] } => $"{command.Name} [{word.Name}]",
        { Arguments: [var files] } => $"{command.Name} {files.Name}...",
        _ => command.Name,
    };

    private static string? NameValueOf(Option option) => option switch
    {
        Option<FileInfo> => "FILE",
        Option<DirectoryInfo> => "DIR",
        Option<int> or Option<long> or Option<ulong> or Option<long?> or Option<ulong?> => "N",
        _ => null,
    };

    /// <summary>These lists would make the table of options too wide.</summary>
    private static string? ListChoices(Command command, Option option) => (command.Name, option.Name) switch
    {
        (_, "--profile") => List("Profiles", AllProfiles.List.Select(one => $"{one.Name,-13}  {one.About}")),
        (_, "--suite") => List("Suites", [string.Join(", ", Suite.All.Select(one => one.Name))]),
        (_, "--strategy") => List("Strategies", [string.Join(", ", Strategy.All.Select(one => one.Name))]),
        ("day", "--only") => List("Variants", Enum.GetNames<DayVariant>()),
        _ => null,
    };

    private static string List(string title, IEnumerable<string> lines) =>
        $"{title}:\n  {string.Join("\n  ", lines)}";
}

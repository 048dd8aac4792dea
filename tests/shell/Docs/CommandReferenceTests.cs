using System.CommandLine;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>The help is the reference of commands, so it explains every command.</summary>
public sealed class CommandReferenceTests
{
    private static readonly IReadOnlyList<CommandGroup> Groups =
        CommandGroup.All(ContextOf(TextWriter.Null), new Option<bool>("--verbose"));

    public static TheoryData<string> Names =>
        [.. Groups.SelectMany(group => group.Commands).Select(command => command.Name)];

    [Fact]
    public async Task The_help_lists_the_commands_of_testers_first() => Assert.Matches(
        @"(?s)\nWrite a job:\n  new \[FILE\] .*\n  run JOB.*\nSet up a cluster:\n.*HYPERSCALE_TOKEN",
        await HelpAsync());

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Every_command_explains_itself_with_an_example(string command) => Assert.Contains(
        $"Examples:\n  hyperscale {command}", await HelpAsync(command), StringComparison.Ordinal);

    private static async Task<string> HelpAsync(params string[] command)
    {
        using var output = new StringWriter { NewLine = "\n" };
        Assert.Equal(0, await CliProgram.RunAsync([.. command, "--help"], ContextOf(output)));
        // An installed program has no checkout.
        Assert.DoesNotMatch(@"\b(shell|core|sim|tests)/", output.ToString());
        return output.ToString();
    }

    private static CliContext ContextOf(TextWriter output) =>
        new(output, TextWriter.Null, false, false, 120, TimeProvider.System);
}

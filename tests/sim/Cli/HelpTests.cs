using System.CommandLine;
using System.Text.RegularExpressions;
using Hyperscale.Det.Sim.Cli;
using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Search.Profiles;

namespace Hyperscale.Det.Tests.Sim.Cli;

public sealed class HelpTests
{
    public static TheoryData<string> Commands =>
        ["", "study day", .. SimCommands.CreateRoot(active: null).Subcommands.Select(one => one.Name)];

    [Theory]
    [MemberData(nameof(Commands))]
    public void A_help_has_valid_examples(string command)
    {
        var examples = Regex.Matches(HelpOf(command), @"^  hyperscale-sim ([^\[>\r\n]*?)( > .*)?\r?$",
                RegexOptions.Multiline)
            .Select(match => match.Groups[1].Value).Where(line => !line.Contains("COMMAND")).ToList();

        Assert.NotEmpty(examples);
        Assert.All(examples, example =>
        {
            var errors = SimCommands.CreateRoot(active: null).Parse(example).Errors;
            Assert.All(errors, error => Assert.StartsWith("File does not exist", error.Message));
            if (Regex.Match(example, @"--mutant (\S+)") is { Success: true } mutant)
                Assert.NotNull(MutantShelf.Named(mutant.Groups[1].Value));
        });
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void A_help_has_no_long_line(string command) =>
        Assert.DoesNotContain(HelpOf(command).Split('\n'), line => line.Length > 160);

    [Fact]
    public void Each_profile_has_a_line()
    {
        var help = HelpOf("replay");

        Assert.All(AllProfiles.List, profile => Assert.Matches($@"\n  {profile.Name}  +\w", help));
    }

    [Fact]
    public async Task Without_arguments_the_commands_are_listed()
    {
        var (exitCode, output) = await SimCall.Run();

        Assert.Equal(SimCommands.Ok, exitCode);
        Assert.Matches(@"\n  explore  +.*Coyote", output);
    }

    [Fact]
    public async Task Shrinking_says_first_what_it_does()
    {
        var (_, output) = await SimCall.Run("shrink", "--seed", "1", "--profile", "keys", "--within", "5");

        Assert.StartsWith("shrinking seed 1 for at most 5 s", output);
    }

    private static string HelpOf(string command)
    {
        using var output = new StringWriter();
        SimCommands.CreateRoot(active: null).Parse($"{command} --help")
            .Invoke(new InvocationConfiguration { Output = output });
        return output.ToString();
    }
}

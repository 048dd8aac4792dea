using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Globalization;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Versions;
using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Search.Profiles;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>The commands of <c>hyperscale-sim</c>.</summary>
public static class SimCommands
{
    public const int Ok = 0;
    public const int Failed = 1;
    public const int Usage = 2;

    /// <summary>Runs a command line.</summary>
    /// <param name="active">The mutant that is active in core; null for the real core.</param>
    public static int Invoke(string[] args, string? active)
    {
        var parsed = CreateRoot(active).Parse(args is [] ? ["--help"] : args);
        if (parsed.Action is not ParseErrorAction) return Invoke(parsed);
        foreach (var error in parsed.Errors) Console.Error.WriteLine(error.Message);
        return Usage;
    }

    internal static RootCommand CreateRoot(string? active)
    {
        (string Title, Command[] Commands)[] groups =
        [
            ("Look for bugs", [RunCommand.Create(active), ExploreCommand.Create(active), CiCommand.Create()]),
            (
                "Understand a failure",
                [
                    ReplayCommand.Create(active), ShrinkCommand.Create(active), PlanCommand.Create(),
                    RulesCommand.Create(),
                ]),
            ("Use many machines", [NightlyCommand.Create(), MergeCommand.Create(), HashesCommand.Create()]),
            (
                "Measure",
                [
                    MutantsCommand.Create(), StudyCommand.Create(), CrowdCommand.Create(),
                    CostsCommand.Create(),
                ]),
        ];
        var root = new RootCommand("Simulate whole clusters in virtual time. A seed repeats a run exactly.");
        foreach (var command in groups.SelectMany(group => group.Commands)) root.Add(command);
        foreach (var version in root.Options.OfType<VersionOption>()) version.Action = new ShowVersion();
        foreach (var help in root.Options.OfType<HelpOption>())
            help.Action = new FullHelp((HelpAction)help.Action!, groups);
        return root;
    }

    private static int Invoke(ParseResult parsed)
    {
        try
        {
            return parsed.Invoke(new InvocationConfiguration { EnableDefaultExceptionHandler = false });
        }
        catch (Exception e) when (e is MissingBuildException or IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine(e.Message);
            return Usage;
        }
    }

    /// <summary>Runs the same command line with a mutated core.</summary>
    internal static int OnMutant(ParseResult parsed, string name)
    {
        if (MutantShelf.Named(name) is not { } mutant) return NoMutant(name);
        if ((CompiledMutants.OfProgram.Find(name) ?? Compile(mutant)) is not { } image) return Usage;
        return new MutatedSimulator([image]).Invoke([.. parsed.Tokens.Select(token => token.Value)], name);
    }

    private static byte[]? Compile(Mutant mutant)
    {
        var (image, fault) = ProgressLines.While(
            "compiling", $"{mutant.Name}; this takes about a minute, once for each build",
            () => (MutantCompiler.Compile(mutant, out var errors), errors));
        if (image is null) Console.Error.WriteLine(fault);
        else if (CompiledMutants.OfProgram.Keep(mutant.Name, image) is { } reason)
            Console.Error.WriteLine($"the next run must compile it again: {reason}");
        return image;
    }

    internal static int NoMutant(string name)
    {
        Console.Error.WriteLine($"there is no mutant '{name}'; 'hyperscale-sim mutants --list' shows them");
        return Usage;
    }

    /// <summary>Refuses the options that the user gave.</summary>
    internal static void Forbid(CommandResult result, Option[] options, string reason)
    {
        foreach (var option in options)
            if (result.GetResult(option) is { Implicit: false }) result.AddError($"{option.Name} {reason}");
    }

    internal static Option<string?> MutantOption() => new("--mutant")
    {
        Description = "Plant this bug first; 'mutants --list' has the names",
        HelpName = "NAME",
    };

    internal static Option<int> JobsOption() => new("--jobs")
    {
        Description = "Number of threads",
        DefaultValueFactory = _ => Environment.ProcessorCount,
    };

    internal static Option<T> Option<T>(string name, T value, string description) =>
        new(name) { Description = description, DefaultValueFactory = _ => value };

    /// <summary>An integer option with limits.</summary>
    internal static Option<int> NumberOption(
        string name, int value, string description, int least, int most)
    {
        var option = new Option<int>(name) { Description = description, DefaultValueFactory = _ => value };
        option.Validators.Add(result =>
        {
            if (result.Tokens is not [var token]) return;
            var isNumber = int.TryParse(token.Value, CultureInfo.InvariantCulture, out var given);
            if (!isNumber || given < least || given > most)
                result.AddError($"{name} is {least} to {most}");
        });
        return option;
    }

    internal static Option<string> ProfileOption()
    {
        var option = new Option<string>("--profile")
        {
            Description = "What to simulate; the profiles are listed below",
            HelpName = "NAME",
            DefaultValueFactory = _ => Profile.Smoke.Name,
        };
        option.Validators.Add(result =>
        {
            var name = result.GetValueOrDefault<string>();
            if (AllProfiles.Named(name) is null)
            {
                result.AddError(
                    $"there is no profile '{name}'; "
                    + $"there are {string.Join(", ", AllProfiles.List.Select(profile => profile.Name))}");
            }
        });
        return option;
    }
}

using System.CommandLine;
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
        var root = new RootCommand("Runs whole clusters and loads in a simulated world, from seeds.")
        {
            RunCommand.Create(active),
            CiCommand.Create(),
            NightlyCommand.Create(),
            MergeCommand.Create(),
            HashesCommand.Create(),
            ReplayCommand.Create(active),
            ShrinkCommand.Create(active),
            PlanCommand.Create(),
            MutantsCommand.Create(),
            ExploreCommand.Create(active),
            StudyCommand.Create(),
            CostsCommand.Create(),
            CrowdCommand.Create(),
        };
        foreach (var version in root.Options.OfType<VersionOption>()) version.Action = new ShowVersion();
        var parsed = root.Parse(args);
        if (parsed.Action is not ParseErrorAction) return Invoke(parsed);
        foreach (var error in parsed.Errors) Console.Error.WriteLine(error.Message);
        return Usage;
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
        Console.Error.WriteLine($"compiling {mutant.Name}; this takes up to a minute, once for each build");
        var image = MutantCompiler.Compile(mutant, out var fault);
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
        Description = "Runs on a known-bad version of the code; see the command mutants.",
    };

    internal static Option<int> JobsOption() => new("--jobs")
    {
        Description = "Threads, each with a world of its own.",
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
            Description = "Kind of worlds: " + string.Join(
                "; ", AllProfiles.List.Select(profile => $"{profile.Name} ({profile.About})")),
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

using System.CommandLine;
using System.Diagnostics;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Lists the mutants, or runs them and shows which checker detects each.</summary>
internal sealed class MutantsCommand
{
    private const string Help = """
        A mutant is a small, deliberate bug in core or in the load generator.

        Written mutants are in sim/Mutation/mutants. Each names the rule or test that must notice it. The
        exit code is 1 if one survives. A check that also fails without the mutant does not count.

        --generate changes operators, bounds and statements at random, and prints the share that seeds,
        Coyote and core's tests catch. Build tests/core first. Survivors do not fail this command.

        Examples:
          hyperscale-sim mutants --list
          hyperscale-sim mutants --only the-last-retry-is-withheld --shrink 20
          hyperscale-sim mutants --generate 300 --seed 91 --seconds 3
          hyperscale-sim mutants --generate 50 --in Replication --by seeds
        """;

    private readonly Option<bool> _list = new("--list") { Description = "Only list the mutants" };

    private readonly Option<string[]> _names = new("--only")
    {
        Description = "Run only these mutants",
        HelpName = "NAME",
        AllowMultipleArgumentsPerToken = true,
    };

    private readonly Option<long> _seeds = SimCommands.Option("--seeds", 2000L, "Seeds for each mutant");
    private readonly Option<ulong> _from = SimCommands.Option("--from", 1UL, "The first seed");

    private readonly Option<FileInfo?> _tests = new("--tests")
    {
        Description = "The assembly of core's tests [default: the one built beside the simulator]",
    };

    private readonly Option<int> _shrink =
        SimCommands.NumberOption("--shrink", 0, "Shrink each failure for so many seconds", 0, 3600);

    private readonly Option<int> _jobs = SimCommands.JobsOption();
    private readonly Option<string> _profile = SimCommands.ProfileOption();
    private readonly ScoreOptions _score = new();

    private Option[] OfHunt => [_seeds, _from, _profile, _shrink];

    public static Command Create()
    {
        var options = new MutantsCommand();
        options._profile.DefaultValueFactory = _ => Profile.Swarm.Name;
        options._profile.Description = "The profile for mutants that name none";
        RunCommand.AtLeast(options._jobs, 1);
        var command = new DescribedCommand("mutants", "Plant bugs, and show which checks notice them", Help)
        {
            options._list, options._names, options._tests, options._jobs, options._score.Count,
        };
        foreach (var option in options.OfHunt.Concat(options._score.Others)) command.Add(option);
        command.SetAction(options.Run);
        return command;
    }

    private int Run(ParseResult parsed)
    {
        var only = parsed.GetValue(_names) ?? [];
        var unknown = only.FirstOrDefault(name => MutantShelf.Named(name) is null);
        if (unknown is not null) return SimCommands.NoMutant(unknown);
        List<Mutant> named = [.. only.Distinct().Select(name => MutantShelf.Named(name)!)];
        var isScored = parsed.GetValue(_score.Count) > 0
            || named.Exists(mutant => mutant.At is not null || _score.NamesKinds(parsed));
        Option[] unused = !isScored ? _score.Others : named.Count > 0 ? [.. OfHunt, _score.Count] : OfHunt;
        if (Array.Find(unused, one => parsed.GetResult(one) is { Implicit: false }) is { } option)
            return RunCommand.Refuse(isScored
                ? $"{option.Name} has no effect with these mutants; leave it out"
                : $"{option.Name} needs --generate");
        var (tests, jobs) = (parsed.GetValue(_tests) ?? BuiltTests(), parsed.GetValue(_jobs));
        var chosen = named.Count > 0 ? named : MutantShelf.All;
        if (parsed.GetValue(_list)) return List(isScored ? _score.Sample(parsed, named) : chosen);
        if (isScored) return _score.Run(parsed, named, tests, jobs);
        var hunt = new MutantHunt(
            parsed.GetRequiredValue(_profile), parsed.GetValue(_from), parsed.GetValue(_seeds),
            tests?.FullName);
        return Run(hunt with { ShrinkWithin = TimeSpan.FromSeconds(parsed.GetValue(_shrink)) }, chosen, jobs);
    }

    // In a checkout, they are built beside the simulator.
    private static FileInfo? BuiltTests()
    {
        const string name = "Hyperscale.Det.Tests.Core";
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        var tests = new FileInfo(Path.Combine(own.FullName, "..", "..", name, own.Name, $"{name}.dll"));
        return tests.Exists ? tests : null;
    }

    private static int List(IReadOnlyList<Mutant> mutants)
    {
        var width = mutants.Max(mutant => mutant.Name.Length);
        foreach (var folder in mutants.GroupBy(mutant => mutant.Folder))
        {
            Console.WriteLine($"{folder.Key}:");
            foreach (var mutant in folder)
            {
                var profile = mutant.Profile ?? "swarm";
                var seeds = mutant.Seeds is { } count ? $" after {count} seeds of {profile}" : "";
                var by = mutant.Test ?? string.Join(" or ", mutant.Checkers) + seeds;
                if (by.Length > 0) by += $"\n  {new string(' ', width)}  ";
                Console.WriteLine($"  {mutant.Name.PadRight(width)}  {by}{mutant.About}");
            }
        }

        return SimCommands.Ok;
    }

    private static int Run(MutantHunt hunt, IReadOnlyList<Mutant> mutants, int jobs)
    {
        var started = Stopwatch.GetTimestamp();
        var verdicts = hunt.Run(
            mutants, jobs, verdict => Console.WriteLine(LineOf(verdict, hunt.ProfileOf(verdict.Mutant))));
        MutantTables.Print(verdicts);
        Console.WriteLine($"{Stopwatch.GetElapsedTime(started).TotalSeconds:F0} s on {jobs} threads");
        return verdicts.All(one => one.IsKilled && one.Fault is null) ? SimCommands.Ok : SimCommands.Failed;
    }

    private static string LineOf(MutantVerdict verdict, string profile)
    {
        if (verdict is { Fault: { } fault, IsKilled: false })
            return $"{verdict.Mutant.Name} did not run: {fault.Split('\n')[0]}";
        if (verdict.TestFailure is { } failure)
            return $"{verdict.Mutant.Name}: {verdict.Mutant.Test}: {failure.Split('\n')[0]}";
        if (verdict.Death is not { } death) return $"{verdict.Mutant.Name} survived";
        var shrunk = verdict.ShrunkTo is { } items ? $", shrunk to {items}" : "";
        return $"{verdict.Mutant.Name}: {death.Checker} after {death.Seeds} seeds{shrunk}: "
            + FailureLine.Of(death.Seed, profile, verdict.Mutant.Name);
    }
}

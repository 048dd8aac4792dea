using System.CommandLine;
using System.Diagnostics;
using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Plans;
using Hyperscale.Det.Sim.Runs;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Lists the mutants, or runs them and shows which checker detects each.</summary>
internal static class MutantsCommand
{
    public static Command Create()
    {
        var list = new Option<bool>("--list") { Description = "Only lists them." };
        var names = new Option<string[]>("--only")
        {
            Description = "Runs these alone.",
            AllowMultipleArgumentsPerToken = true,
        };
        var seeds = new Option<long>("--seeds")
        {
            Description = "Most seeds for each.",
            DefaultValueFactory = _ => 500,
        };
        var from = new Option<ulong>("--from")
        {
            Description = "The first seed.",
            DefaultValueFactory = _ => 1,
        };
        var tests = new Option<FileInfo?>("--tests")
        {
            Description = "The assembly of core's tests, for the mutants that only they notice.",
            DefaultValueFactory = _ => BuiltTests(),
        };
        var jobs = SimCommands.JobsOption();
        var profile = SimCommands.ProfileOption();
        profile.DefaultValueFactory = _ => Profile.Swarm.Name;
        var shrink = SimCommands.NumberOption("--shrink", 0, "Seconds to shrink each failure.", 0, 3600);
        var command = new Command("mutants", "Runs known-bad versions of core: each has to be noticed.")
        {
            list, names, seeds, from, profile, tests, jobs, shrink,
        };
        command.SetAction(parsed =>
        {
            var only = parsed.GetValue(names) ?? [];
            var unknown = only.FirstOrDefault(name => MutantShelf.Named(name) is null);
            if (unknown is not null) return SimCommands.NoMutant(unknown);
            var chosen = MutantShelf.All.Where(one => only.Length == 0 || only.Contains(one.Name)).ToList();
            if (parsed.GetValue(list)) return List(chosen);
            var hunt = new MutantHunt(
                parsed.GetRequiredValue(profile), parsed.GetValue(from), parsed.GetValue(seeds),
                parsed.GetValue(tests)?.FullName);
            var within = TimeSpan.FromSeconds(parsed.GetValue(shrink));
            return Run(hunt with { ShrinkWithin = within }, chosen, parsed.GetValue(jobs));
        });
        return command;
    }

    // In a checkout, they are built beside the simulator.
    private static FileInfo? BuiltTests()
    {
        const string name = "Hyperscale.Det.Tests.Core";
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        var tests = new FileInfo(Path.Combine(own.FullName, "..", "..", name, own.Name, $"{name}.dll"));
        return tests.Exists ? tests : null;
    }

    private static int List(List<Mutant> mutants)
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
                Console.WriteLine($"  {mutant.Name.PadRight(width)}  {by}");
                Console.WriteLine($"  {new string(' ', width)}  {mutant.About}");
            }
        }

        return SimCommands.Ok;
    }

    private static int Run(MutantHunt hunt, List<Mutant> mutants, int jobs)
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
        if (verdict is { Fault: not null, IsKilled: false }) return $"{verdict.Mutant.Name} did not run";
        if (verdict.TestFailure is { } failure)
            return $"{verdict.Mutant.Name}: {verdict.Mutant.Test}: {failure.Split('\n')[0]}";
        if (verdict.Death is not { } death) return $"{verdict.Mutant.Name} survived";
        var shrunk = verdict.ShrunkTo is { } items ? $", shrunk to {items}" : "";
        return $"{verdict.Mutant.Name}: {death.Checker} after {death.Seeds} seeds{shrunk}: "
            + FailureLine.Of(death.Seed, profile, verdict.Mutant.Name);
    }
}

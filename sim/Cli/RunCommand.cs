using System.CommandLine;
using System.Globalization;
using Hyperscale.Det.Sim.Search.Fleet;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Sim.Cli;

internal static class RunCommand
{
    private const string Help = """
        Each failed seed prints its rule, and the command that repeats it. Tables show how often each
        fault fired, and how often each rule had something to check.

        From 50 seeds on, the command also fails if no seed reaches what the profile exists for.

        Examples:
          hyperscale-sim run --seeds 200 --twice-every 10
          hyperscale-sim run --profile harsh --from 1000 --seeds 100
          hyperscale-sim run --profile vsr --seeds 1000 --mutant a-recovery-takes-the-last-view
          hyperscale-sim run --profile retries --seeds 10 --tla-traces traces
        """;

    public static Command Create(string? active)
    {
        var seeds = SimCommands.Option("--seeds", 100L, "Number of seeds");
        var from = SimCommands.Option("--from", 1UL, "The first seed");
        var profile = SimCommands.ProfileOption();
        var jobs = SimCommands.JobsOption();
        var mutant = SimCommands.MutantOption();
        var twice = new Option<int>("--twice-every")
        {
            Description = "Run every Nth seed twice, and check that both runs are equal; 0 for none",
            DefaultValueFactory = _ => 1,
        };
        var traces = new Option<DirectoryInfo?>("--tla-traces")
        {
            Description = "Write each run into this folder, as steps of its TLA+ module",
        };
        var results = ResultsOption();
        AtLeast(seeds, 1);
        AtLeast(jobs, 1);
        AtLeast(twice, 0);
        var command = new DescribedCommand("run", "Run seeds of one profile, and check every rule", Help)
        {
            seeds, from, profile, jobs, twice, mutant, results, traces,
        };
        command.SetAction(parsed =>
        {
            if (active is null && parsed.GetValue(mutant) is { } name)
                return SimCommands.OnMutant(parsed, name);
            var worlds = AllProfiles.Named(parsed.GetRequiredValue(profile))!;
            if (parsed.GetValue(traces) is { } folder)
            {
                if (worlds is ClusterProfile clusters) worlds = clusters with { TlaTraces = folder };
                else if (worlds is SmallProfile { HasModule: true } small)
                    worlds = small with { TlaTraces = folder };
                else return RefuseWithoutModule(traces, worlds);
            }

            var every = parsed.GetValue(twice);
            var (file, failures) = (parsed.GetValue(results), new FailureReport(active));
            var runs = new SeedRuns(worlds, parsed.GetValue(jobs), every) { OnDone = failures.Print };
            var code = Run(runs, parsed.GetValue(from), parsed.GetValue(seeds), every, file, active);
            failures.TellFirst();
            return code;
        });
        return command;
    }

    private static int Run(SeedRuns runs, ulong from, long count, int twice, FileInfo? file, string? mutant)
    {
        var seeds = SeedRange.Of(from, count);
        if (file is not null && seeds is null) return RefuseSeeds();
        using var writer = Open(file);
        var report = runs.Run(from, count);
        ReportText.Print(report, twice);
        writer?.Write(
            ResultFile.OfThisBuild([BatchResult.Of(report, seeds!, seeds!, mutant)], mutant).Write());
        if (report.Failures.Count > 0) return SimCommands.Failed;
        if (count < Subject.SeedsMin || report.MissedSubject is null) return SimCommands.Ok;
        Console.WriteLine(report.MissedSubject);
        return SimCommands.Failed;
    }

    internal static Option<FileInfo?> ResultsOption() => new("--results")
    {
        Description = "Write failures and coverage to this file as JSON, for 'merge'",
    };

    /// <summary>Empties the file before the run. So a bad path fails at once, and a killed run leaves no old
    /// results.</summary>
    internal static StreamWriter? Open(FileInfo? results)
    {
        results?.Directory?.Create();
        return results?.CreateText();
    }

    internal static int RefuseSeeds() =>
        Refuse($"--seeds is at least 1, and the last seed is at most {ulong.MaxValue}");

    internal static int RefuseWithoutCluster(Option option) => Refuse(
        $"{option.Name} is about the nodes of a cluster, and does not work for loads and small worlds; "
        + "leave it out");

    private static int RefuseWithoutModule(Option option, IProfile worlds) => Refuse(
        $"{option.Name}: the profile {worlds.Name} has no TLA+ module; use a profile of clusters, or one of "
        + string.Join(", ", SmallProfile.All.Where(one => one.HasModule).Select(one => one.Name)));

    internal static int Refuse(string message)
    {
        Console.Error.WriteLine(message);
        return SimCommands.Usage;
    }

    internal static void AtLeast<T>(Option<T> option, T least)
        where T : IComparable<T>, IParsable<T> => option.Validators.Add(result =>
    {
        if (result.Tokens is not [var token]) return;
        if (!T.TryParse(token.Value, CultureInfo.InvariantCulture, out var value))
            result.AddError($"{option.Name} is '{token.Value}'; use a whole number from {least}");
        else if (value.CompareTo(least) < 0) result.AddError($"{option.Name} is at least {least}");
    });
}

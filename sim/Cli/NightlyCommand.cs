using System.CommandLine;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Versions;
using Hyperscale.Det.Sim.Search.Fleet;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

internal static class NightlyCommand
{
    private const string Help = """
        It runs every profile but 'performance' and 'large', and every tenth seed twice. It leaves out
        'upgrade' if git's history is missing. By default, the date in UTC chooses the seeds.

        On several machines, give each the same commit, --night and --seeds, and its own --shard. Then
        give their files to 'merge'.

        Examples:
          hyperscale-sim nightly --seeds 1000
          hyperscale-sim nightly --night 7 --shards 2 --shard 0 --results results/0.json
        """;

    // Night n begins at n times this, so a seed shows its night.
    private const int SeedsMax = 100_000_000;
    private const int TwiceEvery = 10;

    private static IEnumerable<IProfile> Profiles =>
        AllProfiles.List.ExceptBy([Profile.Performance.Name, Profile.Large.Name], profile => profile.Name);

    public static Command Create()
    {
        var today = DateTime.UtcNow;
        var night = SimCommands.NumberOption(
            "--night", (today.Year * 10_000) + (today.Month * 100) + today.Day,
            "Number that chooses the seeds", 0, int.MaxValue);
        var seeds = SimCommands.NumberOption(
            "--seeds", 1000, "Seeds of each profile, in all shards together", 1, SeedsMax);
        var shards = SimCommands.NumberOption("--shards", 1, "Number of machines", 1, SeedsMax);
        var shard = SimCommands.NumberOption("--shard", 0, "This machine's number, from 0", 0, SeedsMax);
        var jobs = SimCommands.JobsOption();
        var results = RunCommand.ResultsOption();
        RunCommand.AtLeast(jobs, 1);
        var command = new DescribedCommand(
            "nightly", "Run new seeds of most profiles, on one machine or many", Help)
        {
            night, seeds, shards, shard, jobs, results,
        };
        command.SetAction(parsed =>
        {
            var (own, all, count) = (parsed.GetValue(shard), parsed.GetValue(shards), parsed.GetValue(seeds));
            if (own >= all) return RunCommand.Refuse($"--shard is 0 to {all - 1} with --shards {all}");
            if (all > count) return RunCommand.Refuse($"--shards is 1 to {count} with --seeds {count}");
            var planned = SeedRange.Of((ulong)parsed.GetValue(night) * SeedsMax, count)!;
            return Run(planned.Shard(own, all), planned, parsed.GetValue(jobs), parsed.GetValue(results));
        });
        return command;
    }

    // Other builds need the history of git, which a fleet may not have.
    private static bool CanRun(IProfile profile)
    {
        try
        {
            foreach (var commit in profile.Builds) CoreBuild.Named(commit);
            return true;
        }
        catch (MissingBuildException e)
        {
            Console.Error.WriteLine($"profile {profile.Name} is left out: {e.Message}");
            return false;
        }
    }

    private static int Run(SeedRange seeds, SeedRange planned, int jobs, FileInfo? results)
    {
        using var writer = RunCommand.Open(results);
        var (batches, failures) = (new List<BatchResult>(), new FailureReport(mutant: null));
        foreach (var profile in Profiles.Where(CanRun))
        {
            Console.WriteLine($"running seeds {seeds} of profile {profile.Name}");
            var runs = new SeedRuns(profile, jobs, TwiceEvery) { OnDone = failures.Print };
            var report = runs.Run(seeds.First, (long)seeds.Size());
            batches.Add(BatchResult.Of(report, seeds, planned, mutant: null));
        }

        var file = ResultFile.OfThisBuild(batches, mutant: null);
        writer?.Write(file.Write());
        var merged = new MergedResults([("", file)], expected: null);
        MergeText.Print(merged, problems: []);
        failures.TellFirst();
        return merged.HasFailed ? SimCommands.Failed : SimCommands.Ok;
    }
}

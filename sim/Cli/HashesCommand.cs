using System.Collections.Concurrent;
using System.CommandLine;
using Hyperscale.Det.Sim.Cluster.Versions;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Prints one line for each seed. Two computers must print the same bytes.</summary>
internal static class HashesCommand
{
    private const string Help = """
        Each line has a profile, a seed and its hash. At one commit, all computers must print the same
        lines. The profile 'upgrade' needs git's history.

        Examples:
          hyperscale-sim hashes --seeds 200 --without large performance > hashes.txt
        """;

    // The most that a parallel query accepts.
    private const int JobsMax = 512;

    public static Command Create()
    {
        var seeds = SimCommands.NumberOption("--seeds", 200, "Seeds of all profiles together", 1, 1_000_000);
        var without = new Option<string[]>("--without")
        {
            Description = "Leave these profiles out",
            HelpName = "PROFILE",
            AllowMultipleArgumentsPerToken = true,
        };
        without.AcceptOnlyFromAmong([.. AllProfiles.List.Select(profile => profile.Name)]);
        var jobs = SimCommands.JobsOption();
        RunCommand.AtLeast(jobs, 1);
        var command = new DescribedCommand(
            "hashes", "Print the hash of each run, to compare two computers", Help)
        {
            seeds, without, jobs,
        };
        command.SetAction(parsed =>
        {
            var leftOut = parsed.GetValue(without) ?? [];
            var profiles = AllProfiles.List.Where(profile => !leftOut.Contains(profile.Name)).ToList();
            return profiles.Count == 0
                ? RunCommand.Refuse("--without names every profile; keep at least one")
                : Print(Spread(profiles, parsed.GetValue(seeds)), parsed.GetValue(jobs));
        });
        return command;
    }

    /// <summary>Seed 1 of each profile, then seed 2 of each, and so on.</summary>
    private static List<(IProfile Profile, ulong Seed)> Spread(List<IProfile> profiles, int count) =>
    [
        .. Enumerable.Range(0, count)
            .Select(index => (profiles[index % profiles.Count], (ulong)(index / profiles.Count) + 1)),
    ];

    private static int Print(List<(IProfile Profile, ulong Seed)> seeds, int jobs)
    {
        foreach (var commit in seeds.SelectMany(one => one.Profile.Builds)) CoreBuild.Named(commit);
        var results = Partitioner.Create(seeds, EnumerablePartitionerOptions.NoBuffering)
            .AsParallel().AsOrdered().WithDegreeOfParallelism(Math.Min(jobs, JobsMax))
            .WithMergeOptions(ParallelMergeOptions.NotBuffered)
            .Select(one => (one.Profile.Name, one.Seed, Run: one.Profile.Draw(one.Seed).Run()));
        var code = SimCommands.Ok;
        foreach (var (profile, seed, run) in results)
        {
            var broken = run.Failure is null ? "" : $", breaks {run.Failure.Checker}";
            Console.Write($"{profile} seed {seed}: hash {run.Hash:x16}, {run.Events} events{broken}\n");
            if (run.Failure is not null) code = SimCommands.Failed;
        }

        return code;
    }
}

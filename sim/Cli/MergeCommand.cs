using System.CommandLine;
using Hyperscale.Det.Sim.Search.Fleet;

namespace Hyperscale.Det.Sim.Cli;

internal static class MergeCommand
{
    private const string Help = """
        It prints each failure with the command that repeats it, and the faults that never fired. For
        missing seeds, it prints the command that runs them. A file of 'run' does not know of other
        ranges, so name the seeds that you expect.

        The exit code is 1 if a seed failed. Otherwise it is 2 if seeds are missing or overlap, commits
        differ, or a file is unreadable. Changes that were not committed are not noticed.

        Examples:
          hyperscale-sim merge results/*.json
          hyperscale-sim merge --from 1 --seeds 5000 results/*.json
        """;

    public static Command Create()
    {
        var files = new Argument<string[]>("FILE")
        {
            Description = "Files that 'run' or 'nightly' wrote with --results",
            Arity = ArgumentArity.OneOrMore,
        };
        var from = new Option<ulong?>("--from") { Description = "The first seed that must be there" };
        var seeds = new Option<long?>("--seeds")
        {
            Description = "How many seeds each profile must have, beginning at --from or at 1",
        };
        var command = new DescribedCommand(
            "merge", "Report the results of many runs as one", Help) { files, from, seeds };
        command.SetAction(parsed =>
        {
            var (first, count) = (parsed.GetValue(from), parsed.GetValue(seeds));
            if (first is null && count is null) return Merge(parsed.GetRequiredValue(files), null);
            return SeedRange.Of(first ?? 1, count ?? 1) is { } expected
                ? Merge(parsed.GetRequiredValue(files), expected)
                : RunCommand.RefuseSeeds();
        });
        return command;
    }

    private static int Merge(string[] names, SeedRange? expected)
    {
        var files = new List<(string, ResultFile)>();
        var problems = new List<string>();
        // A bad file must not hide the failures in the others.
        foreach (var name in names)
        {
            var fault = "there is no such file";
            if (File.Exists(name) && ResultFile.Read(File.ReadAllText(name), out fault) is { } file)
                files.Add((name, file));
            else problems.Add($"{name}: {fault}");
        }

        if (files.Count == 0) return RunCommand.Refuse(string.Join('\n', problems));
        var merged = new MergedResults(files, expected);
        // A bad file is the cause of many missing seeds, so it stands last, where it is seen.
        problems.InsertRange(0, merged.Problems());
        MergeText.Print(merged, problems);
        if (merged.HasFailed) return SimCommands.Failed;
        return problems.Count > 0 ? SimCommands.Usage : SimCommands.Ok;
    }
}

using System.CommandLine;
using Hyperscale.Det.Sim.Search.Fleet;

namespace Hyperscale.Det.Sim.Cli;

internal static class MergeCommand
{
    public static Command Create()
    {
        var files = new Argument<string[]>("files")
        {
            Description = "Files that run or nightly wrote with --results.",
            Arity = ArgumentArity.OneOrMore,
        };
        var from = new Option<ulong?>("--from") { Description = "The first seed that must be there." };
        var seeds = new Option<long?>("--seeds")
        {
            Description = "How many seeds each profile must have, beginning at --from or at 1.",
        };
        var command = new Command("merge", "Reports the results of many runs as one.") { files, from, seeds };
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

using System.CommandLine;
using Hyperscale.Det.Sim.Mutation;
using Spectre.Console;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Shows which branches of core the seeds of CI take.</summary>
internal static class CoverageCommand
{
    public static Command Create()
    {
        var folders = new Option<string[]>("--missed")
        {
            Description = "Lists the branches of these rooms or folders that no seed takes.",
            HelpName = "folder",
            AllowMultipleArgumentsPerToken = true,
        }.AcceptOnlyFromAmong(SourceFolders.Names);
        var jobs = SimCommands.JobsOption();
        RunCommand.AtLeast(jobs, 1);
        var command = new Command("coverage", "Shows which branches of core the seeds of CI take.")
        {
            folders, jobs,
        };
        command.SetAction(parsed =>
        {
            Console.WriteLine($"running {Trial.OfCi.Count()} seeds");
            Print(BranchCoverage.Of(Trial.OfCi, parsed.GetValue(jobs)), parsed.GetValue(folders) ?? []);
            return SimCommands.Ok;
        });
        return command;
    }

    private static void Print(IReadOnlyList<Branch> branches, string[] listed)
    {
        branches = [.. branches.OrderBy(one => one.File, StringComparer.Ordinal).ThenBy(one => one.Line)];
        foreach (var branch in branches.Where(one => !one.IsTaken && SourceFolders.Have(listed, one.File)))
            Console.WriteLine($"{branch.File}:{branch.Line}: {branch.Way}");
        var table = new Table().Border(TableBorder.Simple).AddColumns("folder", "branches", "taken");
        foreach (var folder in branches.GroupBy(one => SourceFolders.Of(one.File)))
            Add(folder.Key, [.. folder]);
        Add("all of core", [.. branches.Where(one => SourceFolders.Of(one.File) != "Generator")]);
        Add("all", branches);
        AnsiConsole.Write(table);

        void Add(string name, IReadOnlyList<Branch> some) =>
            table.AddRow(name, $"{some.Count}", $"{100.0 * some.Count(one => one.IsTaken) / some.Count:F0}%");
    }
}

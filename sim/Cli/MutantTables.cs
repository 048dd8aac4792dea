using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Search.Shrinking;
using Spectre.Console;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Prints what detected each mutant, and the sums by folder.</summary>
internal static class MutantTables
{
    public static void Print(IReadOnlyList<MutantVerdict> verdicts)
    {
        var each = new Table().Border(TableBorder.Simple).AddColumns("mutant", "outcome", "by", "seeds");
        var sums = new Table().Border(TableBorder.Simple)
            .AddColumns("folder", "mutants", "by seeds", "by tests", "median seeds", "worst");
        foreach (var folder in verdicts.GroupBy(verdict => verdict.Mutant.Folder))
        {
            each.AddRow($"{folder.Key}:");
            foreach (var verdict in folder) each.AddRow(RowOf(verdict));
            sums.AddRow(RowOf(folder.Key, [.. folder]));
        }

        // A log has no width, and names are longer than the default allows.
        if (Console.IsOutputRedirected) AnsiConsole.Profile.Width = 160;
        AnsiConsole.Write(each);
        AnsiConsole.Write(sums.AddRow(RowOf("all", verdicts)));
        foreach (var fault in verdicts.Select(verdict => verdict.Fault).OfType<string>().Distinct())
            Console.WriteLine(fault);
        var seeds = SeedsOf(verdicts);
        Console.WriteLine(
            $"{verdicts.Count(one => one.IsKilled)} of {verdicts.Count} killed, {seeds.Count} of them by "
            + $"seeds, median {seeds.ElementAtOrDefault(seeds.Count / 2)}; "
            + $"{verdicts.Count(one => one.IsAsExpected)} by a checker that was expected to");
        var shrunk = verdicts.Select(verdict => verdict.ShrunkTo).OfType<int>().Order().ToList();
        if (shrunk.Count == 0) return;
        Console.WriteLine(
            $"{shrunk.Count(items => items <= PlanShrinker.ReadableItemsMax)} of {shrunk.Count} failures "
            + $"shrank to at most {PlanShrinker.ReadableItemsMax} faults and operations; "
            + $"median {shrunk[shrunk.Count / 2]}, worst {shrunk[^1]}");
    }

    private static string[] RowOf(MutantVerdict verdict) =>
    [
        $"  {verdict.Mutant.Name}",
        verdict.IsKilled ? "killed" : verdict.Fault is null ? "SURVIVED" : "not run",
        verdict.Death?.Checker ?? (verdict.TestFailure is null ? "" : "a test"),
        $"{verdict.Death?.Seeds}",
    ];

    private static string[] RowOf(string folder, IReadOnlyList<MutantVerdict> verdicts)
    {
        var seeds = SeedsOf(verdicts);
        return
        [
            folder, $"{verdicts.Count}", $"{seeds.Count}",
            $"{verdicts.Count(verdict => verdict.TestFailure is not null)}",
            seeds.Count == 0 ? "" : $"{seeds[seeds.Count / 2]}", seeds.Count == 0 ? "" : $"{seeds[^1]}",
        ];
    }

    private static List<long> SeedsOf(IEnumerable<MutantVerdict> verdicts) =>
        [.. verdicts.Select(verdict => verdict.Death?.Seeds).OfType<long>().Order()];
}

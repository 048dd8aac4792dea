using System.Globalization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;
using Spectre.Console;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Prints the results of runs.</summary>
internal static class ReportText
{
    public static void Print(SeedReport report, int twice)
    {
        // A failed seed has met only a part, and the tables would hide its rule.
        if (report.Failures.Count == 0)
            foreach (var rows in report.Tally.Tables) PrintTable([.. rows]);
        Say($"{report.Seeds} seeds of profile {report.Profile}, {Times(twice)}: {report.Events} events, "
            + report.Tally.Totals);
        Say($"{report.Took.TotalSeconds:F1} s on {report.Jobs} threads: {report.EventsPerSecond:F0} events/s "
            + $"and {report.SpeedOfTime:F0} simulated seconds a second, each on one thread");
        Say(Verdict([.. report.Failures.Select(one => one.Failure.Checker)]));
    }

    /// <param name="checkers">The broken rule of each failed seed.</param>
    public static string Verdict(IReadOnlyList<string> checkers) => checkers.Count == 0
        ? "every rule held"
        : $"{checkers.Count} seeds failed: "
            + string.Join(", ", checkers.CountBy(name => name).Select(rule => $"{rule.Key} {rule.Value}"));

    /// <param name="command">It repeats the run.</param>
    public static void Print(IWorldPlan plan, WorldResult result, string command)
    {
        Say($"seed {plan.Seed}, profile {plan.Profile}");
        foreach (var line in plan.Lines()) Say(line);
        var simulated = StepWords.FormatTime(Instant.Zero + result.Simulated);
        Say($"{result.Events} events in {simulated} of virtual time, hash {result.Hash:x16}");
        if (result.Failure is { } failure) FailureReport.Tell(plan, failure, command);
        else Say("every rule held");
    }

    private static void PrintTable(List<object[]> rows)
    {
        var table = new Table().Border(TableBorder.Simple).AddColumns([.. rows[0].Select(Cell)]);
        foreach (var row in rows.Skip(1)) table.AddRow([.. row.Select(Cell)]);
        AnsiConsole.Write(table);
    }

    private static string Times(int twice) => twice switch
    {
        0 => "each run once",
        1 => "each run twice with equal outcome",
        _ => $"one in {twice} run twice with equal outcome",
    };

    private static string Cell(object value) =>
        value is long count ? count.ToString("N0", CultureInfo.InvariantCulture) : $"{value}";

    private static void Say(string line) => Console.WriteLine(line);
}

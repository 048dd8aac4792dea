using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>How iterations ended, for the workflows in which that tells more than their requests.</summary>
internal static class IterationLines
{
    public static IEnumerable<string> OfEach(ReportJson report) =>
        Telling(report).Select(part => $"iterations of {part.Name}: {Counts([part.Numbers.Iterations!])}");

    /// <summary>One line for all; null if there is nothing to tell.</summary>
    public static string? OfAll(ReportJson report) => Telling(report) is [_, ..] parts
        ? $"iterations: {Counts([.. parts.Select(part => part.Numbers.Iterations!)])}"
        : null;

    private static List<PartJson> Telling(ReportJson report) =>
        [.. report.Workflows.Where(part => part.Numbers.Iterations?.TellMoreThan(part.Numbers) == true)];

    private static string Counts(List<IterationsJson> all)
    {
        (long Count, string Word)[] counts =
        [
            (all.Sum(one => one.Completed), "completed"), (all.Sum(one => one.Overdue), "of them overdue"),
            (all.Sum(one => one.Failed), "failed"), (all.Sum(one => one.Unfinished), "unfinished"),
            (all.Sum(one => one.CutOff), "cut off"),
        ];
        return string.Join(", ", counts.Where((one, index) => index == 0 || one.Count > 0)
            .Select(one => $"{Figures.Count(one.Count)} {one.Word}"));
    }
}

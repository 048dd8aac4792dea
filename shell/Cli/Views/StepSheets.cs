using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>The numbers of an ended job's steps and checks, in all datacenters.</summary>
internal static class StepSheets
{
    /// <summary>Null for a job without steps.</summary>
    public static Sheet? Steps(ReportJson report)
    {
        var steps = report.Workflows
            .SelectMany(part => (part.Steps ?? []).Select(step => (part.Name, step))).ToList();
        return Steps("workflow", steps);
    }

    /// <summary>Null for a job without timed groups and assets.</summary>
    public static Sheet? Groups(ReportJson report) => Steps(
        "workflow",
        [.. report.Workflows.SelectMany(part => (part.Groups ?? []).Select(group => (part.Name, group)))],
        "group", "passes");

    /// <summary>Null for a job without assets whose steps are all load.</summary>
    public static Sheet? Apart(ReportJson report) => Steps(
        report.Apart?.Any(one => one.Role == NonLoadJson.Assets) == true ? "counted apart" : "not load",
        [.. (report.Apart ?? [])
            .SelectMany(one => one.Steps.Select(step => (NonLoadLines.Name(one), step)))]);

    private static Sheet? Steps(
        string title, List<(string Name, StepJson Step)> steps, string kind = "step",
        string unit = "requests")
    {
        if (steps.Count == 0) return null;
        return new Sheet(
            [
                new(title), new(kind), new(unit, true), new("errors", true), new("p50 ms", true),
                new("p95 ms", true), new("p99 ms", true),
            ],
            steps.Select(IReadOnlyList<string> (row) =>
            [
                row.Name,
                row.Step.Name,
                Figures.Count(row.Step.Requests),
                Figures.Count(row.Step.Errors),
                Figures.Milliseconds(row.Step.Latency?.P50Ms),
                Figures.Milliseconds(row.Step.Latency?.P95Ms),
                Figures.Milliseconds(row.Step.Latency?.P99Ms),
            ]));
    }

    /// <summary>Null for a job without checks.</summary>
    public static Sheet? Checks(ReportJson report)
    {
        var checks = report.Workflows.SelectMany(part => part.Checks ?? [])
            .Concat((report.Apart ?? []).SelectMany(part => part.Checks)).ToList();
        if (checks.Count == 0) return null;
        return new Sheet(
            [new("check"), new("step"), new("passed", true), new("failed", true)],
            checks.Select(IReadOnlyList<string> (check) =>
                [check.Name, check.Step, Figures.Count(check.Passed), Figures.Count(check.Failed)]));
    }
}

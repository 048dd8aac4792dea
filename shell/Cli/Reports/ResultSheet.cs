using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>An ended job's numbers: for each workflow and for all of them, each datacenter and the merged
/// result.</summary>
/// <remarks>A rate is that of the time in which load was made: of a workflow in a datacenter, or there along
/// the longest chain of workflows that wait for each other. Rates of datacenters add up.</remarks>
internal static class ResultSheet
{
    private const string Merged = "merged";
    private const string Total = "total";

    public static Sheet Of(ReportJson report, JobPlan plan)
    {
        var columns = new List<SheetColumn>
        {
            new("workflow"), new("datacenter"), new("requests", true), new("errors", true),
            new("rate/s", true), new("p50 ms", true), new("p95 ms", true), new("p99 ms", true),
            new("max ms", true),
        };
        var rows = new List<IReadOnlyList<string>>();
        foreach (var workflow in report.Workflows)
        {
            foreach (var cell in report.Cells.Where(cell => cell.Workflow == workflow.Name))
                rows.Add(Row(workflow.Name, cell.Datacenter, cell.Numbers, RateOf(cell, report, plan)));
            rows.Add(Row(workflow.Name, Merged, workflow.Numbers, RateOf(workflow.Name, report, plan)));
        }

        foreach (var part in report.Datacenters)
            rows.Add(Row(Total, part.Name, part.Numbers, RateOf(part, report, plan)));
        rows.Add(Row(Total, Merged, report.Totals, RateOf(report, plan)));
        return new Sheet(columns, rows);
    }

    /// <summary>Requests a second of the whole job.</summary>
    public static double RateOf(ReportJson report, JobPlan plan) =>
        (double?)report.Totals.Rate ?? report.Datacenters.Sum(part => RateOf(part, report, plan));

    /// <summary>Requests a second of one workflow.</summary>
    public static double RateOf(string workflow, ReportJson report, JobPlan plan) =>
        (double?)report.Workflows.FirstOrDefault(one => one.Name == workflow)?.Numbers.Rate
        ?? report.Cells.Where(cell => cell.Workflow == workflow).Sum(cell => RateOf(cell, report, plan));

    /// <summary>Requests a second of one datacenter.</summary>
    public static double RateOf(PartJson datacenter, ReportJson report, JobPlan plan) =>
        Rate(datacenter.Numbers, LengthOf(datacenter, report, plan));

    /// <summary>How long load was made, in the datacenter where it lasted longest.</summary>
    public static Duration LengthOf(ReportJson report, JobPlan plan) => report.Datacenters
        .Select(part => LengthOf(part, report, plan))
        .Aggregate(Duration.Zero, Duration.Longer);

    public static IReadOnlyList<string> Row(string workflow, string part, NumbersJson numbers, double rate) =>
    [
        workflow,
        part,
        NumbersText.Requests(numbers),
        NumbersText.Errors(numbers),
        rate > 0 ? Figures.Rate(rate) : Figures.None,
        Figures.Milliseconds(numbers.P50Ms),
        Figures.Milliseconds(numbers.P95Ms),
        Figures.Milliseconds(numbers.P99Ms),
        Figures.Milliseconds(numbers.MaxMs),
    ];

    private static double RateOf(CellJson cell, ReportJson report, JobPlan plan) => Rate(
        cell.Numbers,
        plan.Workflows.FirstOrDefault(workflow => workflow.Name == cell.Workflow) is { } workflow
            ? LengthOf(workflow, cell.Numbers, report)
            : Duration.Zero);

    private static Duration LengthOf(PartJson datacenter, ReportJson report, JobPlan plan)
    {
        if (datacenter.Numbers.Rate is > 0 and var rate)
            return Duration.FromMilliseconds((long)(datacenter.Numbers.Requests * 1000 / rate));

        return plan.LongestChain(workflow => LengthOf(
            workflow,
            report.Cells.FirstOrDefault(cell =>
                cell.Workflow == workflow.Name && cell.Datacenter == datacenter.Name)?.Numbers,
            report));
    }

    // Workers that share a workflow run at the same time. Some results do not say how long load was made.
    // A workflow that sent nothing adds no time to the others.
    private static Duration LengthOf(WorkflowSpec workflow, NumbersJson? numbers, ReportJson report) =>
        numbers is { LoadSeconds: > 0 and var seconds }
            ? Duration.FromMilliseconds((long)(seconds * 1000) / workflow.Part.Count)
            : numbers?.Requests > 0 || report.Totals.LoadSeconds == 0 ? workflow.Duration : Duration.Zero;

    private static double Rate(NumbersJson numbers, Duration length) =>
        (double?)numbers.Rate ?? (length > Duration.Zero ? numbers.Requests * 1e9 / length.Nanoseconds : 0);
}

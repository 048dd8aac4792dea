using System.Globalization;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>The processor time and memory that an ended job used: by workflow and datacenter, then in
/// all.</summary>
internal static class UseSheet
{
    private const double Mebibyte = 1024 * 1024;

    /// <summary>Null where nothing was measured.</summary>
    public static Sheet? Of(ReportJson report)
    {
        if (report.Totals.CpuSeconds is null && report.Totals.PeakMemoryBytes is null) return null;
        return new Sheet(
            [new("workflow"), new("datacenter"), new("cpu s", true), new("peak MiB", true)],
            report.Cells.Select(cell => Row(cell.Workflow, cell.Datacenter, cell.Numbers))
                .Append(Row("total", "merged", report.Totals)));
    }

    private static IReadOnlyList<string> Row(string workflow, string datacenter, NumbersJson numbers) =>
    [
        workflow,
        datacenter,
        numbers.CpuSeconds?.ToString("0.00", CultureInfo.InvariantCulture) ?? Figures.None,
        numbers.PeakMemoryBytes is { } bytes ? Figures.Rate(bytes / Mebibyte) : Figures.None,
    ];
}

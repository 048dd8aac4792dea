using System.Globalization;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>The own counters and trends of scripts, and the slowest traced requests.</summary>
internal static class MetricLines
{
    public static IEnumerable<string> Of(ReportJson report)
    {
        var hasMany = report.Workflows.Count(part => part.Metrics is not null) > 1;
        return
            from part in report.Workflows
            from metric in part.Metrics ?? []
            // A short result keeps the first ones, and these two come from k6 and not from the script.
            orderby metric.Name.Split("::")[0] is "group_duration" or "iteration_duration"
            select $"metric {metric.Name}{(hasMany ? $" of {part.Name}" : "")}: {Numbers(metric)}";
    }

    /// <summary>The slowest comes first.</summary>
    public static IEnumerable<string> Slowest(ReportJson report) =>
        from one in report.Slowest ?? []
        let place = one.Step == "" ? $"workflow '{one.Workflow}'" : $"step '{one.Step}'"
        select $"slowest traced: {Figures.Milliseconds(one.Ms)} ms in {place}, trace {one.TraceId}";

    // A counter adds the same value each time, so its percentiles say nothing.
    private static string Numbers(ScriptMetricJson metric) =>
        $"{Figures.Counted(metric.Count, "value")}, sum {Number(metric.Sum)}"
        + (metric.Min is null ? $", avg {Number(metric.Avg)}"
            : metric.Min == metric.Max ? ""
            : $", avg {Number(metric.Avg)}, p50 {Number(metric.P50)}, p95 {Number(metric.P95)}, "
                + $"max {Number(metric.Max)}");

    private static string Number(decimal? value) => value is not { } known
        ? "unknown"
        : known.ToString(
            Math.Abs(known) switch { < 0.01m => "0.######", < 1 => "0.###", _ => "0.##" },
            CultureInfo.InvariantCulture);
}

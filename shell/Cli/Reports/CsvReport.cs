using System.Globalization;
using System.Text.Json;
using CsvHelper;
using CsvHelper.Configuration;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>The numbers of a job for spreadsheets: a line for the whole job, and for each of its parts.
/// </summary>
internal static class CsvReport
{
    private static readonly string[] Columns =
    [
        "part", "workflow", "datacenter", "worker", "step", "requests", "errors", "dropped", "bytes_received",
        "p50_ms", "p95_ms", "p99_ms", "max_ms", "bytes_sent", "connections", "statuses",
        .. PhaseNames.All.SelectMany(ColumnsOf), "resent", .. PhaseNames.Spans.SelectMany(ColumnsOf), "note",
    ];

    public static string Write(StatusJson status)
    {
        var report = EndedReport.Of(status);
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        // A name that begins with = would be a formula.
        var settings = new CsvConfiguration(CultureInfo.InvariantCulture)
        {
            InjectionOptions = InjectionOptions.Escape,
            NewLine = "\n",
        };
        using (var csv = new CsvWriter(text, settings))
        {
            Line(csv, [.. Columns]);
            Line(csv, ["job", null, null, null, null, .. Numbers(report.Totals)],
                DecisionLines.WithTarget(report));
            foreach (var part in report.Datacenters)
                Line(csv, ["datacenter", null, part.Name, null, null, .. Numbers(part.Numbers)]);
            foreach (var part in report.Workflows)
                Line(csv, ["workflow", part.Name, null, null, null, .. Numbers(part.Numbers)]);
            foreach (var cell in report.Cells)
                Line(csv, ["cell", cell.Workflow, cell.Datacenter, null, null, .. Numbers(cell.Numbers)]);
            foreach (var part in report.Workers)
                Line(csv, ["worker", null, null, part.Name, null, .. Numbers(part.Numbers)]);
            foreach (var part in report.Workflows)
            {
                foreach (var step in part.Steps ?? [])
                    Line(csv, ["step", part.Name, null, null, step.Name, .. Numbers(step)]);
                foreach (var group in part.Groups ?? [])
                    Line(csv, ["group", part.Name, null, null, group.Name, .. Numbers(group)]);
            }

            foreach (var part in report.Apart ?? [])
            {
                foreach (var step in part.Steps)
                    Line(csv, [part.Role, part.Workflow, null, null, step.Name, .. Numbers(step)]);
            }
        }

        return text.ToString();
    }

    private static IEnumerable<string> ColumnsOf(Phase phase) => ((string[])["avg", "p50", "p95"])
        .Select(figure => $"{JsonNamingPolicy.SnakeCaseLower.ConvertName(PhaseNames.Of(phase))}_{figure}_ms");

    private static void Line(CsvWriter csv, IReadOnlyList<object?> cells, IEnumerable<string>? notes = null)
    {
        for (var i = 0; i < Columns.Length - 1; i++) csv.WriteField(i < cells.Count ? cells[i] : null);
        csv.WriteField(string.Join("; ", notes ?? []));
        csv.NextRecord();
    }

    private static object?[] Numbers(NumbersJson numbers) => numbers.IsUnknown ? [] :
    [
        numbers.Requests, numbers.Errors, numbers.Dropped, numbers.BytesReceived, numbers.P50Ms,
        numbers.P95Ms, numbers.P99Ms, numbers.MaxMs, .. Traffic(numbers),
    ];

    private static object?[] Numbers(StepJson step) =>
    [
        step.Requests, step.Errors, null, step.BytesReceived, step.Latency?.P50Ms, step.Latency?.P95Ms,
        step.Latency?.P99Ms, step.Latency?.MaxMs, .. Traffic(step),
    ];

    private static object?[] Traffic(TrafficJson of) =>
    [
        of.BytesSent, of.Connections, Statuses(of.Statuses), .. Phases(of.Phases, PhaseNames.All), of.Resent,
        .. Phases(of.Phases, PhaseNames.Spans),
    ];

    private static string Statuses(IReadOnlyList<StatusCountJson>? statuses) => string.Join(
        ' ', (statuses ?? []).Select(one => $"{(one.Status is { } code ? $"{code}" : "other")}={one.Count}"));

    private static IEnumerable<object?> Phases(PhasesJson? phases, IEnumerable<Phase> which) => which
        .Select(phase => phases?.Find(phase))
        .SelectMany(phase => (object?[])[phase?.AvgMs, phase?.P50Ms, phase?.P95Ms]);
}

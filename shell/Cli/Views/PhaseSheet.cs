using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Where the time of an ended job's requests went: by step, by datacenter and in all.</summary>
internal static class PhaseSheet
{
    /// <summary>Null where nothing was measured.</summary>
    public static Sheet? Of(ReportJson report)
    {
        var phases = PhaseNames.All.Add(Phase.WithRedirects)
            .Where(phase => report.Totals.Phases?.Find(phase) is not null).ToList();
        if (phases.Count == 0) return null;
        var rows = new List<(string Name, PhasesJson? Phases)>();
        var hasMany = report.Workflows.Count > 1;
        foreach (var part in report.Workflows)
        {
            var start = hasMany ? $"step {part.Name}: " : "step ";
            if (part.Steps is { Count: > 1 } steps)
                rows.AddRange(steps.Select(step => ($"{start}{step.Name}", step.Phases)));
            else if (hasMany) rows.Add(($"workflow {part.Name}", part.Numbers.Phases));
        }

        if (report.Datacenters.Count > 1)
            rows.AddRange(report.Datacenters.Select(one => ($"datacenter {one.Name}", one.Numbers.Phases)));
        rows.Add(("total", report.Totals.Phases));
        return new Sheet(
            [new("phases, p95 ms"), .. phases.Select(phase => new SheetColumn(PhaseNames.Of(phase), true))],
            rows.Where(row => row.Phases is not null).Select(IReadOnlyList<string> (row) =>
                [row.Name, .. phases.Select(phase => Figures.Milliseconds(row.Phases!.Find(phase)?.P95Ms))]));
    }

    /// <summary>How long whole runs took, where they have several requests.</summary>
    public static IEnumerable<string> Runs(ReportJson report) =>
        from part in report.Workflows
        let runs = part.Numbers.Phases?.Run
        where runs?.Count < part.Numbers.Requests
        select $"whole iterations of {Figures.Clean(part.Name)}: {Figures.Count(runs.Count)}; "
            + $"p50 {Figures.Milliseconds(runs.P50Ms)} ms, p95 {Figures.Milliseconds(runs.P95Ms)} ms";

    /// <summary>Statuses, connections and bytes; none where they were not counted.</summary>
    public static IEnumerable<string> Lines(NumbersJson numbers)
    {
        if (numbers.Statuses is { Count: > 0 } statuses)
            yield return "statuses: " + string.Join(", ", statuses.Select(one =>
                $"{(one.Status is { } status ? $"{status}" : "other")} ({Figures.Count(one.Count)})"));
        if (numbers is { Connections: { } connections, BytesSent: { } sent })
            yield return $"traffic: {Figures.Counted(connections, "new connection")}, "
                + $"{Figures.Count(sent)} bytes sent, {Figures.Count(numbers.BytesReceived)} bytes received";
    }
}

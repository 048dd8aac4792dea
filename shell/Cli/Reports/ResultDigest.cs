using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>How many items of each list a short result shows.</summary>
/// <param name="HasAsides">Whether it tells of datacenters that are alike, and of steps that are not load
/// and had no errors.</param>
internal sealed record DigestLimits(
    int StepsMax,
    int PassedThresholdsMax,
    int FailedChecksMax,
    int MetricsMax,
    int SamplesMax,
    int DifferencesMax,
    int OutputLinesMax = SlotLines.OutputLinesMax,
    bool HasAsides = true);

/// <summary>The parts of a short result, for a terminal and for a pull request.</summary>
/// <remarks>Lists that can grow are bounded. What changes the meaning of the result is never left out:
/// crossed thresholds, missing load, failed datacenters and workflows, and notes. Ask for each part once,
/// and for <see cref="LeftOut"/> last.</remarks>
/// <param name="width">For lines whose end a reader can do without.</param>
internal sealed class ResultDigest(StatusJson status, JobPlan plan, DigestLimits limits, int width)
{
    private const int TargetsMax = 2;

    private readonly ReportJson _report = EndedReport.Of(status);

    public LeftOut LeftOut { get; } = new();

    private bool HasLoad => _report.Totals is { Requests: > 0 } or { IsUnknown: true }
        || plan.Workflows.Any(workflow => workflow.MakesLoad);

    /// <summary>That all datacenters have completed goes without saying, and <see cref="Troubles"/> tells why
    /// workflows failed.</summary>
    public ShownLine Job() => SlotLines.Job(status with
    {
        Reason = status.State == JobState.Completed && _report.Coverage.Completed == _report.Coverage.Slots
            ? ""
            : status.Slots.Where(SlotLines.IsToldByWorkflow).Aggregate(status.Reason, (text, slot) =>
                text.Replace($"; {slot.Datacenter}: {slot.Reason}", "", StringComparison.Ordinal)),
    });

    /// <summary>Null for a job that only runs commands.</summary>
    public string? Sent()
    {
        if (!HasLoad) return null;
        var (totals, targets) = (_report.Totals, _report.Targets);
        var requests = totals.IsUnknown ? "an unknown number of requests"
            : (_report.Coverage.IsPartlyUnknown ? "at least " : "")
                + Figures.Counted(totals.Requests, "request");
        var length = ResultSheet.LengthOf(_report, plan);
        var time = totals.LoadSeconds > 0 && length.Milliseconds > 0 ? $" in {Figures.Length(length)}" : "";
        // Only the script knows where its requests go.
        var hasScript = plan.Workflows.Any(workflow => workflow.Tool?.Script is not null);
        var how = hasScript ? "; the job file names" : " to";
        var to = targets.Count == 0 ? "" : $"{how} {string.Join(", ", targets.Take(TargetsMax))}";
        if (targets.Count > TargetsMax) to += $" and {Figures.Count(targets.Count - TargetsMax)} more";
        var places = _report.Datacenters.Count;
        var from = places > 1 ? $", from {places} datacenters" : "";
        return $"sent: {requests}{time}{(hasScript ? from + to : to + from)}";
    }

    /// <summary>A row for each step, or for a workflow without steps. Null for a job that only runs commands.
    /// </summary>
    public Sheet? Steps()
    {
        if (!HasLoad) return null;
        List<Row> all = [.. _report.Workflows.Where(MakesLoad).SelectMany(RowsOf)];
        var rows = LeftOut.Keep(all, limits.StepsMax, "step", row => (row.Errors, row.P95Ms ?? 0));
        if (all.Count != 1) rows.Add(RowOf("total", _report.Totals, ResultSheet.RateOf(_report, plan)));

        // They follow the total, because they are not in it.
        var groups = _report.Workflows.Where(part => !part.Numbers.IsUnknown).SelectMany(part =>
            RowsOf(part, (part.Groups ?? []).Select(group => group with { Name = $"[{group.Name}]" })));
        rows.AddRange(LeftOut.Keep(groups, limits.StepsMax, "group", row => (row.Errors, row.P95Ms ?? 0)));
        var sheet = new Sheet(
            [
                new("workflow"), new("step"), new("requests", true), new("errors", true), new("rate/s", true),
                new("p50 ms", true), new("p95 ms", true), new("p99 ms", true), new("max ms", true),
            ],
            rows.Select(row => row.Cells));
        return _report.Workflows.Any(part => part.Steps is not null) ? sheet : sheet.Without("step");
    }

    /// <summary>How much the datacenters differ; null if fewer than two have latencies.</summary>
    public string? Datacenters()
    {
        List<PartJson> parts =
        [
            .. _report.Datacenters.Where(part => part.Numbers.P95Ms is not null)
                .OrderBy(part => part.Numbers.P95Ms),
        ];
        if (parts is not [var best, .., var worst]) return null;
        var most = _report.Datacenters.MaxBy(part => part.Numbers.ErrorRate)!;
        var isUneven = worst.Numbers.P95Ms > 2 * best.Numbers.P95Ms || (most.Numbers.ErrorRate > 0.01m
            && most.Numbers.ErrorRate > 2 * _report.Datacenters.Min(part => part.Numbers.ErrorRate));
        if (!isUneven && !limits.HasAsides) return null;
        var share = ConclusionText.ErrorShare(most.Numbers.Errors, most.Numbers.Requests);
        return $"datacenters: p95 from {P95(best)} to {P95(worst)}"
            + (most.Numbers.Errors == 0 ? "" : $"; up to {share} errors in {most.Name}");

        static string P95(PartJson part) => $"{Figures.Milliseconds(part.Numbers.P95Ms)} ms in {part.Name}";
    }

    public List<ThresholdJson> Thresholds() =>
        ThresholdLines.Chosen(_report, limits.PassedThresholdsMax, LeftOut);

    public List<string> Metrics() => LeftOut.Keep(MetricLines.Of(_report), limits.MetricsMax, "metric");

    /// <summary>A line for each check that failed, and one for all others.</summary>
    public List<string> Checks()
    {
        List<CheckJson> all =
        [
            .. _report.Workflows.SelectMany(part => part.Checks ?? []),
            .. (_report.Apart ?? []).SelectMany(part => part.Checks),
        ];
        var failed = LeftOut.Keep(
            all.Where(one => one.Failed > 0), limits.FailedChecksMax, "failed check", one => one.Failed);
        List<string> lines =
        [
            .. failed.Select(one => $"check failed: '{one.Name}'"
                + (one.Step == "" ? "" : $" in step '{one.Step}'")
                + $", {Figures.Count(one.Failed)} of {Figures.Counted(one.Failed + one.Passed, "time")}"),
        ];
        var passed = all.Count(one => one is { Failed: 0, Passed: > 0 });
        var unused = all.Count(one => one is { Failed: 0, Passed: 0 });
        if (passed + unused > 0)
            lines.Add($"checks: {passed} of {all.Count} always passed"
                + (unused > 0 ? $", {unused} never ran" : ""));
        return lines;
    }

    /// <summary>Null if there are no such steps, or if <see cref="Troubles"/> tells of all of them.</summary>
    public string? Apart()
    {
        List<NonLoadJson> parts =
            [.. FindApartWithoutErrors().Where(part => part.Role != NonLoadJson.Assets)];
        var requests = parts.Sum(part => part.Steps.Sum(step => step.Requests));
        return requests == 0 || !limits.HasAsides
            ? null
            : $"not load: {Figures.Counted(requests, "request")} without errors in "
                + $"{string.Join(" and ", parts.Select(part => part.Role).Distinct())} steps";
    }

    /// <summary>Null without assets, or if <see cref="Troubles"/> tells of all of them.</summary>
    public string? Assets() =>
        FindApartWithoutErrors().Where(part => part.Role == NonLoadJson.Assets).SelectMany(part => part.Steps)
            .Sum(step => step.Requests) is > 0 and var requests
            ? $"assets: {Figures.Counted(requests, "request")} without errors, counted apart"
            : null;

    /// <summary>The rows of the whole job, and those that differ. Null without any.</summary>
    public Sheet? Baseline() => _report.Baseline is { Differences.Count: > 0 } baseline
        ? ComparisonView.Shortened(baseline, limits.DifferencesMax, LeftOut)
        : null;

    /// <summary>What went wrong; empty if nothing did.</summary>
    public List<ShownLine> Troubles()
    {
        string?[] counts =
        [
            ErrorLines.Errors(_report.Totals, width), ErrorLines.Dropped(_report.Totals),
            .. ErrorLines.Apart(_report, width),
        ];
        var once = BeforeAfterLines.Of(Unless(status.Before), Unless(status.After));
        List<ShownLine> lines =
        [
            .. counts.OfType<string>().Concat(Samples()).Select(text => new ShownLine(text)),
            .. once.Select(line => new ShownLine($"{line.Name}: {line.State}")),
            .. SlotLines.Failures(status.Slots, limits.OutputLinesMax),
            .. SlotLines.Shares(_report.Shares?.Where(share => share.IsLost || share.From is not null))
                .Select(text => new ShownLine(text)),
        ];
        if (!SlotLines.IsWhole(_report.Coverage)) lines.Add(new(SlotLines.Coverage(_report)));
        return lines;

        static BeforeAfterJson? Unless(BeforeAfterJson? steps) =>
            steps?.State == BeforeAfterState.Completed ? null : steps;
    }

    /// <summary>The first sample of each step and kind of error. Frequent kinds are preferred.</summary>
    private IEnumerable<string> Samples()
    {
        var all = _report.Failures ?? [];
        var firsts = all.GroupBy(one => (one.Workflow, one.Step, one.Kind))
            .Select(same => same.FirstOrDefault(one => one.TraceId is not null) ?? same.First());
        var shown = new LeftOut().Keep(firsts, limits.SamplesMax, "sample", one =>
            _report.Totals.ErrorKinds.FirstOrDefault(kind => kind.Kind == one.Kind)?.Count ?? 0);
        LeftOut.Add(all.Count - shown.Count, "failure sample");
        return shown.SelectMany(failure => FailureLines.Brief(failure, width));
    }

    private IEnumerable<NonLoadJson> FindApartWithoutErrors() =>
        (_report.Apart ?? []).Where(part => part.ErrorKinds.Count == 0);

    private bool MakesLoad(PartJson part) => part.Numbers.Requests > 0
        || plan.Workflows.FirstOrDefault(workflow => workflow.Name == part.Name)?.MakesLoad != false;

    private IEnumerable<Row> RowsOf(PartJson workflow) => RowsOf(workflow, workflow.Steps);

    private IEnumerable<Row> RowsOf(PartJson workflow, IEnumerable<StepJson>? steps)
    {
        var (numbers, rate) = (workflow.Numbers, ResultSheet.RateOf(workflow.Name, _report, plan));
        if (steps is null || numbers.IsUnknown) return [RowOf(workflow.Name, numbers, rate)];
        return steps.Select(step => RowOf(
            workflow.Name,
            numbers with
            {
                Requests = step.Requests,
                Errors = step.Errors,
                P50Ms = step.Latency?.P50Ms,
                P95Ms = step.Latency?.P95Ms,
                P99Ms = step.Latency?.P99Ms,
                MaxMs = step.Latency?.MaxMs,
            },
            rate * step.Requests / Math.Max(1, numbers.Requests),
            step.Name));
    }

    private static Row RowOf(string workflow, NumbersJson numbers, double rate, string step = "") =>
        new(ResultSheet.Row(workflow, step, numbers, rate), numbers.Errors, numbers.P95Ms);

    private sealed record Row(IReadOnlyList<string> Cells, long Errors, decimal? P95Ms);
}

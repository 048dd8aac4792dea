using Hyperscale.Det.Loads.Meters;
using Hyperscale.Det.Reports.Json;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Json;
using Hyperscale.Det.Shell.Reports;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Shows the result of an ended job: numbers, errors, and how much of the job they cover.</summary>
internal static class ResultView
{
    private const int OutputLinesMax = 10;

    public static void Draw(StatusJson status, ReportJson report, JobPlan plan, CliContext context)
    {
        DrawDetails(status, report, plan, context);
        ConclusionText.Draw(report, context);
    }

    /// <summary>All but the last line, which has the conclusion.</summary>
    public static void DrawDetails(StatusJson status, ReportJson report, JobPlan plan, CliContext context)
    {
        Screen.Draw(ResultSheet.Of(report, plan), context);
        if (StepSheets.Steps(report) is { } steps) Screen.Draw(steps, context);
        if (StepSheets.Apart(report) is { } apart) Screen.Draw(apart, context);
        if (PhaseSheet.Of(report) is { } phases) Screen.Draw(phases, context);
        if (StepSheets.Checks(report) is { } checks) Screen.Draw(checks, context);
        if (UseSheet.Of(report) is { } use) Screen.Draw(use, context);
        foreach (var threshold in report.Thresholds) DrawThreshold(threshold, context);
        foreach (var line in PhaseSheet.Runs(report).Concat(PhaseSheet.Lines(report.Totals)))
            context.Out.WriteLine(line);
        var (errors, dropped) = (report.Totals.Errors, report.Totals.Dropped);
        var kinds = report.Totals.ErrorKinds.ToLookup(
            kind => kind.Kind.StartsWith(RequestErrors.NotSent, StringComparison.Ordinal));
        if (errors > 0)
        {
            context.Out.WriteLine(Figures.Clean($"errors: {Figures.Count(errors)} ({Listed(kinds[false])})"));
            DrawLatency("successes", report.Totals.Succeeded, context);
            DrawLatency("errors", report.Totals.Failed, context);
        }

        if (dropped > 0)
        {
            var limits = kinds[true].Any() ? $"; {Listed(kinds[true])}" : "";
            context.Out.WriteLine(Figures.Clean(
                $"dropped: {Figures.Count(dropped)} (requests that were never sent{limits})"));
        }

        foreach (var part in report.Apart ?? [])
            if (part.ErrorKinds.Count > 0) context.Out.WriteLine(ApartLines.Of(part));
        FailureLines.Draw(report.Failures, context);
        foreach (var slot in status.Slots) DrawFailures(slot, context);
        DrawCoverage(report.Coverage, context);
        foreach (var note in report.Notes) Screen.Line(Figures.Clean($"note: {note}"), "note", context);
        DrawEnd(status, context);
    }

    /// <summary>The job's id, name, state and why it is in it, in one line.</summary>
    public static void DrawEnd(StatusJson status, CliContext context)
    {
        var state = Figures.Word(status.State);
        var owner = status.Owner is { } name ? $" of {name}" : "";
        var line = $"job {status.Id} '{status.Name}'{owner} {Figures.WithReason(state, status.Reason)}";
        Screen.Line(Figures.Clean(line), state, context);
    }

    private static string Listed(IEnumerable<ErrorKindJson> kinds) => string.Join(
        ", ", kinds.Select(kind => $"{kind.Kind} {Figures.Count(kind.Count)}"));

    private static void DrawLatency(string what, LatencyJson? latency, CliContext context)
    {
        if (latency is null) return;
        context.Out.WriteLine(
            $"latency of {Figures.Count(latency.Count)} {what}: "
            + $"p50 {Figures.Milliseconds(latency.P50Ms)} ms, p95 {Figures.Milliseconds(latency.P95Ms)} ms, "
            + $"p99 {Figures.Milliseconds(latency.P99Ms)} ms, max {Figures.Milliseconds(latency.MaxMs)} ms");
    }

    private static void DrawThreshold(ThresholdJson threshold, CliContext context)
    {
        var verdict = threshold.IsUnknown ? NumbersText.Unknown : threshold.Passed ? "ok" : "crossed";
        var measured = Figures.Exact(threshold.Value);
        var what = threshold.Described();
        Screen.Line(Figures.Clean($"threshold {verdict}: {what} (measured {measured})"), verdict, context);
    }

    private static void DrawFailures(SlotJson slot, CliContext context)
    {
        if (slot.State is { } ended and not SlotState.Completed)
        {
            var word = Figures.Word(ended);
            var line = $"{ProgressSheet.Place(slot)} {Figures.WithReason(word, slot.Reason)}";
            Screen.Line(Figures.Clean(line), word, context);
        }

        foreach (var workflow in slot.Workflows)
        {
            if (workflow.State is not { } state || state == AttemptState.Completed) continue;
            var word = Figures.Word(state);
            var tries = Figures.Counted(workflow.Attempts, "attempt");
            var what = $"{ProgressSheet.Place(slot)} {ProgressSheet.Name(workflow)} {word} after {tries}";
            Screen.Line(
                Figures.Clean($"{what}, last on {workflow.Worker}: {workflow.Reason}"), word, context);
            var lines = (workflow.Output ?? "").TrimEnd().Split('\n')
                .Where(line => line.Length > 0 && !IsStackFrame(line)).TakeLast(OutputLinesMax);
            foreach (var line in lines)
                context.Out.WriteLine($"  | {Figures.Clean(line)}");
        }
    }

    // The cause is above the frames, and would not be among the last lines.
    private static bool IsStackFrame(string line) =>
        line.StartsWith("\tat ", StringComparison.Ordinal)
        || line.StartsWith("   at ", StringComparison.Ordinal);

    private static void DrawCoverage(CoverageJson coverage, CliContext context)
    {
        var parts = new List<string>
        {
            $"{Figures.Count(coverage.Completed)} of {Figures.Count(coverage.Slots)} datacenters completed",
        };
        if (coverage.Failed > 0) parts.Add($"{Figures.Count(coverage.Failed)} failed");
        if (coverage.Cancelled > 0) parts.Add($"{Figures.Count(coverage.Cancelled)} cancelled");
        if (coverage.Missing.Count > 0) parts.Add($"missing {string.Join(", ", coverage.Missing)}");
        if (coverage.PlannedRequests is > 0 and var planned)
        {
            var share = coverage.DoneRequests is not { } done ? "an unknown share"
                : $"{(coverage.IsPartlyUnknown ? "at least " : "")}{Figures.Percent(done, planned)}";
            parts.Add($"{share} of {Figures.Count(planned)} planned requests sent");
        }

        if (coverage.RepeatedRequests > 0)
            parts.Add($"{Figures.Count(coverage.RepeatedRequests)} more in attempts that were repeated");
        context.Out.WriteLine($"coverage: {string.Join(", ", parts)}");
    }
}

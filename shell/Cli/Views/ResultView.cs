using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Shows the result of an ended job: on one screen, or all of it with <c>--verbose</c>.</summary>
internal static class ResultView
{
    /// <summary>For a command that writes no file.</summary>
    public static void Draw(StatusJson status, JobPlan plan, CliContext context)
    {
        DrawDetails(status, plan, files: 0, isLoadTold: false, context);
        DrawFiles(status, [], context);
        ConclusionText.Draw(EndedReport.Of(status), context);
    }

    /// <summary>All but the last lines, which name the files and the conclusion.</summary>
    /// <param name="isLoadTold">Whether the command has printed the planned load before the job.</param>
    public static void DrawDetails(
        StatusJson status, JobPlan plan, int files, bool isLoadTold, CliContext context)
    {
        if (context.IsVerbose) DrawAll(status, EndedReport.Of(status), plan, context);
        else BriefResult.Draw(status, plan, Math.Max(1, files), isLoadTold, context);
    }

    /// <summary>Says where the report is, or how to get one.</summary>
    public static void DrawFiles(StatusJson status, IReadOnlyList<string> paths, CliContext context)
    {
        foreach (var (index, path) in paths.Index())
            context.Out.WriteLine($"report: {path}{(index == 0 ? $" (job {status.Id})" : "")}");
        if (paths.Count == 0 && !context.IsVerbose)
            context.Out.WriteLine($"more: {context.Words.GetReport(status.Id.ToString())}");
    }

    /// <summary>The job's id, name, state and why it is in it, in one line.</summary>
    public static void DrawEnd(StatusJson status, CliContext context) =>
        Screen.Line(SlotLines.Job(status), context);

    private static void DrawAll(StatusJson status, ReportJson report, JobPlan plan, CliContext context)
    {
        Screen.Draw(ResultSheet.Of(report, plan), context);
        if (StepSheets.Steps(report) is { } steps) Screen.Draw(steps, context);
        if (StepSheets.Groups(report) is { } groups) Screen.Draw(groups, context);
        if (StepSheets.Apart(report) is { } apart) Screen.Draw(apart, context);
        if (PhaseSheet.Of(report) is { } phases) Screen.Draw(phases, context);
        if (StepSheets.Checks(report) is { } checks) Screen.Draw(checks, context);
        if (UseSheet.Of(report) is { } use) Screen.Draw(use, context);
        foreach (var one in ThresholdLines.ListAll(report))
            Screen.Line(ThresholdLines.Of(one, Figures.Exact(one.Value)), context);
        var totals = report.Totals;
        string?[] texts =
        [
            report.Targets.Count == 0 ? null : $"targets: {string.Join(", ", report.Targets)}",
            .. MetricLines.Of(report), .. MetricLines.Slowest(report), .. IterationLines.OfEach(report),
            .. PhaseSheet.Runs(report), .. AssetLines.Of(report, int.MaxValue),
            .. PhaseSheet.Lines(totals), ErrorLines.Errors(totals, int.MaxValue),
            totals.Errors == 0 ? null : Latency("successes", totals.Succeeded),
            totals.Errors == 0 ? null : Latency("errors", totals.Failed),
            ErrorLines.Dropped(totals), .. ErrorLines.Apart(report, int.MaxValue),
        ];
        foreach (var text in texts.OfType<string>()) context.Out.WriteLine(Figures.Clean(text));
        FailureLines.Draw(report.Failures, context);
        foreach (var (name, state) in BeforeAfterLines.Of(status.Before, status.After))
            context.Out.WriteLine(Figures.Clean($"{name}: {state}"));
        foreach (var slot in status.Slots)
            foreach (var line in SlotLines.Failures([slot], SlotLines.OutputLinesMax))
                Screen.Line(line, context);
        foreach (var line in SlotLines.Shares(report.Shares)) context.Out.WriteLine(Figures.Clean(line));
        context.Out.WriteLine(Figures.Clean(SlotLines.Coverage(report)));
        foreach (var line in DecisionLines.Of(report.Decisions)) context.Out.WriteLine(Figures.Clean(line));
        foreach (var note in ProgressSheet.Silences(status).Concat(ConclusionText.ListNotes(report)))
            context.Out.WriteLine(Figures.Clean($"note: {note}"));
        DrawEnd(status, context);
        ComparisonView.DrawBaseline(report, context);
    }

    private static string? Latency(string what, LatencyJson? latency) => latency is null
        ? null
        : $"latency of {Figures.Count(latency.Count)} {what}: "
            + $"p50 {Figures.Milliseconds(latency.P50Ms)} ms, p95 {Figures.Milliseconds(latency.P95Ms)} ms, "
            + $"p99 {Figures.Milliseconds(latency.P99Ms)} ms, max {Figures.Milliseconds(latency.MaxMs)} ms";
}

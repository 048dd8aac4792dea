using System.Text.Json;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Measurement;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Client;
using Hyperscale.Det.Shell.Json;
using Hyperscale.Det.Shell.Reports;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

/// <summary>An earlier run that a new one must not be worse than.</summary>
/// <remarks>The comparison joins the result as thresholds, so every kind of report shows it.</remarks>
internal sealed class Baseline(ReportJson before, decimal tolerance)
{
    // Only a run that fails has this threshold, so its text says what went wrong.
    private static readonly string NotCompared = "not compared with the baseline: too few numbers; a run "
        + $"needs at least {ComparisonJson.SecondsMin} s of load";

    /// <summary>Reads and checks the baseline; null if none was asked for.</summary>
    /// <param name="job">What is about to be submitted; null for a job that has started.</param>
    /// <param name="files">Where the new result will be written.</param>
    /// <exception cref="CliException">The baseline is missing, or the job cannot be compared with
    /// it.</exception>
    public static async Task<Baseline?> OpenAsync(
        BaselineOrder? order, JobSpec? job, IReadOnlyList<ReportFile> files, GateClient client)
    {
        if (order is null) return null;
        var before = await ReadAsync(order.Run, client, CancellationToken.None);
        var isReplaced = files.Any(file => Path.GetFullPath(file.Path) == Path.GetFullPath(order.Run));
        var fault = isReplaced
            ? "this run would write its result over it; copy it to another place first"
            : FaultOf(before, job);
        return fault is null
            ? new Baseline(before, order.Tolerance)
            : throw new CliException(ExitCode.Usage, $"cannot use {order.Run} as the baseline: {fault}");
    }

    /// <param name="run">A report.json, or the id of an ended job.</param>
    /// <exception cref="CliException">It is neither.</exception>
    public static async Task<ReportJson> ReadAsync(
        string run, GateClient client, CancellationToken cancellation)
    {
        if (!File.Exists(run) && JobId.TryParse(run, out var id))
            return (await client.GetAsync(id, cancellation)).Report
                ?? throw new CliException(ExitCode.Usage, $"job {id} has not ended");
        if (Directory.Exists(run))
            throw new CliException(
                ExitCode.Usage, $"{run} is a folder; name a file, such as {Path.Join(run, "report.json")}");
        try
        {
            // The > of Windows PowerShell saves UTF-16.
            var saved = SavedText.ToUtf8(await File.ReadAllBytesAsync(run, cancellation), out var fault)
                ?? throw new JsonException(fault);
            return JsonSerializer.Deserialize(saved.Span, ApiJson.Compact.ReportJson)
                ?? throw new JsonException("it is empty");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(
                ExitCode.Usage, $"cannot read {run}: {e.Message}; use a job's id or a report.json");
        }
        catch (JsonException)
        {
            throw new CliException(
                ExitCode.Usage, $"{run} is not a report.json; use one that 'hyperscale run --out' wrote");
        }
    }

    /// <summary>Why a job cannot be compared with a run; null if it can.</summary>
    public static string? FaultOf(ReportJson before, JobSpec? job)
    {
        var shortest = $"runs need at least {ComparisonJson.SecondsMin} s of load to show their noise";
        if (before.State != JobState.Completed) return "its job did not complete; use a run that did";
        if (before.Totals.Requests == before.Totals.Errors) return "it has no successful request";
        if (before.Untolerated.FirstOrDefault() is { } missing)
            return $"{missing.Text}; use a run with its whole load";
        if (!ComparisonJson.IsLongEnough(before)) return $"it is too short, or has no timeline; {shortest}";
        if (job is null) return null;
        if (!job.Workflows.Any(workflow => workflow.MakesLoad)) return "this job makes no requests";
        var measured = JobPlan.Of(job).LongestChain(MeasuredTime);
        if (measured < Duration.FromSeconds(ComparisonJson.SecondsMin))
            return $"this job measures for only {measured}; {shortest}";
        return before.Load?.DifferenceTo(LoadJson.Of(job)) is var (was, now)
            ? $"it had {was}, and this job has {now}; use a run with the same load"
            : null;
    }

    /// <summary>The conclusion of a completed run that is compared with another one.</summary>
    public static JobConclusion ConclusionOf(ReportJson run, ChangeVerdict change, bool isCrossed) =>
        new JobFindings(
            JobState.Completed, IsAborted: false, IsJudged: true,
            // A run without numbers fails, unless its missing load is the reason.
            IsCrossed: isCrossed || change == ChangeVerdict.Worse
                || (RunChange.Fails(change) && !run.Untolerated.Any()),
            LacksLoad: run.Untolerated.Any()).Conclusion!.Value;

    /// <summary>The ended job with the comparison in its report.</summary>
    public StatusJson Judge(StatusJson ended)
    {
        var report = EndedReport.Of(ended);
        if (report.State != JobState.Completed)
        {
            var note = "the run is not compared with its baseline, because it did not complete";
            return ended with { Report = report with { Notes = [.. report.Notes, note] } };
        }

        var comparison = ComparisonJson.Of(before, report, tolerance);
        var hasFailed = RunChange.Fails(comparison.Verdict);
        return ended with
        {
            Report = report with
            {
                Baseline = new BaselineJson(before.Id, tolerance, comparison.Verdict, comparison.Differences)
                {
                    Parts = comparison.Parts,
                },
                Thresholds = [.. report.Thresholds, .. ThresholdsOf(comparison)],
                ThresholdsPassed = report.ThresholdsPassed && !hasFailed,
                Conclusion = ConclusionOf(report, comparison.Verdict, isCrossed: !report.ThresholdsPassed),
                Notes = [.. report.Notes, .. NotesOf(comparison).Select(note => $"baseline: {note}")],
            },
        };
    }

    // With a rate, iterations end a workflow when the next run would be due. With vus, the target decides.
    private static Duration MeasuredTime(WorkflowSpec workflow)
    {
        if (workflow is not { Iterations: { } iterations, PlannedRuns: not null })
            return workflow.Duration - (workflow.WarmUp ?? Duration.Zero);
        var endless = workflow with { Iterations = null, Part = WorkflowPart.Whole };
        var (low, high) = (0L, workflow.Duration.Milliseconds);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            var runs = (endless with { Duration = Duration.FromMilliseconds(middle) }).PlannedRuns;
            (low, high) = runs <= iterations ? (middle, high) : (low, middle - 1);
        }

        return Duration.FromMilliseconds(low);
    }

    // The texts have no measured numbers, because CI servers follow a test over time by its name.
    private IEnumerable<ThresholdJson> ThresholdsOf(ComparisonJson comparison) =>
        comparison.Verdict == ChangeVerdict.Unknown
            ? [new ThresholdJson(NotCompared, null, Passed: false)]
            : from one in comparison.Differences.Concat(comparison.Parts)
              where one is { Change: ChangeVerdict.Worse } or { Place: "", Change: not ChangeVerdict.Unknown }
              select new ThresholdJson(
                  $"{NameOf(one)} at most {ComparisonView.Share(tolerance)} worse than the baseline, or "
                  + "within noise",
                  one.B, one.Change != ChangeVerdict.Worse);

    private static IEnumerable<string> NotesOf(ComparisonJson comparison)
    {
        if (comparison.A.Name != comparison.B.Name) yield return $"its job was named '{comparison.A.Name}'";
        foreach (var note in comparison.Notes) yield return note;
        List<string> unknown =
        [
            .. comparison.Differences.Where(one => one.Change == ChangeVerdict.Unknown).Select(NameOf),
            .. comparison.Parts.Where(one => one.B is not null && one.Metric != "error rate")
                .GroupBy(one => one.Place)
                .Where(part => part.All(one => one.Change == ChangeVerdict.Unknown))
                .Select(part => $"the latency in {part.Key}"),
        ];
        if (unknown.Count > 0)
            yield return $"there are too few numbers to compare {string.Join(", ", unknown)}";
    }

    private static string NameOf(DifferenceJson difference) =>
        difference.Place == "" ? difference.Metric : $"{difference.Metric} in {difference.Place}";
}

using System.Globalization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Results.Baselines;

/// <summary>An earlier run that a new one must not be worse than.</summary>
/// <remarks>The comparison joins the result as thresholds, so every kind of report shows it.</remarks>
/// <param name="tolerance">By which share of its values a run may be worse.</param>
public sealed class Baseline(ReportJson before, decimal tolerance)
{
    // Only a run that fails has this threshold, so its text says what went wrong.
    private static readonly string NotCompared = "not compared with the baseline: too few numbers; a run "
        + $"needs at least {ComparisonJson.SecondsMin} s of load";

    /// <summary>Where the earlier run was.</summary>
    public IEnumerable<string> Datacenters => before.Datacenters.Select(part => part.Name);

    /// <summary>Why a job cannot be compared with a run; null if it can.</summary>
    public static string? FaultOf(ReportJson before, JobSpec? job)
    {
        var shortest = $"jobs need at least {ComparisonJson.SecondsMin} s of load to show their noise";
        if (before.State != JobState.Completed) return "its job did not complete; use a job that did";
        if (before.Totals.Requests == before.Totals.Errors) return "it has no successful request";
        if (before.Untolerated().FirstOrDefault() is { } missing)
            return $"{missing.Text}; use a job with its whole load";
        if (!ComparisonJson.IsLongEnough(before)) return $"it is too short, or has no timeline; {shortest}";
        if (job is null) return null;
        if (!job.Workflows.Any(workflow => workflow.MakesLoad)) return "this job makes no requests";
        var measured = JobShape.EndsOf(job.Workflows, MeasuredTime).Max();
        if (measured < Duration.FromSeconds(ComparisonJson.SecondsMin))
            return $"this job measures for only {measured}; {shortest}";
        return before.Load?.DifferenceTo(LoadJson.Of(job)) is var (was, now)
            ? $"it had {was}, and this job has {now}; use a job with the same load"
            : null;
    }

    /// <summary>The conclusion of a completed run that is compared with another one.</summary>
    public static JobConclusion ConclusionOf(ReportJson run, ComparisonJson comparison, bool isCrossed)
    {
        var change = comparison.Verdict;
        var provesNothing = run.Untolerated().Any() || comparison.SharesNoDatacenter;
        // A run without numbers fails, unless its missing load is the reason.
        isCrossed |= change == ChangeVerdict.Worse || (BaselineChange.Fails(change) && !provesNothing);
        return new JobFindings(JobState.Completed, IsAborted: false, IsJudged: true, isCrossed, provesNothing)
            .Conclusion!.Value;
    }

    /// <summary>A tolerance in words, such as <c>10%</c>.</summary>
    public static string Share(decimal share) => share.ToString("0.##%", CultureInfo.InvariantCulture);

    /// <summary>The report of an ended job with the comparison, and with the conclusion that
    /// follows.</summary>
    public ReportJson Judge(ReportJson report)
    {
        if (report.State != JobState.Completed)
        {
            var note = "the job is not compared with its baseline, because it did not complete";
            return report with { Notes = [.. report.Notes, note] };
        }

        var comparison = ComparisonJson.Of(before, report, tolerance);
        if (comparison.SharesNoDatacenter) comparison = comparison with { Differences = [], Parts = [] };
        var hasFailed = BaselineChange.Fails(comparison.Verdict) && !comparison.SharesNoDatacenter;
        return report with
        {
            Baseline = new BaselineJson(before.Id, tolerance, comparison.Verdict, comparison.Differences)
            {
                Parts = comparison.Parts,
            },
            Thresholds = [.. report.Thresholds, .. ThresholdsOf(comparison)],
            ThresholdsPassed = report.ThresholdsPassed && !hasFailed,
            Conclusion = ConclusionOf(report, comparison, isCrossed: !report.ThresholdsPassed),
            Notes = [.. report.Notes, .. NotesOf(comparison).Select(note => $"baseline: {note}")],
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
        comparison is { Verdict: ChangeVerdict.Unknown, SharesNoDatacenter: false }
            ? [new ThresholdJson(NotCompared, null, Passed: false)]
            : from one in comparison.Differences.Concat(comparison.Parts)
              where one.Change == ChangeVerdict.Worse
                  || (one.Place() == "" && one.Change != ChangeVerdict.Unknown)
              select new ThresholdJson(
                  $"{NameOf(one)} at most {Share(tolerance)} worse than the baseline, or within noise",
                  one.B, one.Change != ChangeVerdict.Worse);

    private static IEnumerable<string> NotesOf(ComparisonJson comparison)
    {
        if (comparison.A.Name != comparison.B.Name) yield return $"its job was named '{comparison.A.Name}'";
        foreach (var note in comparison.Notes) yield return note;
        List<string> unknown =
        [
            .. comparison.Differences.Where(one => one.Change == ChangeVerdict.Unknown).Select(NameOf),
            .. comparison.Parts.Where(one => one.B is not null && one.Metric.StartsWith('p'))
                .GroupBy(one => one.Place())
                .Where(part => part.All(one => one.Change == ChangeVerdict.Unknown))
                .Select(part => $"the latency in {part.Key}"),
        ];
        if (unknown.Count > 0)
            yield return $"there are too few numbers to compare {string.Join(", ", unknown)}";
    }

    private static string NameOf(DifferenceJson difference) =>
        difference.Place() == "" ? difference.Metric : $"{difference.Metric} in {difference.Place()}";
}

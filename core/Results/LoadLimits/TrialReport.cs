using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Results.LoadLimits;

/// <summary>Reads the report of one job of a search for a limit.</summary>
public static class TrialReport
{
    public static TrialResult Read(ReportJson report, JobSpec job, TrialJobs? steps = null)
    {
        var totals = report.Totals;
        List<ThresholdVerdict> crossed =
        [
            .. report.Thresholds.Where(one => !one.Passed).Select(one => new ThresholdVerdict(
                job.Thresholds.FirstOrDefault(own => own.Described == one.Described())
                    ?? ThresholdVerdict.NoSuccess.Threshold with { Text = one.Described() },
                (Int128?)(one.Value * 1_000_000), IsCrossed: true)),
        ];
        var conclusion = report.Conclusion ?? JobConclusion.Failed;
        return new TrialResult(conclusion, totals.Requests, totals.Dropped, crossed)
        {
            IsKilled = report.Killed is not null,
            IsOutOfRows = RowsError(report) is not null,
            SetupErrors = SetupsOf(report).SelectMany(setup => setup.Steps).Sum(step => step.Errors),
            IsPartial = report.Coverage.Completed < report.Coverage.Slots,
            IsCutShort = WhyCutShort(report, steps) is not null,
            HasFailedRuns = WhyUndone(report) is not null,
            LatencyP50 = Time(totals.P50Ms ?? 0),
            Lag = totals.Lag is { } lag
                ? new GeneratorLag(Time(lag.P50Ms), Time(lag.P95Ms), Time(lag.P99Ms), Time(lag.MaxMs))
                : default,
        };
    }

    public static string? WhyCutShort(ReportJson report, TrialJobs? steps) =>
        steps?.WhyCutShort((workflow, step) => Time(
            (from part in report.Workflows
             where part.Name == workflow
             from one in (part.Steps ?? []).Concat(SetupStepsOf(report, workflow))
             where one.Name == step
             select one.Latency?.P50Ms).FirstOrDefault() ?? 0));

    private static IEnumerable<StepJson> SetupStepsOf(ReportJson report, string workflow) =>
        SetupsOf(report).Where(setup => setup.Workflow == workflow).SelectMany(setup => setup.Steps);

    /// <summary>The error that names a data file without rows left; null if there is none.</summary>
    public static string? RowsError(ReportJson report) =>
        report.Totals.ErrorKinds.Select(error => error.Kind).FirstOrDefault(ErrorCount.SaysNoRowLeft);

    /// <summary>Why the target did too few of the iterations, as what it did; null if it did them.</summary>
    public static string? WhyUndone(ReportJson report)
    {
        // A tool can also end early by itself, which says nothing about the target.
        var hasWaited =
            report.Totals is { Phases: not null } or { Errors: > 0 } or { Iterations.Unfinished: > 0 };
        return Text(MissingCause.FailedRuns) is { } failed ? $"failed too many iterations: {failed}"
            : hasWaited && Text(MissingCause.Unfinished) is { } open ? $"finished too few iterations: {open}"
            : null;

        string? Text(MissingCause cause) =>
            report.Untolerated().FirstOrDefault(one => one.Cause == cause)?.Text;
    }

    public static IEnumerable<NonLoadJson> SetupsOf(ReportJson report) =>
        (report.Apart ?? []).Where(part => part.Role == "setup");

    private static Duration Time(decimal milliseconds) => new((long)(milliseconds * 1_000_000));
}

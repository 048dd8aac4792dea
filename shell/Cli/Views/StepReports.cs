using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.LoadLimits;
using Hyperscale.Det.Reports;
using Hyperscale.Det.Reports.Json;
using Hyperscale.Det.Results;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Reads the report of one job of a search for a limit.</summary>
internal static class StepReports
{
    private const string SetupsFailed = "failed the setup of users";

    public static StepResult Read(ReportJson report, JobSpec job, StepJobs? steps = null)
    {
        var totals = report.Totals;
        List<ThresholdVerdict> crossed =
        [
            .. report.Thresholds.Where(one => !one.Passed).Select(one => new ThresholdVerdict(
                job.Thresholds.FirstOrDefault(own => own.Described == Described(one))
                    ?? ThresholdVerdict.NoSuccess.Threshold,
                (Int128?)(one.Value * 1_000_000), IsCrossed: true)),
        ];
        var conclusion = report.Conclusion ?? JobConclusion.Failed;
        return new StepResult(conclusion, totals.Requests, totals.Dropped, crossed)
        {
            IsKilled = report.Killed is not null,
            IsOutOfRows = totals.ErrorKinds.Any(IsOutOfRows),
            SetupErrors = SetupsOf(report).SelectMany(setup => setup.Steps).Sum(step => step.Errors),
            IsPartial = report.Coverage.Completed < report.Coverage.Slots,
            IsCutShort = WhyCutShort(report, steps) is not null,
            HasFailedRuns = FailedRuns(report) is not null,
            LatencyP50 = Time(totals.P50Ms ?? 0),
            Lag = totals.Lag is { } lag
                ? new GeneratorLag(Time(lag.P50Ms), Time(lag.P95Ms), Time(lag.P99Ms), Time(lag.MaxMs))
                : default,
        };
    }

    /// <summary>Notes on workflows whose next step cannot go on with fresh values.</summary>
    public static IEnumerable<string> RepeatedValues(ReportJson report, JobSpec job) =>
        from part in report.Workflows
        where part is { NextRun: null, Numbers.Requests: > 0 } && job.Workflows.Any(workflow =>
            workflow.Name == part.Name && workflow.Scenario is { } scenario
            && (scenario.Data.Count > 0 || scenario.Variables.Any(one => one.Source.Fixed is null)))
        select $"workflow '{part.Name}' sends the same values in each step, because a node runs an older "
            + "release; a cache of the target can make the limit too high";

    /// <summary>Successful requests a second.</summary>
    public static decimal Throughput(ReportJson report, JobSpec job) => decimal.Round(
        (decimal)ResultSheet.RateOf(report, JobPlan.Of(job)) * (1 - report.Totals.ErrorRate), 1);

    /// <summary>Why the load did not hold; empty if it did.</summary>
    public static string Reason(StepResult result, ReportJson report, StepJobs? steps = null) =>
        result.Verdict switch
        {
            LoadVerdict.Held => "",
            LoadVerdict.Crossed => Crossed(result, report),
            LoadVerdict.Undecided when result.Crossed.Count > 0 =>
                string.Join("; ", result.Crossed.Select(one => Unmeasured(one.Threshold))),
            LoadVerdict.Undecided => WhyCutShort(report, steps) ?? ConclusionText.Missing(report)!,
            LoadVerdict.GeneratorLimit => Reason(result.Trouble!.Value, report),
            LoadVerdict.Failed when report.State == JobState.Completed =>
                $"only {report.Coverage.Completed} of {report.Coverage.Slots} datacenters completed",
            LoadVerdict.Failed or LoadVerdict.Cancelled => report.Reason,
        };

    /// <summary>The reason of a crossed step, as what the target did.</summary>
    public static string Deed(string reason) =>
        reason.StartsWith("failed ", StringComparison.Ordinal) ? reason : $"crossed {reason}";

    /// <summary>Whether the reason is a fault of the job, which more generators would not mend.</summary>
    public static bool IsAboutRows(string reason) =>
        reason.StartsWith(DataSpec.NoRowLeftIn, StringComparison.Ordinal);

    private static string? WhyCutShort(ReportJson report, StepJobs? steps) =>
        steps?.WhyCutShort((workflow, step) => Time(
            (from part in report.Workflows
             where part.Name == workflow
             from one in (part.Steps ?? []).Concat(SetupStepsOf(report, workflow))
             where one.Name == step
             select one.Latency?.P50Ms).FirstOrDefault() ?? 0));

    private static IEnumerable<StepJson> SetupStepsOf(ReportJson report, string workflow) =>
        SetupsOf(report).Where(setup => setup.Workflow == workflow).SelectMany(setup => setup.Steps);

    private static MissingLoadJson? FailedRuns(ReportJson report) =>
        report.Untolerated().FirstOrDefault(missing => missing.Cause == MissingCause.FailedRuns);

    private static string Unmeasured(Threshold threshold) =>
        $"the threshold {threshold.Described} measured nothing"
        + (threshold.Phase is null
            ? ". Check with 'hyperscale try' that the job gets there, raise --step, or remove the threshold"
            : ", because no request after the warm-up had this phase: users keep their connections. Remove "
                + "the threshold here, and check it with 'hyperscale run'");

    private static IEnumerable<ApartJson> SetupsOf(ReportJson report) =>
        (report.Apart ?? []).Where(part => part.Role == "setup");

    private static string Reason(GeneratorTrouble trouble, ReportJson report)
    {
        var totals = report.Totals;
        var limit = totals.ErrorKinds.Select(error => error.Kind)
            .FirstOrDefault(kind => kind.StartsWith(RequestErrors.NotSent, StringComparison.Ordinal));
        return trouble switch
        {
            GeneratorTrouble.Killed =>
                $"a guard killed workflow '{report.Killed![0].Workflow}': {report.Killed[0].Kill.Message}; "
                + "raise its budget",
            GeneratorTrouble.OutOfRows => totals.ErrorKinds.First(IsOutOfRows).Kind + "; add rows",
            GeneratorTrouble.Dropped => $"{Figures.Count(totals.Dropped)} requests were due and "
                + (limit is null ? "not sent in time; add workers" : $"{limit}; {AdviceOn(limit)}"),
            GeneratorTrouble.Late => "they were short of CPU, and late by "
                + $"{Figures.Milliseconds(totals.Lag?.P50Ms)} ms (p50) to "
                + $"{Figures.Milliseconds(totals.Lag?.MaxMs)} ms; add workers or cores",
        };
    }

    private static string AdviceOn(string limit) =>
        limit == RequestErrors.NotAllowed ? "ask an operator to allow it"
        : limit.EndsWith("were busy", StringComparison.Ordinal) ? "raise maxVus"
        : "add workers";

    private static string Crossed(StepResult result, ReportJson report)
    {
        var crossed = string.Join(
            ", ",
            report.Thresholds.Where(one => one is { Passed: false, Value: not null })
                .Select(one => $"{Described(one)} (measured {Figures.Exact(Short(one.Value))})"));
        if (result.SetupErrors == 0)
            return crossed == "" ? $"failed too many runs: {FailedRuns(report)!.Text}" : crossed;
        var kinds = SetupsOf(report).SelectMany(setup => setup.ErrorKinds).Select(error => error.Kind);
        return $"{SetupsFailed} ({Figures.Counted(result.SetupErrors, "error")}: "
            + $"{string.Join(", ", kinds.Distinct())}), so not all of them made load"
            + (crossed == "" ? "" : $", and crossed {crossed}");
    }

    private static decimal? Short(decimal? value) => value > 10 ? decimal.Round(value.Value, 2) : value;

    private static bool IsOutOfRows(ErrorKindJson error) => IsAboutRows(error.Kind);

    private static string Described(ThresholdJson threshold) =>
        Threshold.Describe(threshold.Text, threshold.Workflow, threshold.Step, threshold.Check);

    private static Duration Time(decimal milliseconds) => new((long)(milliseconds * 1_000_000));
}

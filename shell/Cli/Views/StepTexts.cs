using Hyperscale.Det.Jobs;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Says in words how one job of a search for a limit went.</summary>
internal static class StepTexts
{
    /// <summary>Successful requests a second.</summary>
    public static decimal Throughput(ReportJson report, JobSpec job) => decimal.Round(
        (decimal)ResultSheet.RateOf(report, JobPlan.Of(job)) * (1 - report.Totals.ErrorRate), 1);

    /// <summary>Why the load did not hold; empty if it did.</summary>
    public static string Reason(TrialResult result, ReportJson report, TrialJobs? steps = null) =>
        result.Verdict switch
        {
            LoadVerdict.Held => "",
            LoadVerdict.Crossed => Crossed(result, report),
            LoadVerdict.Undecided when result.Crossed.Count > 0 =>
                string.Join("; ", result.Crossed.Select(one => Unmeasured(one.Threshold))),
            LoadVerdict.Undecided =>
                TrialReport.WhyCutShort(report, steps) ?? ConclusionText.Missing(report)!,
            LoadVerdict.GeneratorLimit => Reason(result.Trouble!.Value, report),
            LoadVerdict.Failed when report.State == JobState.Completed =>
                $"only {report.Coverage.Completed} of {report.Coverage.Slots} datacenters completed",
            LoadVerdict.Failed or LoadVerdict.Cancelled => report.Reason,
        };

    /// <summary>The reason of a step that did not hold, as what the target did.</summary>
    public static string Deed(LimitJobJson job) =>
        job.Result is { Verdict: LoadVerdict.Crossed } result && !IsOnlyThresholds(result)
            ? job.Reason
            : $"crossed {job.Reason}";

    /// <summary>Whether the fault is in the job, so that more generators would not mend it.</summary>
    public static bool IsAboutRows(LimitJobJson job) => job.Result?.Trouble == GeneratorTrouble.OutOfRows;

    private static bool IsOnlyThresholds(TrialResult result) =>
        result.SetupErrors == 0 && result.Crossed.Any(one => one.MeasuredMillionths is not null);

    private static string Unmeasured(Threshold threshold) =>
        $"the threshold {threshold.Described} measured nothing"
        + (threshold.Phase is null
            ? ". Check with 'hyperscale try' that the job gets there, raise --step, or remove the threshold"
            : ", because no request after the warm-up had this phase: users keep their connections. Remove "
                + "the threshold here, and check it with 'hyperscale run'");

    private static string Reason(GeneratorTrouble trouble, ReportJson report)
    {
        var totals = report.Totals;
        var limit = totals.ErrorKinds.Select(error => error.Kind)
            .FirstOrDefault(kind => kind.StartsWith(RequestErrors.NotSent, StringComparison.Ordinal));
        return trouble switch
        {
            GeneratorTrouble.Killed =>
                $"a guard killed workflow '{report.Killed![0].Workflow}': {report.Killed[0].Kill.Message}; "
                + "raise its budget, or use larger workers",
            GeneratorTrouble.OutOfRows => $"{TrialReport.RowsError(report)}; add rows",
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

    private static string Crossed(TrialResult result, ReportJson report)
    {
        var crossed = string.Join(
            ", ",
            report.Thresholds.Where(one => one is { Passed: false, Value: not null })
                .Select(one => $"{one.Described()} (measured {Figures.Exact(Short(one.Value))})"));
        if (IsOnlyThresholds(result)) return crossed;
        if (result.SetupErrors == 0) return TrialReport.WhyUndone(report)!;
        var kinds = TrialReport.SetupsOf(report).SelectMany(setup => setup.ErrorKinds)
            .Select(error => error.Kind);
        return $"failed the setup of users ({Figures.Counted(result.SetupErrors, "error")}: "
            + $"{string.Join(", ", kinds.Distinct())}), so not all of them made load"
            + (crossed == "" ? "" : $", and crossed {crossed}");
    }

    private static decimal? Short(decimal? value) => value > 10 ? decimal.Round(value.Value, 2) : value;
}

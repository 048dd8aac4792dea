using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>How an ended job went, in words.</summary>
internal static class ConclusionText
{
    public const string TestTarget = "this was the built-in test target, so set --target to yours";
    public const string OtherDatacenters = "its baseline ran in other datacenters";

    /// <summary>Without thresholds, a job passes even if most requests fail. So the words say if
    /// there were errors.</summary>
    public static string Words(JobConclusion conclusion, long errors) => conclusion switch
    {
        JobConclusion.Passed => errors == 0 ? "passed" : "passed with errors",
        JobConclusion.ThresholdCrossed => "threshold crossed",
        JobConclusion.Inconclusive => "inconclusive",
        JobConclusion.Failed => "failed",
        JobConclusion.Cancelled => "cancelled",
    };

    /// <summary>The share of errors. It is 0% only without errors, and 100% only without successes.</summary>
    public static string ErrorShare(long errors, long requests) =>
        requests == 0 ? Figures.None : ErrorPercent.Describe(errors, requests);

    public static void Draw(ReportJson report, CliContext context)
    {
        if (Of(report) is { } line) Screen.Line(line, context);
    }

    /// <summary>The last line of a result: the verdict, and the fact that matters most. Null for a job that
    /// has not ended.</summary>
    public static ShownLine? Of(ReportJson report)
    {
        if (report.Conclusion is not { } conclusion) return null;
        var troubles = ListTroubles(report);
        var fact = report.Caveats is { } caveats ? string.Join(", and ", caveats)
            : conclusion == JobConclusion.Inconclusive ? null
            : troubles is [var worst, ..] ? worst
            : report.Totals.Requests == 0 || conclusion == JobConclusion.Failed ? null
            : $"no errors in {Figures.Counted(report.Totals.Requests, "request")}";
        var why = conclusion switch
        {
            JobConclusion.ThresholdCrossed => Crossed(report),
            JobConclusion.Inconclusive when report.Untolerated().FirstOrDefault() is { } missing =>
                $" ({missing.Text}{(missing.Cure is { } cure ? $". {cure}" : "")})",
            JobConclusion.Inconclusive => $" ({OtherDatacenters})",
            _ => "",
        };
        var origin = report.IsRepeat ? " (this is the earlier job's result)"
            : report.IsTestTarget ? " (built-in test target; set --target to yours)"
            : "";
        var words = Words(conclusion, report.Totals.Errors);
        // Load that was not sent is no error of the target, but the result is not clean either.
        var tint = Words(conclusion, troubles.Count + (report.Caveats?.Count ?? 0));
        return new ShownLine($"conclusion: {words}{why}{(fact is null ? "" : $"; {fact}")}{origin}", tint);
    }

    /// <summary>The report's notes, and the facts that neither the conclusion nor another line has.</summary>
    public static IEnumerable<string> ListNotes(ReportJson report)
    {
        var line = Of(report)?.Text ?? "";
        var missing = MissingLoadNews.List(report).Select(one => one.Text);
        return report.Notes.Concat(missing.Append(TellRefusals(report))
            .OfType<string>().Where(text => !line.Contains(text, StringComparison.Ordinal)));
    }

    /// <summary>The worst lack of load; null if there is none to speak of.</summary>
    public static string? Missing(ReportJson report)
    {
        var all = MissingLoadNews.List(report);
        if (all is not [var first, ..]) return null;
        return all.Count == 1 ? first.Text : $"{first.Text}, and {Figures.Count(all.Count - 1)} more";
    }

    /// <summary>The worst first.</summary>
    private static List<string> ListTroubles(ReportJson report)
    {
        var (errors, requests) = (report.Totals.Errors, report.Totals.Requests);
        // The checks of a script can fail although no request does.
        var checks = report.Workflows.Sum(part => part.Checks?.Sum(one => one.Failed) ?? 0);
        var dropped = report.Totals.Dropped;
        string?[] all =
        [
            errors == 0 ? null : $"{Figures.Count(errors)} of {Figures.Count(requests)} requests failed "
                + $"({ErrorShare(errors, requests)})",
            checks == 0 ? null : $"{Figures.Counted(checks, "check")} failed",
            TellRefusals(report),
            report.ThresholdsPassed && MissingLoadNews.List(report) is [var most, ..] ? most.Text : null,
            dropped == 0 ? null : $"{Figures.Counted(dropped, "request")} could not be sent",
            report is { State: JobState.Completed, Coverage: var places } && places.Completed < places.Slots
                ? $"only {places.Completed} of {places.Slots} datacenters completed"
                : null,
        ];
        return [.. all.OfType<string>()];
    }

    // A flow that branches on these statuses has to expect them, and so they are no errors.
    private static string? TellRefusals(ReportJson report)
    {
        var totals = report.Totals;
        var refused = (totals.Statuses ?? []).Where(one => one.Status is 429 or >= 500).Sum(one => one.Count);
        return refused > totals.Errors
            ? $"{Figures.Count(refused)} of {Figures.Count(totals.Requests)} requests got status 429 or 5xx"
            : null;
    }

    private static string Crossed(ReportJson report)
    {
        List<ThresholdJson> crossed = [.. report.Thresholds.Where(threshold => !threshold.Passed)];
        if (crossed is not [var first, ..]) return "";
        var more = crossed.Count > 1 ? $", and {Figures.Count(crossed.Count - 1)} more" : "";
        return $" ({first.Described()}{more})";
    }
}

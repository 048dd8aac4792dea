using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>How an ended job went, in words.</summary>
internal static class ConclusionText
{
    public const string TestTarget = "this was the built-in test target, so set --target to yours";

    private const decimal ShareWorthWords = 0.01m;
    private const decimal ShareOfMany = 0.05m;

    /// <summary>Without a threshold on errors, a job passes even if most requests fail. So the words say if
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
    public static string ErrorShare(long errors, long requests) => requests == 0 ? Figures.None
        : errors > 0 && (Int128)errors * 1000 < requests ? "<0.1%"
        : Figures.Percent(errors, requests);

    public static void Draw(ReportJson report, CliContext context)
    {
        if (Of(report) is { } line) Screen.Line(line, context);
    }

    /// <summary>The last line of a result; null for a job that has not ended.</summary>
    public static ShownLine? Of(ReportJson report)
    {
        if (report.Conclusion is not { } conclusion) return null;
        var (errors, requests) = (report.Totals.Errors, report.Totals.Requests);
        var words = Words(conclusion, errors);
        var isInconclusive = conclusion == JobConclusion.Inconclusive;
        var why = conclusion == JobConclusion.ThresholdCrossed ? Crossed(report)
            : isInconclusive ? $" ({Missing(report)})"
            : "";
        var share = requests == 0 ? ""
            : errors == 0 ? $"; no errors in {Figures.Count(requests)} requests"
            : $"; {Figures.Count(errors)} of {Figures.Count(requests)} requests failed "
                + $"({ErrorShare(errors, requests)})";
        // The checks of a script can fail although no request does.
        var checks = errors > 0 ? 0 : report.Workflows.Sum(part => part.Checks?.Sum(one => one.Failed) ?? 0);
        if (checks > 0) share += $"; {Figures.Counted(checks, "check")} failed";
        // A flow that branches on these has to expect them, and so they are no errors.
        var refused = (report.Totals.Statuses ?? []).Where(one => one.Status is 429 or >= 500)
            .Sum(one => one.Count);
        if (refused > errors) share += $"; {Figures.Count(refused)} had the status 429 or 5xx";
        var dropped = report.Totals.Dropped;
        var unsent = dropped == 0 ? "" : $"; {Figures.Count(dropped)} more were due and not sent";
        var missing = !isInconclusive && Missing(report) is { } text ? $"; {text}" : "";
        var target = report.IsTestTarget ? $"; {TestTarget}" : "";
        if (report.IsRepeat) target += "; this is the earlier job's result";
        // Load that was not sent is no error of the target, but the result is not clean either.
        var tint = Words(conclusion, errors + checks + refused + dropped + missing.Length);
        return new ShownLine($"conclusion: {words}{why}{share}{unsent}{missing}{target}", tint);
    }

    /// <summary>The worst lack of load; null if there is none to speak of.</summary>
    public static string? Missing(ReportJson report)
    {
        List<MissingLoadJson> all = [.. (report.MissingLoad ?? []).Where(one => IsNews(one, report))];
        if (all is not [var first, ..]) return null;
        return all.Count == 1 ? first.Text : $"{first.Text}, and {Figures.Count(all.Count - 1)} more";
    }

    // The line has the numbers of errors and drops already. A few of them need no more words.
    private static bool IsNews(MissingLoadJson missing, ReportJson report) => !missing.IsTolerated
        || missing.Share > (report.Totals is { Errors: 0, Dropped: 0 } ? ShareWorthWords : ShareOfMany);

    private static string Crossed(ReportJson report)
    {
        List<ThresholdJson> crossed = [.. report.Thresholds.Where(threshold => !threshold.Passed)];
        if (crossed is not [var first, ..]) return "";
        var more = crossed.Count > 1 ? $", and {Figures.Count(crossed.Count - 1)} more" : "";
        return $" ({first.Described()}{more})";
    }
}

using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>How an ended job went, in words.</summary>
internal static class ConclusionText
{
    public const string TestTarget = "this was the built-in test target, so set --target to yours";
    public const string OtherDatacenters = "its baseline ran in other datacenters";

    /// <summary>A job can pass with the errors that its limits allow. The words say so.</summary>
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
        var troubles = ResultTroubles.List(report);
        var fact = conclusion == JobConclusion.Inconclusive ? null
            : troubles is [var worst, ..] ? Describe(worst, report)
            : report.Caveats is [var caveat, ..] ? caveat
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
        var refusals = ResultTroubles.FindRefusals(report) is { } refused ? Describe(refused, report) : null;
        return report.Notes.Concat(missing.Append(refusals)
            .OfType<string>().Where(text => !line.Contains(text, StringComparison.Ordinal)));
    }

    /// <summary>The worst lack of load; null if there is none to speak of.</summary>
    public static string? Missing(ReportJson report)
    {
        var all = MissingLoadNews.List(report);
        if (all is not [var first, ..]) return null;
        return all.Count == 1 ? first.Text : $"{first.Text}, and {Figures.Count(all.Count - 1)} more";
    }

    private static string Describe(ResultTrouble trouble, ReportJson report)
    {
        var some = $"{Figures.Count(trouble.Count)} of {Figures.Count(trouble.All)}";
        return trouble.Kind switch
        {
            ResultTroubleKind.Datacenters =>
                $"only {some} datacenters completed{DescribeDone(report.Coverage)}",
            ResultTroubleKind.Errors => $"{some} requests failed ({ErrorShare(trouble.Count, trouble.All)})",
            ResultTroubleKind.Checks => $"{Figures.Counted(trouble.Count, "check")} failed",
            ResultTroubleKind.Refusals => $"{some} requests got status 429 or 5xx",
            ResultTroubleKind.MissingLoad => MissingLoadNews.List(report)[0].Text,
            ResultTroubleKind.Drops => $"{Figures.Counted(trouble.Count, "request")} could not be sent",
            ResultTroubleKind.Assets => $"{some} assets failed",
            ResultTroubleKind.Images => $"pages lack an image or icon ({some} assets)",
        };
    }

    private static string DescribeDone(CoverageJson coverage) =>
        coverage is { PlannedRequests: { } planned, DoneRequests: { } done } && done < planned
            ? $", and {ErrorShare(planned - done, planned)} of the planned requests are missing"
            : "";

    private static string Crossed(ReportJson report)
    {
        List<ThresholdJson> crossed = [.. report.Thresholds.Where(threshold => !threshold.Passed)];
        if (crossed is not [var first, ..]) return "";
        var more = crossed.Count > 1 ? $", and {Figures.Count(crossed.Count - 1)} more" : "";
        return $" ({first.Described()}{more})";
    }
}

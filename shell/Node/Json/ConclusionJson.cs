using System.Text.Json.Serialization;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>How an ended job went, in the words that the terminal and the pages share.</summary>
/// <param name="Words">Such as <c>passed with errors</c>.</param>
/// <param name="Text">The words, why it is so, and the fact that matters most.</param>
/// <param name="Why">The crossed threshold, or why the job is inconclusive; absent for other jobs.</param>
public sealed record ConclusionJson(
    string Words,
    string Text,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Why = null)
{
    internal const string OtherDatacenters = "its baseline ran in other datacenters";

    /// <summary>Null for a job that has not ended.</summary>
    internal static ConclusionJson? Of(ReportJson report)
    {
        if (report.Conclusion is not { } conclusion) return null;
        var words = Describe(conclusion, report.Totals.Errors);
        var why = FindWhy(conclusion, report);
        var fact = FindFact(conclusion, report);
        return new(words, words + (why is null ? "" : $" ({why})") + (fact is null ? "" : $"; {fact}"), why);
    }

    /// <summary>A job can pass with the errors that its limits allow. The words say so.</summary>
    internal static string Describe(JobConclusion conclusion, long errors) => conclusion switch
    {
        JobConclusion.Passed => errors == 0 ? "passed" : "passed with errors",
        JobConclusion.ThresholdCrossed => "threshold crossed",
        JobConclusion.Inconclusive => "inconclusive",
        JobConclusion.Failed => "failed",
        JobConclusion.Cancelled => "cancelled",
    };

    internal static string Describe(ResultTrouble trouble, ReportJson report)
    {
        var some = $"{trouble.Count} of {trouble.All}";
        return trouble.Kind switch
        {
            ResultTroubleKind.Datacenters =>
                $"only {some} datacenters completed{DescribeDone(report.Coverage)}",
            ResultTroubleKind.Errors =>
                $"{some} requests failed ({ErrorPercent.Describe(trouble.Count, trouble.All)})",
            ResultTroubleKind.Checks => $"{Counted(trouble.Count, "check")} failed",
            ResultTroubleKind.Refusals => $"{some} requests got status 429 or 5xx",
            ResultTroubleKind.MissingLoad => MissingLoadNews.List(report)[0].Text,
            ResultTroubleKind.Drops => $"{Counted(trouble.Count, "request")} could not be sent",
            ResultTroubleKind.Assets => $"{some} assets failed",
            ResultTroubleKind.Images => $"pages lack an image or icon ({some} assets)",
        };
    }

    private static string? FindWhy(JobConclusion conclusion, ReportJson report) => conclusion switch
    {
        JobConclusion.ThresholdCrossed => DescribeCrossed(report),
        JobConclusion.Inconclusive when report.Untolerated().FirstOrDefault() is { } missing =>
            missing.Text + (missing.Cure is { } cure ? $". {cure}" : ""),
        JobConclusion.Inconclusive => OtherDatacenters,
        _ => null,
    };

    private static string? FindFact(JobConclusion conclusion, ReportJson report)
    {
        if (conclusion == JobConclusion.Inconclusive) return null;
        if (ResultTroubles.List(report) is [var worst, ..]) return Describe(worst, report);
        if (report.Caveats is [var caveat, ..]) return caveat;
        if (report.Totals.Requests == 0 || conclusion == JobConclusion.Failed) return null;
        return $"no errors in {Counted(report.Totals.Requests, "request")}";
    }

    private static string DescribeDone(CoverageJson coverage) =>
        coverage is { PlannedRequests: { } planned, DoneRequests: { } done } && done < planned
            ? $", and the result lacks {ErrorPercent.Describe(planned - done, planned)} of the plan"
            : "";

    private static string? DescribeCrossed(ReportJson report)
    {
        List<ThresholdJson> crossed = [.. report.Thresholds.Where(threshold => !threshold.Passed)];
        if (crossed is not [var first, ..]) return null;
        return first.Described() + (crossed.Count > 1 ? $", and {crossed.Count - 1} more" : "");
    }

    private static string Counted(long count, string what) => $"{count} {what}{(count == 1 ? "" : "s")}";
}

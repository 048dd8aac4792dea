namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>Decides which missing load a user is told in words. The report itself has all of it.</summary>
public static class MissingLoadNews
{
    private const decimal ShareWorthWords = 0.01m;
    private const decimal ShareOfMany = 0.05m;

    /// <summary>The worst first.</summary>
    public static IReadOnlyList<MissingLoadJson> List(ReportJson report) =>
        [.. (report.MissingLoad ?? []).Where(missing => IsNews(missing, report))];

    private static bool IsNews(MissingLoadJson missing, ReportJson report)
    {
        // The result has the numbers of errors and drops already. They need more words only if they decide.
        var failed = report.Totals.Iterations?.Failed ?? 0;
        if (missing.Cause == MissingCause.FailedRuns && report.Totals.Errors >= Math.Max(1, failed))
            return !missing.IsTolerated && report.Conclusion == JobConclusion.Inconclusive;
        if (!missing.IsTolerated) return true;

        var hasErrorsOrDrops = report.Totals is not { Errors: 0, Dropped: 0 };
        // Healthy targets have a few long waits too.
        var isUsual = missing.Cause == MissingCause.Unfinished || hasErrorsOrDrops;
        return missing.Share > (isUsual ? ShareOfMany : ShareWorthWords);
    }
}

namespace Hyperscale.Det.Results.Reports.Json;

public enum ResultTroubleKind : byte
{
    Datacenters,
    Errors,
    Checks,
    Refusals,
    MissingLoad,
    Drops,
    Assets,

    /// <summary>The only assets that failed are those that a page may lack.</summary>
    Images,
}

/// <summary>Something that went wrong in a run, although its conclusion may allow it.</summary>
/// <param name="Share">How much of its kind it concerns, from 0 to 1.</param>
public readonly record struct ResultTrouble(ResultTroubleKind Kind, long Count, long All, decimal Share);

/// <summary>Decides which trouble the conclusion of a job names.</summary>
public static class ResultTroubles
{
    /// <summary>The one that concerns the largest share first. Assets come last, because they are no load.
    /// </summary>
    public static IReadOnlyList<ResultTrouble> List(ReportJson report)
    {
        var totals = report.Totals;
        // The checks of a script can fail although no request does.
        var checks = report.Workflows.SelectMany(part => part.Checks ?? []).ToList();
        var failedChecks = checks.Sum(check => check.Failed);
        var allChecks = failedChecks + checks.Sum(check => check.Passed);
        var assets = (report.Apart ?? []).Where(part => part.Role == NonLoadJson.Assets)
            .SelectMany(part => part.Steps).ToList();
        var failedAssets = assets.Sum(page => page.Errors);
        ResultTrouble?[] all =
        [
            FindDatacenters(report),
            Create(ResultTroubleKind.Errors, totals.Errors, totals.Requests),
            failedChecks <= totals.Errors ? null : Create(ResultTroubleKind.Checks, failedChecks, allChecks),
            FindRefusals(report),
            FindMissingLoad(report),
            Create(ResultTroubleKind.Drops, totals.Dropped, totals.Dropped + totals.Requests),
            Create(ClassifyAssets(report), failedAssets, assets.Sum(page => page.Requests)),
        ];
        return
        [
            .. all.OfType<ResultTrouble>()
                .OrderBy(trouble => trouble.Kind >= ResultTroubleKind.Assets ? 1 : 0)
                .ThenByDescending(trouble => trouble.Share),
        ];
    }

    /// <summary>A flow that branches on 429 or 5xx has to expect them, and so they are no errors.</summary>
    public static ResultTrouble? FindRefusals(ReportJson report)
    {
        var totals = report.Totals;
        var refused = (totals.Statuses ?? []).Where(counted => counted.Status is 429 or >= 500)
            .Sum(counted => counted.Count);
        return refused > totals.Errors ? Create(ResultTroubleKind.Refusals, refused, totals.Requests) : null;
    }

    private static ResultTroubleKind ClassifyAssets(ReportJson report)
    {
        var verdicts = report.Thresholds
            .Where(verdict => verdict.Text.StartsWith(DefaultThresholds.Assets, StringComparison.Ordinal))
            .ToList();
        var areExcused = verdicts.Count > 0 && verdicts.TrueForAll(verdict => verdict.Value == 0);
        return areExcused ? ResultTroubleKind.Images : ResultTroubleKind.Assets;
    }

    private static ResultTrouble? FindMissingLoad(ReportJson report) =>
        MissingLoadNews.List(report) is [var worst, ..]
            ? new ResultTrouble(ResultTroubleKind.MissingLoad, Count: 0, All: 0, worst.Share)
            : null;

    private static ResultTrouble? FindDatacenters(ReportJson report)
    {
        var coverage = report.Coverage;
        if (report.State != JobState.Completed || coverage.Completed >= coverage.Slots) return null;

        // Their shares of the load can differ.
        var done = coverage is { PlannedRequests: > 0 and var planned, DoneRequests: { } requests }
            ? Math.Min(1, (decimal)requests / planned)
            : (decimal)coverage.Completed / coverage.Slots;
        return new ResultTrouble(ResultTroubleKind.Datacenters, coverage.Completed, coverage.Slots, 1 - done);
    }

    private static ResultTrouble? Create(ResultTroubleKind kind, long count, long all) =>
        count == 0 ? null : new ResultTrouble(kind, count, all, (decimal)count / Math.Max(count, all));
}

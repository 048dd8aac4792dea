using System.Text.Json;
using Hyperscale.Det.Shell.Workloads.LoadTools.Counts;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Reads the report of Artillery. Its errors are those of users, not of requests.</summary>
internal sealed class ArtilleryReader : JsonDocumentReader
{
    private const string Times = "http.response_time";

    private static readonly (string Name, double Percent)[] Percentiles =
        [("p50", 50), ("p75", 75), ("p90", 90), ("p95", 95), ("p99", 99), ("p999", 99.9), ("max", 100)];

    protected override void Read(JsonElement root, ToolResults results)
    {
        if (!root.TryGetProperty("aggregate", out var sums)
            || sums.ValueKind != JsonValueKind.Object
            || !sums.TryGetProperty("counters", out var counters)
            || counters.ValueKind != JsonValueKind.Object)
        {
            results.Refuse("the report has no sums; use one of Artillery 2");
            return;
        }

        results.Count((long)Number(counters, "http.requests"));
        results.AddBytes((long)Number(counters, "http.downloaded_bytes"));
        results.Drop((long)Number(counters, "vusers.skipped"));
        results.Facts.Script.AddRuns((long)Number(counters, "vusers.created"));
        results.Facts.Script.Failed = ToolResults.Sum(0, (long)Number(counters, "vusers.failed"));
        results.Facts.SeeTime(Number(sums, "firstCounterAt") / 1000);
        results.Facts.SeeTime(Number(sums, "lastCounterAt") / 1000);
        var (answers, badStatuses) = (0L, 0L);
        foreach (var (status, count) in Counts(counters, "http.codes."))
        {
            answers = ToolResults.Sum(answers, count);
            if (HttpStatus.ErrorOf(status) is not { } error) continue;
            badStatuses = ToolResults.Sum(badStatuses, count);
            results.AddErrors(error, count);
        }

        AddErrors(counters, Math.Max(0, results.Requests - answers), badStatuses, results);
        results.AddPercentiles(
            Percentiles.Select(p => (p.Percent, Number(sums, "summaries", Times, p.Name))),
            (long)Number(sums, "summaries", Times, "count"));
    }

    private static void AddErrors(
        JsonElement counters, long unanswered, long badStatuses, ToolResults results)
    {
        var failedChecks = 0L;
        foreach (var (error, count) in Counts(counters, "errors."))
        {
            if (error.StartsWith("Failed capture", StringComparison.Ordinal)
                || error.StartsWith("Failed expectations", StringComparison.Ordinal))
            {
                failedChecks = ToolResults.Sum(failedChecks, count);
                results.Note("a check of the script failed", error, count);
                continue;
            }

            // Errors of the network have codes, such as ECONNRESET.
            var lost = error.Any(char.IsLower) ? 0 : Math.Clamp(count, 0, unanswered);
            unanswered -= lost;
            if (ErrorText.IsTimeout(error)) results.AddTimeouts(lost, null, error);
            else results.AddErrors(error, lost);
            results.AddScriptErrors(error, count - lost);
        }

        results.AddErrors("no answer", unanswered);
        // A check mostly fails on a bad status, too.
        results.AddErrors("check failed", failedChecks - badStatuses);
    }

    private static IEnumerable<(string Name, long Count)> Counts(JsonElement counters, string prefix) =>
        from counter in counters.EnumerateObject()
        where counter.Name.StartsWith(prefix, StringComparison.Ordinal)
        select (counter.Name[prefix.Length..], (long)Number(counter.Value));
}
